package flip.agent.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.cli.common.TextColors;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DemoSnapshotTest {
    private static final DemoSnapshot ALL_UP = new DemoSnapshot(List.of(
            server("web1", true, true, "10.0.0.50"),
            server("web2", true, true, "10.0.0.51"),
            server("arbiter", true, true)));

    private static DemoSnapshot.Server server(String id, boolean isOn, boolean isPlugged, String... held) {
        return new DemoSnapshot.Server(id, isOn, isPlugged, Optional.empty(), List.of(held));
    }

    @Test
    void aHandoverIsToldInItsOrder() {
        DemoSnapshot moved = new DemoSnapshot(List.of(
                server("web1", true, true),
                server("web2", true, true, "10.0.0.50", "10.0.0.51"),
                server("arbiter", true, true)));

        assertThat(moved.changesSince(ALL_UP)).containsExactly("web1 releases 10.0.0.50", "web2 takes 10.0.0.50");
        assertThat(moved.changesSince(moved)).isEmpty();
    }

    @Test
    void aServerWithoutPowerReleasesNothing() {
        DemoSnapshot dark = new DemoSnapshot(List.of(
                server("web1", false, true), server("web2", true, true, "10.0.0.51"), server("arbiter", true, true)));

        assertThat(dark.changesSince(ALL_UP)).isEmpty();
    }

    @Test
    void aMajorityHasPowerAndACable() {
        assertThat(ALL_UP.hasMajority()).isTrue();
        assertThat(new DemoSnapshot(List.of(
                                server("web1", true, false),
                                server("web2", true, true),
                                server("arbiter", false, true)))
                        .hasMajority())
                .isFalse();
    }

    @Test
    void theTableShowsWhoHoldsWhat() {
        assertThat(ALL_UP.lines(new TextColors(false), 80))
                .anyMatch(line -> line.matches("web1 +starting +plugged in +10.0.0.50"))
                .anyMatch(line -> line.matches("arbiter +starting +plugged in +only votes"));
    }
}
