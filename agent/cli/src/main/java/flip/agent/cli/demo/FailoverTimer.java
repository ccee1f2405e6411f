package flip.agent.cli.demo;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * Measures how long after a fault each address is released and taken. A change counts from the fault to the snapshot
 * that shows it, so a time is late by one look at most.
 */
final class FailoverTimer {
    private long startedAt = System.nanoTime();
    private DemoSnapshot latest = new DemoSnapshot(List.of());

    /** Begins at zero: the next fault follows at once. */
    void restart() {
        startedAt = System.nanoTime();
    }

    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startedAt);
    }

    /** A line for each address that was released or taken since the last snapshot. */
    List<String> lines(DemoSnapshot snapshot) {
        List<String> changes = snapshot.changesSince(latest);
        latest = snapshot;
        String after = seconds(elapsed());
        return changes.stream().map(change -> after + "  " + change).toList();
    }

    static String seconds(Duration length) {
        return String.format(Locale.ROOT, "%.1f s", length.toMillis() / 1000.0);
    }
}
