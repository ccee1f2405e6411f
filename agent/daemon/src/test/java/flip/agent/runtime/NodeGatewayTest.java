package flip.agent.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flip.agent.api.AgentUnavailableException;
import flip.systems.event.Event;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Waits of commands for a running node. */
class NodeGatewayTest {
    private static final Duration BOUND = Duration.ofSeconds(SingleNodeFixture.BOUND_SECONDS);

    private final SingleNodeFixture one;
    private final NodeGateway gateway;

    NodeGatewayTest(@TempDir Path folder) {
        one = new SingleNodeFixture(folder);
        gateway = one.gateway();
    }

    @Test
    void aQuestionIsAskedOnceForEachSnapshot() throws Exception {
        one.live(one.settings(1), running -> {
            assertThat(gateway.await(gateway::lastAgreed, BOUND)).isPresent();
            List<NodeSnapshot> seen = new ArrayList<>();

            boolean done = gateway.awaitTrue(
                    () -> seen.add(running.snapshot()) && Set.copyOf(seen).size() == 3, BOUND);

            assertThat(done).isTrue();
            // A snapshot that comes just before a question is seen twice.
            assertThat(seen).hasSizeLessThanOrEqualTo(5);
            assertThat(gateway.awaitTrue(() -> false, Duration.ofMillis(1))).isFalse();
        });
    }

    @Test
    void theEndOfTheNodeEndsAWait() throws Exception {
        one.live(one.settings(1), running -> {
            running.submit(new Event.Leave());

            assertThatThrownBy(() -> gateway.awaitTrue(() -> false, BOUND))
                    .isInstanceOf(AgentUnavailableException.class);
        });
    }
}
