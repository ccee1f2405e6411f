package flip.membership;

import com.google.common.collect.ImmutableSet;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Header;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Moment;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.RateLimit;
import flip.membership.protocol.ReleaseProgress;
import flip.membership.protocol.UnreleasedData;
import flip.membership.protocol.View;
import java.time.Duration;

/**
 * One identity of another server, with what its latest header said. The latest is the one with the highest incarnation,
 * and within that the highest sequence number.
 */
final class MemberIdentity {
    /** Placeholder for an identity that was never heard. */
    static final MemberIdentity NONE = new MemberIdentity(0);

    private final ReplayWindow window = new ReplayWindow();
    private final RateLimit lateAnswers;
    private final long forgottenEcho;
    private long highestEchoed;
    private long highestProven;
    private long highestHeard;
    private long echo;
    private long latestNumber = Long.MIN_VALUE;
    private Incarnation incarnation;
    private long clusterId;
    private long generation;
    private long epoch;
    private long settled = MemberStatus.NOT_SETTLED;
    private ConfigVersion configVersion = ConfigVersion.NONE;
    private Header.Wants wants = Header.Wants.OUT;
    private boolean leased;
    private ImmutableSet<Header.Flag> flags = ImmutableSet.of();
    private Duration writeLatency = Duration.ZERO;
    private ReleaseProgress releaseProgress = ReleaseProgress.NONE;
    private OverdueGroups overdueGroups = OverdueGroups.NONE;
    private AgentVersion version = AgentVersion.UNKNOWN;
    private UnreleasedData unreleased = UnreleasedData.NONE;
    private long unreleasedNumber = Long.MIN_VALUE;
    private boolean silentSinceLastWill;
    private Moment reachedAt = Moment.NEVER;
    private Moment activeReachedAt = Moment.NEVER;
    private Moment statedAfter = Moment.NEVER;
    private Moment heardAt = Moment.NEVER;

    MemberIdentity(long identity) {
        this(identity, RateLimit.adaptive(), 0);
    }

    MemberIdentity(long identity, RateLimit lateAnswers, long forgottenEcho) {
        this.lateAnswers = lateAnswers;
        this.forgottenEcho = forgottenEcho;
        incarnation = new Incarnation(identity, 0);
    }

    /** Sequence numbers that this identity has used. */
    ReplayWindow window() {
        return window;
    }

    /**
     * Limits the answers to requests that may have been delayed for long. Each identity has its own limit, so that
     * replayed pings of an old one cannot use up the answers of the present one.
     */
    RateLimit lateAnswers() {
        return lateAnswers;
    }

    /**
     * Returns whether a message with that echo may have been seen under an entry that was evicted since. The replay
     * window was lost with that entry, so it cannot tell.
     */
    boolean mayBeReplay(long echoed) {
        return echoed <= forgottenEcho;
    }

    /** Highest sequence number of this server that was echoed in a message that counted. */
    long highestEchoed() {
        return highestEchoed;
    }

    /** Notes a message that is no replay. */
    void heardProven(Moment now, long sequenceNumber) {
        heardAt = now;
        highestProven = Math.max(highestProven, sequenceNumber);
        echo = highestProven;
    }

    /** Returns whether this identity has surely sent a later message. */
    boolean isOutdated(long sequenceNumber) {
        return sequenceNumber < highestProven;
    }

    /**
     * Notes a message that may be a replay, or come from a machine with a copy of the disk. While the real server
     * answers, this server keeps echoing that server's numbers, because it would ignore messages with any other echo.
     */
    void heardUnproven(Moment now, long sequenceNumber, boolean answers) {
        if (sequenceNumber > Math.max(highestHeard, highestProven)) {
            heardAt = now;
            highestHeard = sequenceNumber;
        }
        echo = answers ? echo : sequenceNumber;
    }

