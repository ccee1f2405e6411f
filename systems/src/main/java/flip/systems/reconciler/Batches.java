package flip.systems.reconciler;

import flip.systems.catalog.AddressTools;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.ResourceAgent;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;

/**
 * The addresses of each group that {@code ip_driver} was asked for together. One after the other, each would cost a
 * round trip to the kernel, and a new one 150 ms for the question whether another machine has it.
 *
 * <p>A group can start nothing else before its batch has ended. Knowing that spares the {@link Acquirer} a search
 * through all data of the group after each run, which would be quadratic.
 */
final class Batches {
    private final Map<DataGroupName, Deque<Holding>> batches = new TreeMap<>();

    /**
     * Returns whether this step is acquired in batches. The user's own programs are not, because they may rely on the
     * order, and a slow driver would be replaced when one failure cancels the rest of its batch.
     */
    static boolean isBatched(ResourceAgent step) {
        return step instanceof ResourceAgent.Driver driver && AddressTools.isDriver(driver.named());
    }

    void add(DataGroupName group, Holding started) {
        batches.computeIfAbsent(group, it -> new ArrayDeque<>()).add(started);
    }

    /** Returns whether an {@code alive} of the group's batch is known to be running. */
    boolean isUnderWay(DataGroupName group) {
        Deque<Holding> batch = batches.get(group);
        while (batch != null && !batch.isEmpty()) {
            if (batch.getFirst().state() == HoldingState.ACQUIRING) {
                return true;
            }
            batch.removeFirst();
        }
        return false;
    }

    /** Forgets all batches, because the groups may have changed. That costs only time. */
    void clear() {
        batches.clear();
    }
}
