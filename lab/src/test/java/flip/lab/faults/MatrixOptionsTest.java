package flip.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class MatrixOptionsTest {
    private final FaultScenario crash = FaultScenarios.all(Scale.WHOLE).get(0);

    @Test
    void withoutWordsEverythingIsMeasuredAndGoesToTheDocs() {
        MatrixOptions options = MatrixOptions.read();

        assertThat(FaultScenarios.all(options.scale())).allMatch(options::wants);
        assertThat(options.runsOf(crash)).isEqualTo(20);
        assertThat(options.setups()).containsExactly(Setup.values());
        assertThat(options.out()).endsWithRaw(Path.of("lab/target/faults.md"));
    }

    @Test
    void oneCellMayBeMeasured() {
        MatrixOptions options = MatrixOptions.read("--cell", "crash", "--seed", "-7", "--resume");

        assertThat(FaultScenarios.all(options.scale()))
                .filteredOn(options::wants)
                .hasSize(1);
        assertThat(options.seed()).hasValue(-7L);
        assertThat(options.atATime()).isEqualTo(1);
        assertThat(options.resume()).isTrue();
        assertThat(options.out()).endsWithRaw(Path.of("lab/target/faults.md"));
    }

    @Test
    void theSummaryHasCutsKillsAndStandstillsWithTheSettingsOfInit() {
        MatrixOptions options = MatrixOptions.read("--summary");

        assertThat(options.setups()).containsExactly(Setup.STOP_DRIVER);
        assertThat(options.runsOf(crash)).isEqualTo(1);
        assertThat(FaultScenarios.all(options.scale()))
                .filteredOn(options::wants)
                .allMatch(it -> it.timings().toString().equals("250/1000/375"))
                .extracting(FaultScenario::name)
                .contains("cable pulled", "agent killed", "agent stopped")
                .doesNotContain("flood");
    }

    @Test
    void onlySomeMayBeMeasured() {
        MatrixOptions options = MatrixOptions.read("--only", "flip", "--runs", "2", "--out", "some.md");

        assertThat(options.setups()).hasSize(4).doesNotContain(Setup.KEEPALIVED);
        assertThat(options.runsOf(crash)).isEqualTo(2);
        assertThat(options.out()).isEqualTo(Path.of("some.md"));
        assertThat(MatrixOptions.read("--only", "stop-driver").setups()).containsExactly(Setup.STOP_DRIVER);
    }

    @Test
    void aQuickLookIsOneRunOfEach() {
        assertThat(MatrixOptions.read("--quick").runsOf(crash)).isEqualTo(1);
        assertThat(MatrixOptions.read("--quick", "--runs", "3").runsOf(crash)).isEqualTo(3);
    }

    @Test
    void wrongWordsAreRefusedWithASentence() {
        assertThatThrownBy(() -> MatrixOptions.read("--faster")).hasMessage("Unknown option: '--faster'");
        assertThatThrownBy(() -> MatrixOptions.read("--cell")).hasMessageContainingAll("Missing", "--cell");
        assertThatThrownBy(() -> MatrixOptions.read("--cell", "crsh")).hasMessageStartingWith("no cell \"crsh\"");
        assertThatThrownBy(() -> MatrixOptions.read("--only", "corosync"))
                .hasMessageStartingWith("no setup corosync, but flip, freeze-scripts");
        assertThatThrownBy(() -> MatrixOptions.read("--runs", "0"))
                .hasMessage("--runs needs a number from 1 to 1000, not 0");
        assertThatThrownBy(() -> MatrixOptions.read("--seed", "x")).hasMessageContainingAll("--seed", "'x'");
        assertThatThrownBy(() -> MatrixOptions.read("--at-a-time", "0")).hasMessageContaining("--at-a-time");
        assertThat(MatrixOptions.read("--at-a-time", "4").atATime()).isEqualTo(4);
    }

    @Test
    void theProfileFastDoesNotWriteToTheDocuments() {
        MatrixOptions options = MatrixOptions.read("--fast");

        assertThat(options.scale().timings()).hasToString("100/250/60");
        assertThat(options.out()).endsWithRaw(Path.of("lab/target/faults.md"));
    }
}
