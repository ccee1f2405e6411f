package flip.agent.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class WorkPacerTest {
    private static final Duration HALF = WorkPacer.MAX_WORK.dividedBy(2);

    private final Queue<Runnable> pauses = new ArrayDeque<>();
    private final List<String> done = new ArrayList<>();
    private long nanos;
    private final WorkPacer pacer = new WorkPacer(() -> nanos, pauses::add);

    @Test
    void longTasksAreSeparatedByPausesAndKeepTheirOrder() {
        List.of("a", "b", "c", "d", "e").forEach(it -> submit(it, HALF));
        assertThat(done).containsExactly("a", "b");

        pauses.remove().run();
        assertThat(done).containsExactly("a", "b", "c", "d");

        pauses.remove().run();
        assertThat(done).containsExactly("a", "b", "c", "d", "e");
        assertThat(pauses).isEmpty();
    }

    @Test
    void theWorkOfAPacketCountsToo() {
        work(WorkPacer.MAX_WORK);

        submit("a", Duration.ZERO);

        assertThat(done).isEmpty();
        assertThat(pauses).hasSize(1);
    }

    @Test
    void aLoopThatHasBeenIdleNeedsNoPause() {
        submit("a", WorkPacer.MAX_WORK);
        nanos += WorkPacer.PAUSE.toNanos();

        submit("b", HALF);
        submit("c", HALF);

        assertThat(done).containsExactly("a", "b", "c");
    }

    @Test
    void noTaskWaitsForATimerOnceTheLoopStops() {
        List.of("a", "b", "c").forEach(it -> submit(it, WorkPacer.MAX_WORK));

        pacer.close();
        pacer.resume();

        assertThat(done).containsExactly("a", "b", "c");
    }

    private void submit(String name, Duration length) {
        pacer.execute(() -> {
            work(length);
            done.add(name);
        });
    }

    private void work(Duration length) {
        long start = nanos;
        nanos += length.toNanos();
        pacer.workedSince(start);
    }
}
