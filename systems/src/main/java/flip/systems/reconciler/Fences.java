package flip.systems.reconciler;

import flip.membership.MemberStatus;
import flip.membership.Notice;
import flip.membership.protocol.Fence;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import flip.systems.placement.Plan;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The fencing that the data of a system wait for after one of its servers was voted down. The first server of the
 * system that is up runs the fence program, and reports the end to the others in its {@code ServerConditions}. Only a
 * system with {@code "no_quorum_policy": "stop"} waits, and each server gives up after {@code fence_timeout} (I16).
 */
public final class Fences {
    private final ServerId self;
    private final Guards guards;
    private final List<Action> actions;

    /** When the wait for each open fence times out. That time starts only once this server has a lease. */
    private final Map<Fence, Moment> open = new LinkedHashMap<>();

    /** End of the last try of each fence that has failed. */
    private final Map<Fence, Moment> failedAt = new LinkedHashMap<>();

    private final Set<Fence> ended = new LinkedHashSet<>();

    /** The ended fences that this server has run with success. */
    private final Set<Fence> succeeded = new LinkedHashSet<>();

    /** The ended fences that have not succeeded, but timed out on this server. */
    private final Set<Fence> timedOut = new LinkedHashSet<>();

    private final List<Fence> due = new ArrayList<>();
    private final List<Fence> reported = new ArrayList<>();
    private Moment nextRetryAt = Moment.FOREVER;

    Fences(ServerId self, Guards guards, List<Action> actions) {
        this.guards = guards;
        this.self = self;
        this.actions = actions;
    }

    void tryEnded(Moment now, Event.FenceEnded end) {
        if (end.succeeded()) {
            ended.add(end.fence());
            succeeded.add(end.fence());
            timedOut.remove(end.fence());
        } else {
            failedAt.put(end.fence(), now);
        }
    }

    void update(Moment now, Plan plan, MembershipSnapshot snapshot) {
        due.clear();
        nextRetryAt = Moment.FOREVER;
        if (plan.revision().isPaused()) {
            open.clear(); // The waits begin again after the pause.
            return;
        }
        reported.clear();
        List<Fence> all = new ArrayList<>();
        for (SystemSpec spec : plan.systems().values()) {
            if (spec.supervision().fence().isPresent() && spec.servers().contains(self)) {
                for (Fence fence : needed(spec, snapshot)) {
                    all.add(fence);
                    update(now, spec, fence, snapshot);
                }
            }
        }
        ended.retainAll(all);
        timedOut.retainAll(all);
        succeeded.retainAll(all);
        failedAt.keySet().retainAll(all);
        open.keySet().retainAll(all);
        open.keySet().removeAll(ended);
    }

    private void update(Moment now, SystemSpec spec, Fence fence, MembershipSnapshot snapshot) {
        View view = snapshot.view();
        boolean leased = snapshot.isUp(self) && snapshot.isLeased(now);
        Moment until = open.merge(
                fence, leased ? now.plus(spec.supervision().fence().timeout()) : Moment.FOREVER, Moment::earlier);
        if (hasEndedElsewhere(spec, fence, snapshot)) {
            ended.add(fence);
        } else if (!until.isAfter(now) && ended.add(fence)) {
            timedOut.add(fence);
            actions.add(new Action.Publish(new Notice.Generic(
                            Notice.Code.FENCE_TIMED_OUT,
                            "the fencing of "
                                    + fence.server()
                                    + " did not succeed within fence_timeout, so system "
                                    + spec.name()
                                    + " continues without it")
                    .with("server", fence.server())
                    .with("system", spec.name())));
        }
        boolean first =
                spec.servers().stream().filter(view::isAvailable).limit(1).anyMatch(self::equals);
        if (first && ended.contains(fence)) {
            // A report also ends the wait for the system's own guard. After a mere timeout the lost server may still be
            // releasing, so the report must wait until that guard is over (I25).
            if (!timedOut.contains(fence) || !guards.isOpen(spec, fence.server())) {
                reported.add(fence);
            }
            if (succeeded.contains(fence)) {
                reported.add(fence.success());
            }
        } else if (first && leased) {
            Moment failed = failedAt.get(fence);
            Moment retryAt = failed == null ? now : failed.plus(spec.retryDelay());
            if (retryAt.isAfter(now)) {
                nextRetryAt = Moment.earlier(nextRetryAt, retryAt);
            } else {
                due.add(fence);
            }
        }
    }

