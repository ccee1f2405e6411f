package flip.systems.failover;

import flip.membership.MemberStatus;
import flip.membership.protocol.Header;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.Node;
import flip.systems.placement.MoveCause;
import flip.systems.placement.Reassignment;
import flip.systems.placement.Reassignment.Observed;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What this server has observed of how servers went away. The views alone cannot always tell a crash from a stop. */
final class Departures {
    record Silence(Moment lastHeard, Moment suspected) {}

    private final ServerId self;
    private final Node node;
    private final LocalHistory history;

    /**
     * The servers that have been suspected. A silence ends only when the server has its lease back, because a server
     * that merely answers again may still hold nothing.
     */
    private final Map<ServerId, Silence> silences = new TreeMap<>();

    /** When each server asked to leave, which it does right after its release. */
    private final Map<ServerId, Moment> leftAt = new TreeMap<>();

    Departures(ServerId self, Node node, LocalHistory history) {
        this.self = self;
        this.node = node;
        this.history = history;
    }

    void suspected(Moment now, ServerId server) {
        MemberStatus member = node.members().get(server);
        if (member != null) {
            silences.putIfAbsent(server, new Silence(now.minus(member.silent()), now));
        }
    }

    void askedToLeave(Moment now, ServerId server) {
        leftAt.putIfAbsent(server, now);
    }

    /** Forgets what is over, once the failovers have read it. */
    void expire(boolean isNewPlan) {
        if (isNewPlan) {
            leftAt.clear();
        }
        if (!silences.isEmpty()) {
            Map<ServerId, MemberStatus> members = node.members();
            View view = node.plan().view();
            silences.keySet().removeIf(id -> !view.isUp(id) || isBack(view, id, members.get(id)));
        }
    }

    Optional<Silence> silenceOf(ServerId server) {
        return Optional.ofNullable(silences.get(server));
    }

    Optional<Moment> leftAt(ServerId server) {
        return Optional.ofNullable(leftAt.get(server));
    }

    MoveCause cause(Reassignment move) {
        MemberStatus member = node.members().get(move.from());
        if ((member != null && member.silentSinceLastWill()) || (hasDriverFailed(move.from()) && !move.isVotedDown())) {
            return move.cause(Observed.LAST_WILL);
        }
        // A silence that began while this server was away proves no failure: the peer may have been stopped cleanly.
        Silence silence = silences.get(move.from());
        boolean wasSilent = silence != null && !silence.lastHeard().isBefore(history.absentAt());
        return move.cause(wasSilent || hasRestarted(move, member) ? Observed.ABSENCE : Observed.NOTHING);
    }

    boolean hasDriverFailed(ServerId server) {
        if (server.equals(self)) {
            return node.flags().contains(Header.Flag.DRIVER_FAILED);
        }
        MemberStatus member = node.members().get(server);
        return member != null && member.flags().contains(Header.Flag.DRIVER_FAILED);
    }

    /**
     * Returns whether a move takes away what an earlier agent on this server has held. How that agent ended is known
     * here only if the voters have declared it down, or if it has {@link #hasRestarted}.
     */
    boolean isFromEarlierAgent(Reassignment move) {
        return move.from().equals(self) && history.leaseUntil().equals(Moment.NEVER) && !node.isStopping();
    }

    /**
     * Returns whether the former owner failed, and was back before a quorum had declared it down. A clean stop ends
     * with the next incarnation, which was reserved for it, whereas a server that starts again skips that number.
     */
    private boolean hasRestarted(Reassignment move, @Nullable MemberStatus member) {
        if (member == null) {
            // After a clean stop, the vote on this server's departure would have been over before this agent started.
            return isFromEarlierAgent(move) && leftAt.containsKey(self);
        }
        // If this server has missed a view, that view may have shown a clean stop before the restart.
        return move.after().epoch() == move.before().epoch() + 1
                && move.before()
                        .stateOf(move.from())
                        .filter(it ->
                                member.incarnation().number() > it.incarnation().number() + 1)
                        .isPresent();
    }

    private static boolean isBack(View view, ServerId id, @Nullable MemberStatus member) {
        // A restarted server is reached at first while its lease from before the crash is still on record.
        return member != null
                && member.reached()
                && !member.suspected()
                && member.leased()
                && view.isUp(id, member.incarnation());
    }
}
