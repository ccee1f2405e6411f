package flip.agent.runtime;

import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ClockJumpDetectorTest {
    private final AtomicLong wallNanos = new AtomicLong();
    private final AtomicInteger jumps = new AtomicInteger();
    private final AgentClock clock = new AgentClock(() -> 0, wallNanos::get, Path.of("/dev/null"));

    @Test
    void eachJumpIsReportedOnceByTheEndOfTheLease() {
        try (ClockJumpDetector watch = new ClockJumpDetector(clock, jumps::incrementAndGet)) {
            watch.start();
            watch.pollWithin(Duration.ofDays(1));

            wallNanos.addAndGet(Duration.ofMillis(21).toNanos());
            watch.pollWithin(Duration.ofMillis(20));
            await().until(() -> jumps.get() == 1);

            wallNanos.addAndGet(Duration.ofHours(1).toNanos());
            watch.pollWithin(Duration.ofMillis(20));
            await().until(() -> jumps.get() == 2);
        }
    }
}