    private static boolean hasEndedElsewhere(SystemSpec spec, Fence fence, MembershipSnapshot snapshot) {
        return hasReturned(fence, snapshot)
                || spec.servers().stream()
                        .anyMatch(
                                by -> snapshot.view().conditionsOf(by).fenced().contains(fence));
    }

    /**
     * Returns whether the lost server has been heard with a newer incarnation, which proves that it holds nothing. That
     * is reported like any other end of a fence, because the next owner may not have heard that server, and would keep
     * waiting (I6).
     */
    private static boolean hasReturned(Fence fence, MembershipSnapshot snapshot) {
        MemberStatus member = snapshot.members().get().get(fence.server());
        return member != null && member.incarnation().isAfter(fence.incarnation());
    }

    private List<Fence> needed(SystemSpec spec, MembershipSnapshot snapshot) {
        List<Fence> needed = new ArrayList<>();
        for (ServerId server : spec.servers()) {
            ServerState agreed = snapshot.view().serverStates().get(server);
            if (agreed != null
                    && agreed.state() == ServerState.State.DOWN
                    && snapshot.members().get().containsKey(server)) {
                needed.add(new Fence(spec.name(), server, agreed.incarnation()));
            }
        }
        return needed;
    }

    /** Returns whether the view has a server down, and reports that the system's fence has succeeded for it. */
    static boolean hasSucceeded(View view, String system, ServerId server) {
        return due(view, system, server)
                .filter(it -> isReported(view, it.success()))
                .isPresent();
    }

    /** Returns whether the view has a server down, and does not report yet that the system's fence for it has ended. */
    static boolean isPending(View view, SystemSpec spec, ServerId server) {
        return spec.supervision().fence().isPresent()
                && due(view, spec.name(), server)
                        .filter(it -> !isReported(view, it))
                        .isPresent();
    }

    private static Optional<Fence> due(View view, String system, ServerId server) {
        return view.stateOf(server)
                .filter(it -> it.state() == ServerState.State.DOWN)
                .map(it -> new Fence(system, server, it.incarnation()));
    }

    private static boolean isReported(View view, Fence fence) {
        return view.conditions().values().stream().anyMatch(it -> it.fenced().contains(fence));
    }

    /** Returns whether data of the system may be acquired. */
    public boolean allow(SystemSpec spec) {
        return open.isEmpty()
                || spec.policy() != SystemSpec.NoQuorumPolicy.STOP
                || open.keySet().stream().noneMatch(fence -> fence.system().equals(spec.name()));
    }

    /** Returns whether data of the system may be taken back during a pause, in which no fence runs or times out. */
    boolean allowDuringPause(SystemSpec spec, MembershipSnapshot snapshot) {
        return spec.policy() != SystemSpec.NoQuorumPolicy.STOP
                || !spec.supervision().fence().isPresent()
                || needed(spec, snapshot).stream()
                        .allMatch(it -> ended.contains(it) || hasEndedElsewhere(spec, it, snapshot));
    }

    boolean isAnyOpen() {
        return !open.isEmpty();
    }

    /** Fences that this server must run now. */
    public List<Fence> due() {
        return due.isEmpty() ? List.of() : List.copyOf(due);
    }

    /** Ended fences that this server tells the others of. */
    List<Fence> reported() {
        return reported;
    }

    Moment wakeAt() {
        return open.values().stream().reduce(nextRetryAt, Moment::earlier);
    }
}
