package flip.agent.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class InternalErrorsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final InternalErrors errors = new InternalErrors(nanos::get);

    @Test
    void theLatestErrorIsAProblemForAWhile() {
        assertThat(errors.problems()).isEmpty();

        errors.add(new IllegalStateException("first"));
        nanos.addAndGet(InternalErrors.RETENTION.toNanos() - 1);
        errors.add(new IllegalStateException("second\nline"));
        nanos.addAndGet(InternalErrors.RETENTION.toNanos() - 1);

        assertThat(errors.problems()).hasSize(1);
        assertThat(errors.problems().get(0).message()).contains("second").doesNotContain("\n");
        nanos.incrementAndGet();
        assertThat(errors.problems()).isEmpty();
    }
}
