package flip.agent.health;

import com.google.common.collect.ImmutableList;
import flip.systems.Event;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Latest finding of each system that the node does not know yet. With many systems, a step of the
 * node for each finding would keep the event loop from the end of a lease (I3). Only on the event
 * loop.
 */
final class UntoldFindings {
    /** Time for which findings are gathered. The event loop reads its sockets meanwhile. */
    private static final Duration PAUSE = Duration.ofMillis(5);

    private final Map<String, Event.Checked> latest = new TreeMap<>();
    private final BiConsumer<Duration, Runnable> later;
    private final Consumer<Event> node;

    UntoldFindings(BiConsumer<Duration, Runnable> later, Consumer<Event> node) {
        this.later = later;
        this.node = node;
    }

    void add(Event.Checked finding) {
        if (latest.isEmpty()) {
            later.accept(PAUSE, this::tell);
        }
        latest.put(finding.system(), finding);
    }

    /** Passes all findings to the node, as one event. */
    void tell() {
        if (!latest.isEmpty()) {
            node.accept(new Event.CheckedTogether(ImmutableList.copyOf(latest.values())));
            latest.clear();
        }
    }
}
