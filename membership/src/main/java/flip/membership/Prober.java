package flip.membership;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import flip.membership.protocol.Header;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.Roster;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.ServerStates;
import flip.membership.protocol.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The failure detector: it pings the other members, and suspects those that stop answering (SWIM §3.1).
 *
 * <p>Once in each {@code gossip_interval}, a voter pings every member, while a server without a vote pings the voters
 * and a few of the others in turn. The same pings renew this server's lease, because a voter's answer carries its
 * grant. If a member that is up does not answer, the ping is repeated, and after a quarter of {@code ping_timeout} it
 * is also sent through other servers. That way neither a lost packet nor one broken link makes a working server look
 * dead. Repeats wait for the measured round-trip time, and relayed pings are limited, because extra traffic would keep
 * an overloaded server overloaded.
 *
 * <p>A member is suspected when it has completed no round trip for {@code ping_timeout}. Merely hearing from it is not
 * enough, or a server that can send but not receive would never be replaced (R2). Unlike in SWIM, a suspicion is not
 * gossiped, and by itself it moves nothing. Each voter judges by its own pings, and a member is down only once a quorum
 * has agreed to that (see {@link VotePolicy}).
 */
final class Prober {
    /** SWIM's k: number of relays for one ping. */
    private static final int RELAYS = 3;

    /** Most pings through relays in one period. Each of them makes four messages. */
    private static final int MAX_RELAYED = 12;

    /** Largest cluster whose servers ping at the same moment. In a larger one, that would cause bursts. */
    private static final int MAX_ALIGNED_SERVERS = 5;

    /** Periods after which this server aligns its period again. */
    private static final int ALIGNMENT_PERIODS = 20;

    /** A period that began within this time counts as aligned. */
    private static final Duration ALIGNMENT_TOLERANCE = Duration.ofMillis(2);

    private final LocalServer self;
    private final MessageBuilder messageBuilder;

    /** Members whose answer may be missing. Each event checks only these, and not all members. */
    private final TreeMap<ServerId, Member> probed = new TreeMap<>();

    private Moment nextPeriodAt;
    private int relayed;
    private long periodsSinceAlignment;

    // These two fields are computed once for each view.
    private final List<Watched> watched = new ArrayList<>();
    private View watchedIn = View.NONE;

    /** Index of the member that was pinged last, among those that are pinged in turn. */
    private int turn;

    /** Servers whose releases this one waits for. */
    private ImmutableSet<ServerId> awaited = ImmutableSet.of();

    Prober(LocalServer self, MessageBuilder messageBuilder, Moment now) {
        this.self = self;
        this.messageBuilder = messageBuilder;
        nextPeriodAt = now;
        // A random start keeps servers that start together from all pinging the same members.
        turn = self.random().nextInt(Roster.MAX_SERVERS);
    }

    /**
     * Aligns the next period with a ping of the first voter, every {@link #ALIGNMENT_PERIODS} periods. An idle server
     * then wakes only once in a period, which saves CPU time. Alignment never makes a period longer.
     */
    void alignPeriod(Moment now, ServerId pinging) {
        View known = self.knownView();
        if (periodsSinceAlignment >= ALIGNMENT_PERIODS
                && known.isFormed()
                && known.serverStates().size() <= MAX_ALIGNED_SERVERS
                && known.serverStates().ofVoters().keySet().iterator().next().equals(pinging)) {
            periodsSinceAlignment = 0;
            Duration elapsed = self.timing().gossipInterval().minus(nextPeriodAt.since(now));
            if (elapsed.compareTo(ALIGNMENT_TOLERANCE) > 0) {
                nextPeriodAt = Moment.earlier(nextPeriodAt, now);
            }
        }
    }

    boolean isPeriodDue(Moment now) {
        return !now.isBefore(nextPeriodAt);
    }

    /** Begins a period: pings all voters, and the other members whose turn it is. A voter pings all members. */
    void begin(Moment now, Effects effects) {
        relayed = 0;
        periodsSinceAlignment++;
        Duration period = self.timing().gossipInterval();
        nextPeriodAt = nextPeriodAt.plus(period);
        if (!nextPeriodAt.isAfter(now)) {
            nextPeriodAt = now.plus(period);
        }
        List<Member> others = new ArrayList<>();
        for (Member member : self.members().all()) {
            if (isPingedAlways(member.id()) || awaited.contains(member.id())) {
                ping(now, member, effects);
            } else {
                others.add(member);
            }
        }
        int count = Math.min(self.timing().pingPerInterval(), others.size());
        for (int at = 0; at < count; at++) {
            turn = (turn + 1) % others.size();
            ping(now, others.get(turn), effects);
        }
    }

