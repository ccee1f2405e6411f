package flip.agent.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BoundedAsyncAppenderTest {
    private static final int MAX_BYTES = 14 * BoundedAsyncAppender.MIN_LINE_BYTES;

    private final Reader reader = new Reader();
    private final BoundedAsyncAppender queue = new BoundedAsyncAppender("test", reader, MAX_BYTES, this::missing);

    /** Output that takes a line for each permit, or refuses it. */
    private static final class Reader implements BoundedAsyncAppender.Output {
        final Semaphore permits = new Semaphore(0);
        final List<String> lines = new ArrayList<>();
        final AtomicInteger refused = new AtomicInteger();
        volatile boolean gone;

        @Override
        public void write(byte[] line) throws IOException {
            permits.acquireUninterruptibly();
            if (gone) {
                refused.incrementAndGet();
                throw new IOException("Broken pipe");
            }
            synchronized (lines) {
                lines.add(new String(line, StandardCharsets.UTF_8));
            }
        }

        List<String> lines() {
            synchronized (lines) {
                return List.copyOf(lines);
            }
        }
    }

    @Test
    void aSlowReaderHoldsUpNobodyAndTheLogTellsWhereLinesAreMissing() {
        for (int number = 0; number < 50; number++) {
            log("line %02d".formatted(number)); // 14 lines find room, and none of these calls may
            // block.
        }

        reader.permits.release(1000);

        await().until(() -> reader.lines().contains("36 missing"));
        log("line 50");
        await().until(() -> reader.lines().contains("line 50"));
        assertThat(reader.lines())
                .startsWith("line 00", "line 01")
                .contains("line 13")
                .doesNotContain("line 14", "line 49")
                .endsWith("36 missing", "line 50");
    }

    @Test
    void aLineThatIsLongerThanTheQueueIsWrittenToo() {
        reader.permits.release(1000);
        log("x".repeat(MAX_BYTES + 1));
        await().until(() -> reader.lines().size() == 1);

        log("line 1");

        await().until(() -> reader.lines().contains("line 1"));
    }

    @Test
    void closingWaitsForTheLastLines() {
        log("line 1");
        log("line 2");
        reader.permits.release(2);

        queue.stop();

        assertThat(reader.lines()).containsExactly("line 1", "line 2");
    }

    @Test
    void aReaderThatNeverReadsDoesNotStopTheClose() {
        log("line 1");

        queue.stop();

        assertThat(reader.lines()).isEmpty();
    }

    @Test
    void missingLinesAreReportedOnceThereIsAReaderAgain() {
        reader.gone = true;
        reader.permits.release(2);
        log("line 1");
        log("line 2");
        await().until(() -> reader.refused.get() == 2);

        reader.gone = false;
        reader.permits.release(1000);
        log("line 3");

        await().until(() -> reader.lines().contains("2 missing"));
        assertThat(reader.lines()).containsExactly("line 3", "2 missing");
    }

    private void log(String line) {
        queue.submit(line);
    }

    private void missing(long lines) {
        log(lines + " missing");
    }
}
