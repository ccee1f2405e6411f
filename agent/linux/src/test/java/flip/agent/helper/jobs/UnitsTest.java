package flip.agent.helper.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.os.Threads;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class UnitsTest {
    @Test
    void aBugInAPollIsReportedAndFailsNoUnit() {
        RuntimeException bug = new IllegalStateException("a bug");
        Queue<Throwable> reported = new ConcurrentLinkedQueue<>();
        Threads.setFailureHandler(reported::add);

        var poll = Units.startPoll(() -> {
            throw bug;
        });

        assertThat(poll.join()).isEmpty();
        assertThat(reported).containsExactly(bug);
    }
}
