package flip.agent.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeadlineTest {
    private final ProcessThreads threads = new ProcessThreads("test");
    private final CompletableFuture<Long> ranNanos = new CompletableFuture<>();
    private final Deadline deadline = new Deadline(threads, () -> ranNanos.complete(System.nanoTime()));

    @AfterEach
    void end() {
        threads.shutdown();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3_600_000})
    void theTaskRunsAtTheMomentThatWasSetLast(long firstMillis) {
        long last = System.nanoTime() + Duration.ofMillis(100).toNanos();

        synchronized (deadline) { // The first timer cannot end in between.
            deadline.set(System.nanoTime() + Duration.ofMillis(firstMillis).toNanos());
            deadline.set(last);
        }

        assertThat(ranNanos).succeedsWithin(Duration.ofSeconds(30));
        assertThat(ranNanos.join() - last).isNotNegative();
    }
}
