package flip.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BenchOptionsTest {
    @Test
    void withoutWordsEverythingIsMeasuredAndGoesToTheDocs() {
        BenchOptions options = BenchOptions.read();

        assertThat(options.wants(new CrashBenchmark(1))).isTrue();
        assertThat(options.wantsContender("flip")).isTrue();
        assertThat(options.out()).endsWithRaw(Path.of("docs/internals/benchmarks.md"));
    }

    @Test
    void aPartByItselfGoesToTheDocsToo() {
        BenchOptions options = BenchOptions.read("--part", "planned,stall");

        assertThat(options.wants(new CrashBenchmark(1))).isFalse();
        assertThat(options.wants(new PlannedMoveBenchmark(1))).isTrue();
        assertThat(options.out()).endsWithRaw(Path.of("docs/internals/benchmarks.md"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--runs 5", "--only flip", "--settle 5"})
    void aTrialDoesNotTouchTheDocs(String words) {
        BenchOptions options = BenchOptions.read(words.split(" ", -1));

        assertThat(options.out()).endsWithRaw(Path.of("target/benchmarks.md"));
    }

    @Test
    void aPageIsWrittenWhereItIsAskedFor() {
        BenchOptions options = BenchOptions.read("--runs", "5", "--only", "flip", "--out", "some.md");

        assertThat(options.runs()).contains(5);
        assertThat(options.wantsContender("keepalived")).isFalse();
        assertThat(options.out()).isEqualTo(Path.of("some.md"));
    }

    @Test
    void wrongWordsAreRefusedWithASentence() {
        assertThatThrownBy(() -> BenchOptions.read("--fast")).hasMessage("Unknown option: '--fast'");
        assertThatThrownBy(() -> BenchOptions.read("--runs")).hasMessageContainingAll("Missing", "--runs");
        assertThatThrownBy(() -> BenchOptions.read("--runs", "0")).hasMessage("--runs needs a number above 0, not 0");
        assertThatThrownBy(() -> BenchOptions.read("--settle", "x")).hasMessageContainingAll("--settle", "'x'");
        assertThatThrownBy(() -> BenchOptions.read("--part", "crsh")).hasMessageContaining("no part crsh");
        assertThatThrownBy(() -> BenchOptions.read("--only", "corosync")).hasMessageContaining("no contender corosync");
    }
}
