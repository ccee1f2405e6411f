package flip.lab.check;

import flip.membership.Notice;
import flip.membership.protocol.Fence;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * I16: under {@code stop}, nobody acquires data of a system while one of its servers is down and not fenced. The wait
 * also ends with {@code fence_timeout}, or with a newer incarnation of that server.
 */
final class FenceComesFirst implements Invariant {
    private final GroundTruth truth;
    private final Set<Fence> succeeded = new TreeSet<>();
    private final Map<Incarnation, Duration> downSince = new LinkedHashMap<>();

    /** Highest incarnation number of each identity. */
    private final Map<Long, Long> latest = new TreeMap<>();

    FenceComesFirst(GroundTruth truth) {
        this.truth = truth;
    }

    @Override
    public void fenced(Fence fence) {
        succeeded.add(fence);
    }

    @Override
    public void onNotice(ServerId server, Notice notice) {
        if (notice instanceof Notice.IncarnationStarted started) {
            latest.merge(truth.identity(server), started.incarnation(), Math::max);
        }
    }

    @Override
    public void onLastWill(ServerId server, Incarnation incarnation) {
        latest.merge(incarnation.identity(), incarnation.number(), Math::max);
    }

    @Override
    public void chosen(ChosenView choice) {
        for (ServerState state : choice.view().serverStates().values()) {
            if (state.state() == ServerState.State.DOWN) {
                downSince.putIfAbsent(state.incarnation(), truth.elapsed());
            }
        }
    }

    @Override
    public void running(ServerId server, Run run, NodeStatus status) {
        View view = status.view();
        // A driver may begin a run after a later view has come.
        if (run.verb() != Verb.ALIVE
                || !Long.toString(view.epoch()).equals(run.environment().get("FLIP_EPOCH"))) {
            return;
        }
        if (truth.holds().of(server, DatumStep.of(run)).filter(Hold::isRepair).isPresent()) {
            return; // An owner may put back what it holds.
        }
        SystemSpec spec = truth.document(view.configVersion()).systems().get(run.system());
        if (spec == null
                || spec.policy() != SystemSpec.NoQuorumPolicy.STOP
                || !spec.supervision().fence().isPresent()) {
            return;
        }
        for (ServerId other : spec.servers()) {
            ServerState state = view.stateOf(other).orElseThrow();
            if (state.state() == ServerState.State.DOWN
                    && isOpen(new Fence(spec.name(), other, state.incarnation()), spec)) {
                throw new Violation("I16", server + " acquires " + run.datum() + " before " + other + " is fenced");
            }
        }
    }

    private boolean isOpen(Fence fence, SystemSpec spec) {
        Incarnation down = fence.incarnation();
        Duration waited = truth.elapsed().minus(downSince.getOrDefault(down, truth.elapsed()));
        // The clock of a host may be a little fast.
        Duration timeout = spec.supervision().fence().timeout().multipliedBy(99).dividedBy(100);
        return !succeeded.contains(fence)
                && latest.getOrDefault(down.identity(), 0L) <= down.number()
                && waited.compareTo(timeout) < 0;
    }
}
