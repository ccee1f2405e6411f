package flip.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BenchRunnerTest {
    private static final ContenderSpec FLIP = ContenderSpec.ALL.get(0);
    private static final ContenderSpec KEEPALIVED = ContenderSpec.ALL.get(1);

    private final List<String> done = new ArrayList<>();
    private final ByteArrayOutputStream progress = new ByteArrayOutputStream();

    /** Each contender is measured alone. */
    @Test
    void contendersTakeTurns() {
        Section section = measure(new IsolationBenchmark(7), "");

        assertThat(done)
                .containsExactly(
                        "flip on",
                        "keepalived on",
                        "flip 1",
                        "flip 2",
                        "flip 3",
                        "flip 4",
                        "flip 5",
                        "flip off",
                        "keepalived 1",
                        "keepalived 2",
                        "keepalived 3",
                        "keepalived 4",
                        "keepalived 5",
                        "keepalived off",
                        "flip on",
                        "keepalived on",
                        "flip 6",
                        "flip 7",
                        "flip off",
                        "keepalived 6",
                        "keepalived 7",
                        "keepalived off");
        assertThat(text(section))
                .contains("| crash | flip 250/1000/375 | 7 | 1.00 | 4.00 | 7.00 | ms | 0.50 | 0.50 |")
                .contains("| crash | keepalived advert_int 1 | 7 | 2.00 | 8.00 | 14.00 | ms |  |  |");
    }

    @Test
    void eachFirstFaultIsThatOfAClusterThatHasStood() {
        Section section = measure(new CrashBenchmark(2), "");

        assertThat(text(section)).contains("has stood for 20 s");
        assertThat(done)
                .containsExactly(
                        "flip on",
                        "keepalived on",
                        "PT20S",
                        "flip 1",
                        "flip off",
                        "keepalived 1",
                        "keepalived off",
                        "flip on",
                        "keepalived on",
                        "PT20S",
                        "flip 2",
                        "flip off",
                        "keepalived 2",
                        "keepalived off");
    }

    @Test
    void eachRunIsALineOfProgress() {
        measure(new IsolationBenchmark(2), "");

        assertThat(progress.toString(StandardCharsets.UTF_8).lines())
                .containsExactly(
                        "isolation 1/2 flip 250/1000/375: crash 1.00 ms",
                        "isolation 2/2 flip 250/1000/375: crash 2.00 ms",
                        "isolation 1/2 keepalived advert_int 1: crash 2.00 ms",
                        "isolation 2/2 keepalived advert_int 1: crash 4.00 ms");
    }

    @Test
    void aSectionSaysHowOftenWhereAndOfWhichTimings() {
        assertThat(text(measure(new IsolationBenchmark(7), "")))
                .contains("7 runs of each contender, in turns of 5. ")
                .contains("Measured 2026-12-24 on 2 cores.")
                .contains("250/1000/375")
                .contains("advert_int 1")
                .doesNotContain("failed");
    }

    @Test
    void aRunThatFailsIsToldAndTheNextTurnBeginsAfresh() {
        Section section = measure(new IsolationBenchmark(7), "flip 3");

        assertThat(done).contains("flip 2", "flip off", "flip 6").doesNotContain("flip 4");
        assertThat(section.failures()).containsExactly("flip 250/1000/375, run 3: the address is nowhere");
        assertThat(text(section))
                .contains("| crash | flip 250/1000/375 | 4 |")
                .endsWith("- flip 250/1000/375, run 3: the address is nowhere\n");
        assertThat(progress.toString(StandardCharsets.UTF_8))
                .contains("FAILED isolation 3/7 flip 250/1000/375: the address is nowhere\nmore of it");
    }

    @Test
    void noSectionIsWrittenWhereEveryRunFails() {
        Section section = measure(new IsolationBenchmark(1), "flip on", "keepalived 1");

        assertThat(section.isEmpty()).isTrue();
        assertThat(section.failures()).hasSize(2);
    }

    private Section measure(Benchmark part, String... failing) {
        return BenchRunner.measure(
                part,
                Duration.ofSeconds(20),
                List.of(FLIP, KEEPALIVED),
                contenderSpec -> new FakeStand(contenderSpec, List.of(failing)),
                time -> done.add(time.toString()),
                new PrintStream(progress, true, StandardCharsets.UTF_8));
    }

    private static String text(Section section) {
        return section.markdown(LocalDate.of(2026, 12, 24), 2);
    }

    /** Flip takes as many milliseconds as the number of the run, keepalived twice as many. */
    private final class FakeStand implements RunningContender {
        private final ContenderSpec contenderSpec;
        private final List<String> failing;

        FakeStand(ContenderSpec contenderSpec, List<String> failing) {
            this.contenderSpec = contenderSpec;
            this.failing = failing;
            happens("on");
        }

        private void happens(String what) {
            String happening = contenderSpec.program() + " " + what;
            if (failing.contains(happening)) {
                throw new IllegalStateException("the address is nowhere\nmore of it");
            }
            done.add(happening);
        }

        @Override
        public List<Samples> run(int number) {
            happens(Integer.toString(number));
            double millis = contenderSpec.equals(FLIP) ? number : 2 * number;
            return List.of(new Samples("crash", contenderSpec.name(), "ms", List.of(millis)));
        }

        @Override
        public void close() {
            happens("off");
        }
    }
}
