package flip.lab.check;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingLong;

import flip.membership.Notice;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import java.util.Comparator;
import java.util.TreeMap;

/**
 * I2: the epochs that a server acts on only grow within one cluster, across restarts too. Those of a recovered cluster
 * are above all that the clusters before it had chosen.
 */
final class EpochsGrow implements Invariant {
    private record Memory(ServerId server, long identity, long clusterId) implements Comparable<Memory> {
        private static final Comparator<Memory> ORDER = comparing(Memory::server)
                .thenComparingLong(Memory::identity)
                .thenComparing(comparingLong(Memory::clusterId));

        @Override
        public int compareTo(Memory other) {
            return ORDER.compare(this, other);
        }
    }

    private final GroundTruth truth;
    private final TreeMap<Memory, Long> actedOn = new TreeMap<>();
    private final TreeMap<ServerId, Boolean> fresh = new TreeMap<>();
    private final TreeMap<Long, Long> highestByCluster = new TreeMap<>();

    EpochsGrow(GroundTruth truth) {
        this.truth = truth;
    }

    @Override
    public void started(ServerId server) {
        fresh.put(server, true);
    }

    @Override
    public void onNotice(ServerId server, Notice notice) {
        if (notice instanceof Notice.Installed installed) {
            View view = installed.view();
            // A process that starts installs the view of its state file once more.
            boolean again = Boolean.TRUE.equals(fresh.put(server, false));
            check(server, truth.identity(server), view, again);
        }
    }

    @Override
    public void durable(ServerId server, PersistentState persistentState) {
        // A view is durable before a server acts on it, so the state file is never behind.
        Long before = actedOn.get(new Memory(
                server, persistentState.identity(), persistentState.knownView().clusterId()));
        if (before != null && persistentState.knownView().epoch() < before) {
            throw new Violation(
                    "I2",
                    server
                            + " acted on epoch "
                            + before
                            + " and remembers only "
                            + persistentState.knownView().epoch());
        }
    }

    @Override
    public void chosen(ChosenView choice) {
        View view = choice.view();
        highestByCluster.merge(view.clusterId(), view.epoch(), Math::max);
        for (long former : view.recoveryHistory().formerClusterIds()) {
            long before = highestByCluster.getOrDefault(former, 0L);
            if (view.epoch() <= before) {
                throw new Violation("I2", "a recovery went from epoch " + before + " to " + view.epoch());
            }
        }
    }

    private void check(ServerId server, long identity, View view, boolean again) {
        Memory memory = new Memory(server, identity, view.clusterId());
        Long before = actedOn.put(memory, view.epoch());
        if (before != null && (view.epoch() < before || (view.epoch() == before && !again))) {
            throw new Violation("I2", server + " acted on epoch " + before + ", and now on " + view.epoch());
        }
    }
}