    /** Pings a member now. If the member is up, the ping is repeated until it answers. */
    void ping(Moment now, Member member, Effects effects) {
        effects.send(member.id(), new Message.Ping());
        Duration timeout = member.roundTripTime().probeTimeout(self.pingTimeout());
        // A member that answers only through relays will not answer directly, so waiting for its measured round trip
        // would only delay the relays.
        pingAfter(
                now,
                member,
                member.isDetour(now, Duration.ZERO)
                        ? Comparators.min(timeout, self.pingTimeout().dividedBy(4))
                        : timeout);
    }

    /** Notes the answer to a ping that was sent at that moment. */
    void acknowledged(Moment now, Member member, Moment sentAt) {
        member.roundTripTime().measured(now.since(sentAt));
        member.probe().postponeRetry(now.plus(member.roundTripTime().probeTimeout(self.pingTimeout())));
    }

    /** Pings a member after the pause, unless it answers before. */
    void pingAfter(Moment now, Member member, Duration pause) {
        member.probe().started(now, pause);
        probed.put(member.id(), member);
    }

    /**
     * Pings all voters, because something changed. A voter also pings all other members that are up. If everybody
     * pinged everybody, a view of 25 servers would cost 1,200 messages.
     */
    void announce(Moment now, Effects effects) {
        announce(now, self.isVoter() ? this::isVoterOrUp : this::isVoter, effects);
    }

    /** Notes whose releases this server waits for, and pings those that are new. */
    void awaits(Moment now, ImmutableSet<ServerId> servers, Effects effects) {
        ImmutableSet<ServerId> before = awaited;
        awaited = servers;
        announce(now, id -> servers.contains(id) && !before.contains(id), effects);
    }

    /** Pings all voters, and all other members that are up. */
    void announceToAll(Moment now, Effects effects) {
        announce(now, this::isVoterOrUp, effects);
    }

    /**
     * Pings the members that may be waiting for this server's release: those that lack data, and those that it has not
     * heard since they came up. If the direct link to such a member is broken, its own pings get no answer until it has
     * heard this server.
     */
    void announceToWaiting(Moment now, Effects effects) {
        announce(now, this::mayWait, effects);
    }

    private boolean mayWait(ServerId id) {
        View known = self.knownView();
        MemberIdentity member = self.members().current(id);
        return known.isUp(id)
                && (!known.isUp(id, member.incarnation()) || member.flags().contains(Header.Flag.DATA_MISSING));
    }

    /** Pings these servers until they have heard what changed. */
    private void announce(Moment now, Predicate<ServerId> whom, Effects effects) {
        for (Member member : self.members().all()) {
            if (whom.test(member.id())) {
                ping(now, member, effects);
                member.probe().carriesUpdate(now);
            }
        }
    }

    /** Makes the last will for all voters and all members that are up. */
    ImmutableSortedMap<ServerId, Message> lastWill(Moment now, long nextIncarnation) {
        ImmutableSortedMap.Builder<ServerId, Message> messages = ImmutableSortedMap.naturalOrder();
        for (Member member : self.members().all()) {
            if (isVoterOrUp(member.id())) {
                messages.put(member.id(), messageBuilder.buildLastWill(now, member.id(), nextIncarnation));
            }
        }
        return messages.buildOrThrow();
    }

    private boolean isVoterOrUp(ServerId id) {
        return isVoter(id) || self.knownView().isUp(id);
    }

    /**
     * Repeats pings that were not answered in time, and after L/4 through relays, too. No ping is repeated before its
     * answer can have come. Otherwise slow servers would get more to do, and stay slow (a metastable failure, Bronson
     * et al., HotOS 2021).
     */
    void repeat(Moment now, Effects effects) {
        for (Member member : probed.values()) {
            Probe probe = member.probe();
            if (now.isBefore(probe.retryAt())) {
                continue;
            }
            if (!isAwaited(member.id())) {
                // Nothing depends on this member's answer, and the next period pings it again anyway.
                probe.ended();
                continue;
            }
            effects.send(member.id(), new Message.Ping());
            Moment relayedAt = probe.startedAt().plus(self.pingTimeout().dividedBy(4));
            boolean isRelayed = !now.isBefore(relayedAt);
            if (isRelayed) {
                pingThroughRelays(now, member, effects);
            }
            Duration usual = self.pingTimeout().dividedBy(5);
            Duration timeout = member.roundTripTime().probeTimeout(self.pingTimeout());
            probe.repeated(now, Comparators.max(timeout, usual), isRelayed ? Moment.FOREVER : relayedAt);
        }
    }

