package flip.membership;

import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Moment;
import flip.membership.protocol.RateLimit;
import flip.membership.protocol.ServerId;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.TreeMap;

/** Another server as this one sees it: its identities, its probe, and its suspicion. */
final class Member {
    /** Most identities: the present one, the former one, and two that a misconfigured machine may bring. */
    private static final int MAX_IDENTITIES = 4;

    private final ServerId id;
    private final Moment addedAt;
    private final TreeMap<Long, MemberIdentity> memberIdentities = new TreeMap<>();
    private final RoundTripTime roundTripTime = new RoundTripTime();
    private final Probe probe = new Probe();
    private boolean suspected;

    /**
     * Highest sequence number of this server that an identity had echoed before its entry was dropped. Its replay
     * window went with it, so a message with such an echo may be a replay.
     */
    private long forgottenEcho;

    /**
     * Moment since which this member has answered only through relays; {@link Moment#FOREVER} after a direct answer.
     */
    private Moment detourSince = Moment.FOREVER;

    private MemberIdentity current = MemberIdentity.NONE;

    /**
     * The identity whose sequence number this server echoes. It may be unproven, because a new identity treats this
     * server's messages as replays until they echo its own number.
     */
    private MemberIdentity echoed = MemberIdentity.NONE;

    private final RateLimit viewRequests = RateLimit.adaptive();
    private final RateLimit configRequests = RateLimit.adaptive();
    private final RateLimit extraPing = RateLimit.adaptive();

    private Optional<ConfigVersion> asked = Optional.empty();
    private Optional<ConfigVersion> received = Optional.empty();

    Member(ServerId id, Moment addedAt) {
        this.id = id;
        this.addedAt = addedAt;
    }

    /** When this process learned of the member. */
    Moment addedAt() {
        return addedAt;
    }

    ServerId id() {
        return id;
    }

    /** Finds an identity of this member; {@link MemberIdentity#NONE} when it is unknown. */
    MemberIdentity identity(long identity) {
        if (identity == current.identity()) {
            return current;
        }
        MemberIdentity found = memberIdentities.get(identity);
        return found == null ? MemberIdentity.NONE : found;
    }

    /**
     * The latest identity that is proven, that is, from which a message came that cannot be a replay. A replayed or
     * late message does not replace it.
     */
    MemberIdentity current() {
        return current;
    }

    /** Entry of an identity, which is made when there is none. */
    MemberIdentity identityOrNew(long identity) {
        MemberIdentity found = memberIdentities.get(identity);
        if (found == null) {
            // A new entry inherits the rate limit of the one that it evicts. Otherwise somebody who replays the
            // messages of many identities would get an answer to each.
            RateLimit lateAnswers =
                    memberIdentities.size() == MAX_IDENTITIES ? forgetOldest().lateAnswers() : RateLimit.adaptive();
            found = new MemberIdentity(identity, lateAnswers, forgottenEcho);
            memberIdentities.put(identity, found);
        }
        return found;
    }

    /**
     * Notes a message that is no replay. Its identity becomes the current one, unless its echo shows that it is a late
     * message from an earlier identity.
     */
    void heardProven(MemberIdentity sender, long echo) {
        if (sender == current || echo >= current.highestEchoed()) {
            current = sender;
            echoed = sender;
        }
    }

    void setEchoed(MemberIdentity memberIdentity) {
        echoed = memberIdentity;
    }

    /** Sequence number that this server echoes to the member. */
    long echo() {
        return echoed.echo();
    }

    /** Moment at which any identity was last heard, proven or not. */
    Moment heardAt() {
        return memberIdentities.values().stream().map(MemberIdentity::heardAt).reduce(Moment.NEVER, Moment::later);
    }

    RoundTripTime roundTripTime() {
        return roundTripTime;
    }

    Probe probe() {
        return probe;
    }

    /** Notes a round trip: a direct one, or one through another server. */
    void answered(Moment now, boolean direct) {
        detourSince = direct ? Moment.FOREVER : Moment.earlier(detourSince, now);
    }

    /** Returns whether the member has answered only through other servers for that time. */
    boolean isDetour(Moment now, Duration length) {
        return !detourSince.plus(length).isAfter(now);
    }

    /** Returns whether this server suspects the member, because it had no round trip for L. */
    boolean isSuspected() {
        return suspected;
    }

    void setSuspected(boolean silent) {
        suspected = silent;
    }

    void paused(Duration length) {
        memberIdentities.values().forEach(identity -> identity.paused(length));
    }

    RateLimit viewRequests() {
        return viewRequests;
    }

    RateLimit configRequests() {
        return configRequests;
    }

    /** Notes that this member is asked for a configuration. */
    void asked(ConfigVersion configVersion) {
        asked = Optional.of(configVersion);
    }

    /** Takes the answer to such a request; empty when this member was not asked for that version. */
    Optional<ConfigVersion> takeAnswer(ConfigVersion configVersion) {
        Optional<ConfigVersion> answered = asked.filter(configVersion::equals);
        if (answered.isPresent()) {
            asked = Optional.empty();
            received = answered;
        }
        return answered;
    }

    /** Returns whether this member sent that version last. */
    boolean hasSent(ConfigVersion configVersion) {
        return received.filter(configVersion::equals).isPresent();
    }

    /** Limits the extra pings for a missing grant. */
    RateLimit extraPing() {
        return extraPing;
    }

    /**
     * Evicts one identity. Unproven ones go first, so that replayed messages cannot push out the replay window of a
     * real one.
     */
    private MemberIdentity forgetOldest() {
        MemberIdentity oldest = memberIdentities.values().stream()
                .filter(it -> it != current)
                .min(Comparator.comparing(MemberIdentity::isProven).thenComparing(MemberIdentity::heardAt))
                .orElseThrow();
        memberIdentities.remove(oldest.identity());
        forgottenEcho = Math.max(forgottenEcho, oldest.highestEchoed());
        return oldest;
    }
}
