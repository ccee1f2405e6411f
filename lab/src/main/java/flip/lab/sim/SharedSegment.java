package flip.lab.sim;

import flip.lab.check.Checks;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.event.Event;
import flip.systems.status.NodeStatus;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Network segment that all servers share. On it they hear who claims a thing, sometimes even where their messages do
 * not pass.
 */
final class SharedSegment {
    /** Shortest time between two reports of one rival for one thing. */
    private static final long REPORT_PERIOD_NANOS = 1_000_000_000;

    private static final long DEFAULT_NANOS = 20_000_000;
    private static final long LATEST_NANOS = 3_000_000_000L;

    private final Simulation simulation;
    private final Cluster cluster;
    private final Checks checks;
    private final RandomGenerator random;
    private final TreeMap<Heard, Long> toldAt = new TreeMap<>();
    private boolean shared = true;

    /** Claim of a rival, as one listener hears it. */
    private record Heard(ServerId listener, String rival, DatumName datum) implements Comparable<Heard> {
        @Override
        public int compareTo(Heard other) {
            int byListener = listener.compareTo(other.listener);
            int byRival = byListener != 0 ? byListener : rival.compareTo(other.rival);
            return byRival != 0 ? byRival : datum.compareTo(other.datum);
        }
    }

    SharedSegment(Simulation simulation, Cluster cluster, Checks checks) {
        this.simulation = simulation;
        this.cluster = cluster;
        this.checks = checks;
        random = simulation.random("segment");
    }

    /** Sets whether claims pass where messages are cut. */
    void share(boolean it) {
        shared = it;
    }

    /** Draws whether claims pass where messages are cut. */
    void drawWhetherShared() {
        share(random.nextInt(4) != 0);
    }

    /** The server claims that thing. */
    void announce(ServerId where, DatumName datum) {
        for (ServerId listener : cluster.servers()) {
            if (!listener.equals(where) && random.nextInt(10) != 0) {
                long delay = random.nextLong(random.nextInt(20) == 0 ? LATEST_NANOS : DEFAULT_NANOS);
                simulation.after(delay, () -> {
                    if (shared || !cluster.network().isCut(where, listener)) {
                        hears(listener, where.value(), datum);
                    }
                });
            }
        }
    }

    /** A foreign host claims that thing. */
    void forge(ServerId listener, DatumName datum) {
        hears(listener, "somebody", datum);
    }

    private void hears(ServerId listener, String rival, DatumName datum) {
        Heard heard = new Heard(listener, rival, datum);
        Long last = toldAt.get(heard);
        if (last != null && simulation.nowNanos() - last < REPORT_PERIOD_NANOS) {
            return;
        }
        toldAt.put(heard, simulation.nowNanos());
        cluster.holds().contest(listener, datum);
        SimHost host = cluster.host(listener);
        Event claim = new Event.Contested(datum.system(), datum.datum(), rival);
        host.looksAtClocks(); // Whoever slept has no lease, and sees that first.
        Optional<NodeStatus> before = host.status();
        host.deliver(claim);
        Optional<NodeStatus> after = host.status();
        if (before.isPresent() && after.isPresent() && !host.isPaused()) {
            checks.contested(listener, datum, before.get(), after.get());
        }
    }
}
