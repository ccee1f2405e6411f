package flip.agent.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TimeSlicedExecutorTest {
    private final Queue<Runnable> turns = new ArrayDeque<>();
    private final List<Integer> done = new ArrayList<>();
    private final TimeSlicedExecutor executor =
            new TimeSlicedExecutor(() -> done.size() * TimeSlicedExecutor.SLICE.toNanos() / 2, turns::add);

    private void submit(int tasks) {
        IntStream.range(0, tasks).forEach(it -> executor.execute(() -> done.add(it)));
    }

    @Test
    void eachTurnRunsOneSliceInOrder() {
        submit(5);
        assertThat(done).containsExactly(0, 1);

        turns.remove().run();
        assertThat(done).containsExactly(0, 1, 2, 3);

        turns.remove().run();
        turns.remove().run();
        assertThat(done).containsExactly(0, 1, 2, 3, 4);
        assertThat(turns).isEmpty();
    }

    @Test
    void aNoticePassesThousandsOfLinesAboutAddresses() {
        IntStream.range(0, 5000).forEach(it -> executor.executeMinor(() -> done.add(it)));
        executor.execute(() -> done.add(-1));

        executor.drain();

        assertThat(done.indexOf(-1)).isEqualTo(2 + TimeSlicedExecutor.CROWDED);
        assertThat(done).filteredOn(it -> it >= 0).hasSize(5000).isSorted();
    }

    @Test
    void aFloodLosesNothingAndStaysBounded() {
        submit(TimeSlicedExecutor.MAX_WAITING + 100);
        assertThat(done).hasSize(100);

        executor.drain();
        assertThat(done).hasSize(TimeSlicedExecutor.MAX_WAITING + 100).isSorted();
    }
}