    /**
     * Returns whether pings to the member are repeated. Before a cluster is formed, only voters repeat pings to each
     * other, which limits their load.
     */
    private boolean isAwaited(ServerId id) {
        View known = self.knownView();
        return known.isFormed() ? known.isUp(id) || awaited.contains(id) : self.isVoter() && isVoter(id);
    }

    private void pingThroughRelays(Moment now, Member target, Effects effects) {
        int left = RELAYS;
        // A member that is known to answer through relays gets an extra allowance, so that members which never answer
        // cannot use up the pings that keep it reached.
        int maxRelayed = MAX_RELAYED + (target.isDetour(now, Duration.ZERO) ? RELAYS : 0);
        List<Member> relays = new ArrayList<>(self.members().all());
        Collections.rotate(relays, self.random().nextInt(relays.size()));
        for (Member relay : relays) {
            if (left == 0 || relayed >= maxRelayed) {
                return;
            }
            if (relay != target && self.isReached(now, relay.id())) {
                left--;
                relayed++;
                Message inner = messageBuilder.build(now, target.id(), new Message.Ping());
                effects.send(relay.id(), new Message.Relay(target.id(), inner));
            }
        }
    }

    /**
     * Suspects each member that has had no round trip for L. Members that are not pinged in every period are left to
     * the voters.
     */
    void suspect(Moment now, Effects effects) {
        for (Watched each : watched()) {
            Member member = each.member();
            Duration silence = now.since(silentSince(each));
            boolean silent = silence.compareTo(self.pingTimeout()) > 0;
            if (silent && !member.isSuspected()) {
                effects.note(new Notice.Suspected(member.id(), silence));
            } else if (!silent && member.isSuspected()) {
                effects.note(new Notice.Generic(
                                Notice.Code.SERVER_ANSWERS,
                                member.id()
                                        + (self.isReached(now, member.id())
                                                ? " answers again, so it is no longer suspected"
                                                : " is given more time to answer, so it is no longer suspected"))
                        .with("server", member.id()));
            }
            member.setSuspected(silent);
        }
    }

    /** Moment at which a period begins, a ping must be repeated, or a member has been silent for too long. */
    Moment wakeAt() {
        Moment wake = nextPeriodAt;
        probed.values().removeIf(member -> !member.probe().isPending());
        for (Member member : probed.values()) {
            wake = Moment.earlier(wake, member.probe().retryAt());
        }
        Moment since = Moment.FOREVER;
        for (Watched each : watched()) {
            if (!each.member().isSuspected()) {
                since = Moment.earlier(since, silentSince(each));
            }
        }
        return Moment.earlier(wake, since.plus(self.pingTimeout().plusNanos(1)));
    }

    private Moment silentSince(Watched each) {
        return self.members().silentSince(each.member().identity(each.identity()));
    }

    /** Member that is up, and pinged in every period, with its identity in the view. */
    private record Watched(Member member, long identity) {}

    private List<Watched> watched() {
        View known = self.knownView();
        if (!known.equals(watchedIn)) {
            watched.clear();
            ServerStates all = known.serverStates();
            Set<ServerId> pinged = (self.isVoter() ? all : all.ofVoters()).keySet();
            // After a change of the voters, nothing would ever lift the suspicion of a member that is no longer pinged.
            all.keySet().stream()
                    .filter(id -> !pinged.contains(id))
                    .forEach(id -> self.members().find(id).ifPresent(it -> it.setSuspected(false)));
            for (ServerId id : pinged) {
                if (known.isUp(id)) {
                    long identity = known.stateOf(id).orElseThrow().identity();
                    self.members().find(id).ifPresent(it -> watched.add(new Watched(it, identity)));
                }
            }
        }
        watchedIn = known;
        return watched;
    }

    /** Returns whether the member is pinged in every period. */
    private boolean isPingedAlways(ServerId id) {
        return self.isVoter() || isVoter(id);
    }

    private boolean isVoter(ServerId id) {
        ServerState serverState = self.knownView().serverStates().get(id);
        return serverState != null
                ? serverState.voter()
                : self.knownConfigs().latest().roster().voters().contains(id);
    }
}
