package flip.agent.control;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.config.Settings;
import flip.agent.driver.DriverStatus;
import flip.agent.runtime.OneNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks which thread makes the answers for the management socket. */
class AgentAdminSourceTest {
    private final OneNode one;

    AgentAdminSourceTest(@TempDir Path folder) {
        one = new OneNode(folder);
    }

    /**
     * With thousands of data this takes too long for the event loop, which has to renew the lease.
     */
    @Test
    void aReportIsNotMadeOnTheEventLoopOfTheNode() throws Exception {
        Settings settings = one.settings(1);
        AgentAdminSource agentAdminSource = one.overview();
        List<String> iterating = new ArrayList<>();
        Map<String, DriverStatus> states =
                new TreeMap<>() {
                    private static final long serialVersionUID = 1;

                    @Override
                    public void forEach(BiConsumer<? super String, ? super DriverStatus> each) {
                        iterating.add(Thread.currentThread().getName());
                    }
                };

        one.live(
                settings,
                running -> {
                    agentAdminSource.attach(running, () -> states);

                    assertThat(agentAdminSource.status().server()).isEqualTo("a");
                    assertThat(agentAdminSource.plan(List.of(), List.of())).contains("systems");
                });

        assertThat(iterating).containsExactly(Thread.currentThread().getName());
    }
}
