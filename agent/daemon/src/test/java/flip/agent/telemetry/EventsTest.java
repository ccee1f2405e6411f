package flip.agent.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventsTest {
    @Test
    void aTaskThatRunsLateHasTheTimeAtWhichItWasHandedIn() {
        List<Instant> times = new ArrayList<>();
        Instant before = Instant.now();
        Runnable task = Events.datedNow(() -> times.add(Events.time()));
        Instant after = Instant.now();
        await().until(() -> Instant.now().isAfter(after));

        task.run();

        assertThat(times.getFirst()).isBetween(before, after);
        assertThat(Events.time()).isAfter(after);
    }
}
