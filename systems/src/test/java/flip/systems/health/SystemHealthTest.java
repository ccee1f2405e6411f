package flip.systems.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.Moment;
import flip.membership.protocol.Witness;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Program;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** From the results of single tries to a fitness. */
class SystemHealthTest {
    private static final HealthCheck MAJOR = check(Fitness.UNFIT);
    private static final HealthCheck MINOR = check(Fitness.AVOIDED);

    private final SystemHealth health = new SystemHealth();

    private static HealthCheck check(Fitness failure) {
        Duration second = Duration.ofSeconds(1);
        return new HealthCheck(HealthCheck.Kind.TCP, ImmutableList.of("x:1"), false, second, second, 2, 3, failure);
    }

    private String fitness() {
        return health.report(new Moment(0)).word();
    }

    /** Fitness after each try: + passes, - fails. */
    private String probe(HealthCheck check, String tries) {
        List<String> words = new ArrayList<>();
        for (int at = 0; at < tries.length(); at++) {
            health.probed(
                    new Moment(0), check.id(), tries.charAt(at) == '+' ? Optional.empty() : Optional.of("no"), false);
            words.add(fitness());
        }
        return String.join(" ", words);
    }

    @ParameterizedTest
    @CsvSource({
        "+---++, fit falling falling unfit rising fit",
        "-+-++, unfit rising unfit unfit fit",
        "+-+-+---, fit falling fit fit fit fit fit unfit"
    })
    void riseAndFallDecideAndDoubtIsNotRepeated(String tries, String words) {
        health.configure(List.of(MAJOR), true);

        assertThat(probe(MAJOR, tries)).isEqualTo(words);
    }

    @ParameterizedTest
    @CsvSource({"true, rising", "false, falling"})
    void aCheckWithoutAResultIsUndecided(boolean isStarting, String word) {
        health.configure(List.of(MAJOR), isStarting);

        assertThat(fitness()).isEqualTo(word);
    }

    @Test
    void theWorstCheckCountsUntilItIsRemoved() {
        health.configure(List.of(MAJOR, MINOR), true);
        probe(MINOR, "-");
        assertThat(probe(MAJOR, "-")).isEqualTo("unfit");

        health.configure(List.of(MINOR), false);

        assertThat(probe(MAJOR, "-")).isEqualTo("avoided");
    }

    @ParameterizedTest
    @CsvSource({"PING, true", "FILE, true", "INTERFACE, true", "PROCESS, false"})
    void aPassingCheckThatOnlySteersDoesNotHideADeadService(HealthCheck.Kind kind, boolean isOutOfService) {
        HealthCheck other = new HealthCheck(
                        kind, MINOR.words(), true, MINOR.interval(), MINOR.timeout(), 1, 1, Fitness.AVOIDED)
                .with(false, 5);
        health.configure(List.of(MINOR, other), true);

        probe(other, "+");
        probe(MINOR, "-");

        assertThat(health.report(new Moment(0)).isOutOfService()).isEqualTo(isOutOfService);
    }

    @Test
    void thePauseGrowsAndIsForgiven() {
        FlapDamping damping = new FlapDamping();

        assertThat(Stream.of(0, 1, 2, 3, 60)
                        .map(it -> damping.recovered(new Moment(0).plus(Duration.ofMinutes(it)))
                                .toSeconds()))
                .containsExactly(0L, 5L, 10L, 20L, 0L);
    }

    @ParameterizedTest
    @CsvSource({"/usr/bin/mysqladmin -pSECRET ping, /usr/bin/mysqladmin", "curl -u user:SECRET localhost, curl"})
    void aReasonNamesTheProgramOfACheckWithoutItsArguments(String line, String program) {
        HealthCheck check = command(line);
        health.configure(List.of(MAJOR, check), true);
        assertThat(reasons()).contains("command " + program + ": not checked yet");

        probe(check, "-");
        assertThat(reasons()).contains("command " + program + ": no");

        probe(check, "++---+");
        assertThat(reasons()).contains("command " + program + ": it passes again, but not yet `rise` times in a row");
    }

    @Test
    void checksWithTheSameProgramAreToldApartByTheirPresentPosition() {
        HealthCheck first = command("curl -u a:SECRET localhost:1");
        HealthCheck second = command("curl -u b:SECRET localhost:2");
        health.configure(List.of(first, second), true);
        probe(first, "+");
        probe(second, "-");
        assertThat(reasons()).containsExactly("command curl (check 2): no");

        health.configure(List.of(second, first), false);
        probe(second, "-");

        assertThat(reasons()).containsExactly("command curl (check 1): no");
    }

    /** The message of an internal error may contain a whole run or system, and goes into the log. */
    @Test
    void noRecordPrintsTheArgumentsOfItsProgram() {
        ImmutableList<String> words = ImmutableList.of("fence", "-pSECRET");

        assertThat(new Program(words)).hasToString("fence");
        assertThat(new Witness.Store(words)).hasToString("store fence");
    }

    private static HealthCheck command(String line) {
        Duration second = Duration.ofSeconds(1);
        ImmutableList<String> words = ImmutableList.copyOf(line.split(" "));
        return new HealthCheck(HealthCheck.Kind.COMMAND, words, false, second, second, 2, 3, Fitness.UNFIT);
    }

    private List<String> reasons() {
        return health.problems().map(HealthCondition::reason).toList();
    }
}
