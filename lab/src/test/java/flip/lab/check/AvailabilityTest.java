package flip.lab.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The timekeeping of I21, for one group with a bound of three seconds. */
class AvailabilityTest {
    private final List<String> log = new ArrayList<>();
    private final Availability checker = new Availability(Duration.ZERO, log::add);
    private Duration now = Duration.ZERO;
    private Duration disturbedUntil = Duration.ZERO;
    private Optional<KnownOutage> excuse = Optional.empty();
    private boolean couldBeServed = true;

    private void observe(int seconds, boolean isServed) {
        for (int left = seconds; left > 0; left--) {
            now = now.plusSeconds(1);
            checker.observe(
                    now,
                    true,
                    Map.of(
                            "ip/x",
                            new Availability.Observation(
                                    isServed, couldBeServed, disturbedUntil, Duration.ofSeconds(3), excuse)));
        }
    }

    private void assertBoundEndsAfter(int seconds) {
        observe(seconds, false);
        assertThatThrownBy(() -> observe(1, false))
                .isInstanceOf(Violation.class)
                .hasMessageStartingWith("I21: ip/x");
    }

    @Test
    void anOutageMayLastForTheBound() {
        observe(10, true);

        assertBoundEndsAfter(3);
    }

    @Test
    void theBoundBeginsWhenAnInjectedDelayEnds() {
        observe(10, true);
        disturbedUntil = now.plusSeconds(5);

        assertBoundEndsAfter(8);
    }

    @Test
    void nothingIsOwedWhileNoServerCouldServe() {
        couldBeServed = false;
        observe(60, false);
        couldBeServed = true;

        assertThat(checker.summary().longestOutage()).isZero();
        assertBoundEndsAfter(3);
    }

    @Test
    void anExcuseCountsOnceForAnOutageAndEndsWithItsSituation() {
        observe(1, true);
        excuse = Optional.of(KnownOutage.NO_QUORUM);
        observe(60, false);
        excuse = Optional.empty();

        assertThat(checker.summary().longestOutage()).hasSeconds(60);
        assertBoundEndsAfter(3);
        assertThat(checker.summary().excused()).containsExactly(KnownOutage.NO_QUORUM);
        assertThat(log).hasSize(1);
    }

    @Test
    void anOutageWithinTheBoundUsesNoExcuse() {
        excuse = Optional.of(KnownOutage.NO_QUORUM);
        observe(10, true);
        observe(3, false);

        assertThat(checker.summary().excused()).isEmpty();
        assertThat(checker.summary().judged()).isZero();
    }

    @Test
    void timeBetweenFaultsIsJudgedOnlyIfItOutlastsTheBound() {
        for (int seconds : List.of(3, 3, 3, 9)) {
            disturbedUntil = now;
            observe(seconds, true);
        }

        assertThat(checker.summary().judgedShare()).isEqualTo(0.5);
    }

    @Test
    void theTableForUsersHasExactlyThePrices() throws IOException {
        List<String> rows = Files.readAllLines(
                        Path.of(System.getProperty("flip.repository", ".."), "docs/background/how-flip-works.md"))
                .stream()
                .dropWhile(it -> !it.equals("## Where keepalived serves, and flip does not"))
                .dropWhile(it -> !it.startsWith("| ---"))
                .skip(1)
                .takeWhile(it -> it.startsWith("|"))
                .toList();

        assertThat(rows)
                .zipSatisfy(
                        Stream.of(KnownOutage.values())
                                .filter(it -> it.kind() == KnownOutage.Kind.PRICE)
                                .toList(),
                        (row, price) ->
                                assertThat(row).startsWith("| " + price.situation() + " | " + price.reason() + " |"));
    }
}
