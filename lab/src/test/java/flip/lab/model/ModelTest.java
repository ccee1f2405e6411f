package flip.lab.model;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Visits every state of small instances of the model, with all rules and without each single one. */
@Tag("long")
class ModelTest {
    private static final Path MODEL = Repository.root().resolve("docs/internals/model");

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"Rounds", "Generations", "Leases", "Lives", "Fewer", "More", "Rivals"})
    void withAllRulesNoInvariantBreaks(String instance) throws Exception {
        Tlc.Verdict verdict = check("Agreement", instance, "");

        assertThat(verdict.violated()).as(verdict.output()).isEmpty();
        assertThat(verdict.isComplete()).as(verdict.output()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "R3, Rounds, OneViewPerEpoch",
        "R4, Generations, OneViewPerEpoch",
        "R5, Leases, LeaseIsOver",
        "R6, Lives, LeaseIsOver",
        "R7, Rounds, NoRevival",
        "R8, Leases, LeaseIsOver",
        "R12, Fewer, LeaseIsOver",
        "old quorum, Rivals, OneViewPerEpoch",
        "guard, Leases, LeaseIsOver",
        "quorum, Rounds, OneViewPerEpoch",
        "persist, Rounds, OneViewPerEpoch",
    })
    void withoutOneOfThemAnInvariantBreaks(String rule, String instance, String invariant) throws Exception {
        Tlc.Verdict verdict = check("Agreement", instance, rule);

        assertThat(verdict.violated()).as(verdict.output()).contains(invariant);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Forming", "Lost"})
    void oneClusterForms(String instance) throws Exception {
        Tlc.Verdict verdict = check("Formation", instance, "");

        assertThat(verdict.violated()).as(verdict.output()).isEmpty();
        assertThat(verdict.isComplete()).as(verdict.output()).isTrue();
    }

    /** The control of "all voters must be there": with a quorum of the file, two clusters form. */
    @Test
    void twoFormWhereAQuorumOfTheFileIsEnough() throws Exception {
        Tlc.Verdict verdict = check("Formation", "Lost", "all");

        assertThat(verdict.violated()).as(verdict.output()).contains("OneCluster");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Renewals", "Yields", "Restarts", "Handoffs"})
    void aPairWithAWitnessBreaksNoInvariant(String instance) throws Exception {
        Tlc.Verdict verdict = check("Witness", instance, "");

        assertThat(verdict.violated()).as(verdict.output()).isEmpty();
        assertThat(verdict.isComplete()).as(verdict.output()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "W3, Renewals, OneViewPerEpoch",
        "R12, Renewals, LeaseIsOver",
        "W4, Yields, OneWinner",
        "winner keeps, Yields, OneWinner",
        "durable yield, Yields, OneWinner",
        "durable win, Yields, LeaseIsOver",
        "write once, Yields, OneWinner",
        "R6, Yields, LeaseIsOver",
        "W9, Handoffs, LeaseIsOver",
        "R6 after a record, Handoffs, LeaseIsOver",
    })
    void withoutOneRuleAPairBreaksAnInvariant(String rule, String instance, String invariant) throws Exception {
        Tlc.Verdict verdict = check("Witness", instance, rule);

        assertThat(verdict.violated()).as(verdict.output()).contains(invariant);
    }

    private Tlc.Verdict check(String module, String instance, String without) throws Exception {
        String all = Files.readString(MODEL.resolve(instance + ".cfg"));
        assertThat(all).contains("Without = {}");
        String off = without.isEmpty() ? "{}" : "{\"" + without + "\"}";
        Tlc.Verdict verdict =
                Tlc.check(MODEL.resolve(module + ".tla"), all.replace("Without = {}", "Without = " + off), folder);
        System.out.println(module + ", " + instance + ", without " + off + ": " + verdict.states());
        return verdict;
    }
}
