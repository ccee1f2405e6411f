package flip.agent.control;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.config.Settings;
import flip.agent.driver.DriverStatus;
import flip.agent.runtime.SingleNodeFixture;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks which thread makes the answers for the management socket. */
class DefaultAdminServiceTest {
    private final SingleNodeFixture one;

    DefaultAdminServiceTest(@TempDir Path folder) {
        one = new SingleNodeFixture(folder);
    }

    /**
     * With thousands of data this takes too long for the event loop, which has to renew the lease.
     */
    @Test
    void aReportIsNotMadeOnTheEventLoopOfTheNode() throws Exception {
        Settings settings = one.settings(1);
        DefaultAdminService adminService = one.overview();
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
                    adminService.attach(running, () -> states);

                    assertThat(adminService.status().server()).isEqualTo("a");
                    assertThat(adminService.plan(List.of(), List.of())).contains("systems");
                });

        assertThat(iterating).containsExactly(Thread.currentThread().getName());
    }
}