    /**
     * Takes the header of a message that is no replay. An older header never replaces a newer one.
     *
     * @param isLastWill whether a driver sent the message for a server that is gone
     */
    void update(Header header, boolean isLastWill) {
        highestEchoed = Math.max(highestEchoed, header.echo());
        // A restarted server says this during its start sweep, in headers that rank below those from before (I30).
        if (header.sequenceNumber() > unreleasedNumber) {
            unreleasedNumber = header.sequenceNumber();
            unreleased = header.unreleased();
        }
        boolean newer = header.incarnation() > incarnation.number()
                || (header.incarnation() == incarnation.number() && header.sequenceNumber() > latestNumber);
        if (!newer) {
            // A restarted server sends incarnation 0 until its start sweep is over, which ranks below its last will.
            // The higher sequence number still shows that it is back and can vote.
            silentSinceLastWill &= header.sequenceNumber() <= latestNumber;
            return;
        }
        latestNumber = header.sequenceNumber();
        incarnation = new Incarnation(identity(), header.incarnation());
        clusterId = header.clusterId();
        generation = header.generation();
        epoch = header.epoch();
        settled = header.incarnation() == 0 ? MemberStatus.NOT_SETTLED : header.settled();
        configVersion = header.configVersion();
        wants = header.wants();
        leased = header.leased();
        flags = header.flags();
        releaseProgress = header.releaseProgress();
        overdueGroups = header.overdueGroups();
        writeLatency = header.writeLatency();
        version = header.version();
        silentSinceLastWill = isLastWill;
    }

    /**
     * Notes a round trip that began at that moment.
     *
     * @param active whether the member has an incarnation; before its start sweep is over it only votes
     */
    void reached(Moment sentAt, boolean active) {
        reachedAt = Moment.later(reachedAt, sentAt);
        if (active) {
            activeReachedAt = Moment.later(activeReachedAt, sentAt);
            statedAfter = Moment.later(statedAfter, sentAt);
        }
    }

    /** Subtracts a stall of this server from the silence of the member. */
    void paused(Duration length) {
        activeReachedAt = activeReachedAt.plus(length);
    }

    /** Returns whether this identity has sent a message that cannot be a replay. */
    boolean isProven() {
        return highestProven != 0;
    }

    long identity() {
        return incarnation.identity();
    }

    /** Sequence number that this server echoes to the member. */
    long echo() {
        return echo;
    }

    Incarnation incarnation() {
        return incarnation;
    }

    long clusterId() {
        return clusterId;
    }

    /** Returns whether the member has set the flag in the generation of that view. */
    boolean hasFlag(View view, Header.Flag flag) {
        return flags.contains(flag) && isInGenerationOf(view);
    }

    /** Returns whether the member has a view of that generation on its disk. */
    boolean isInGenerationOf(View view) {
        return clusterId == view.clusterId() && generation == view.generation();
    }

    long epoch() {
        return epoch;
    }

    long settled() {
        return settled;
    }

    /** Returns whether the member says that it has the configuration. */
    boolean offers(ClusterConfig configuration) {
        return configVersion.equals(configuration.configVersion());
    }

    Header.Wants wants() {
        return wants;
    }

    AgentVersion version() {
        return version;
    }

    Duration writeLatency() {
        return writeLatency;
    }

    UnreleasedData unreleased() {
        return unreleased;
    }

    OverdueGroups overdueGroups() {
        return overdueGroups;
    }

    ReleaseProgress releaseProgress() {
        return releaseProgress;
    }

    boolean isLeased() {
        return leased;
    }

    ImmutableSet<Header.Flag> flags() {
        return flags;
    }

    /** Returns whether the member has been silent since its last will. Then no round waits for its vote. */
    boolean isSilentSinceLastWill() {
        return silentSinceLastWill;
    }

    Moment reachedAt() {
        return reachedAt;
    }

    Moment activeReachedAt() {
        return activeReachedAt;
    }

    /**
     * See {@link MemberStatus#statedAfter}. Unlike {@link #activeReachedAt}, a pause of this server does not move it.
     */
    Moment statedAfter() {
        return statedAfter;
    }

    Moment heardAt() {
        return heardAt;
    }
}
