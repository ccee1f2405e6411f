package flip.lab.faults.twin;

import static flip.lab.faults.twin.ThirdVote.STORE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TwinTest {
    private final StringWriter text = new StringWriter();
    private final PrintWriter out = new PrintWriter(text);
    private final Report report = new Report(out);

    @Test
    void aStepIsTheSameAloneAsInItsRun() {
        Twin.run(out, out, "--twin", "--list", "--seed", "7", "--steps", "9");
        Twin.run(out, out, "--twin", "--list", "--seed", "7", "--from", "9", "--steps", "1");

        List<String> lines = text.toString().lines().toList();
        assertThat(lines).hasSize(12);
        assertThat(lines.get(11)).startsWith("step 9, ").isEqualTo(lines.get(9));
    }

    @Test
    void aHundredStepsHaveEachFileAndEachFault() {
        List<Step> steps = IntStream.rangeClosed(1, 100)
                .mapToObj(it -> Step.random(1, it, STORE))
                .toList();

        assertThat(steps.stream().map(Step::layout)).contains(Layout.values());
        assertThat(steps.stream().flatMap(it -> it.faults().stream()).map(Fault::kind))
                .contains(Fault.Kind.values());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --steps=0         | --steps needs a number from 1 to 100000, not 0
            --from=-1         | --from needs a number from 1
            --third-vote=coin | gateway
            --quick           | Unknown option
            """)
    void aWrongOptionIsRefused(String option, String message) {
        assertThat(Twin.run(out, out, "--twin", option)).isEqualTo(2);
        assertThat(text.toString().lines().findFirst().orElseThrow()).contains(message);
    }

    @Test
    void aKnownFindingIsCountedAndPasses() {
        report.add(
                Steps.outcome(STORE, "SILENT_SWITCH lb1 0 3", "none=0-2", "none=0-2.5 lost=2 FAULT.lb1=2"),
                "again",
                Path.of("logs"));

        assertThat(report.finish()).isTrue();
        assertThat(text.toString())
                .contains(
                        "no answer  2.5 s, two owners  0.0 s, lost connections 1, scripts 1: lb1 web1 FAULT",
                        "repeat: again",
                        "steps with the price NO_QUORUM: 1.");
    }

    @Test
    void aKnownOutageFailsTheRunIfNoAgentSaysCritical() {
        report.add(Steps.outcome(STORE, "FIRST_RETURNS lb1 0 0", "", "none=0-30"), "again", Path.of("logs"));

        assertThat(report.finish()).isFalse();
        assertThat(text.toString()).contains("no agent said critical: NOT KNOWN", "steps failed: 1");
    }

    @Test
    void aBrokenStepFailsTheRun() {
        report.addBroken(new IllegalStateException("no hosts"), "again", Path.of("logs"));

        assertThat(report.finish()).isFalse();
        assertThat(text.toString()).contains("no hosts", "repeat: again");
    }
}
