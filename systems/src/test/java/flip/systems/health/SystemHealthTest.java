package flip.systems.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Moment;
import flip.systems.catalog.HealthCheck;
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
}
