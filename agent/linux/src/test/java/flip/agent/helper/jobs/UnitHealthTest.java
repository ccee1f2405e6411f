package flip.agent.helper.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.unit.UnitProperties;
import flip.membership.protocol.Moment;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UnitHealthTest {
    private static final UnitSpec SPEC = new UnitSpec("app.service", Duration.ZERO, 2, Duration.ofSeconds(10));

    private final UnitHealth health = new UnitHealth();

    @BeforeEach
    void start() {
        health.started();
        assertThat(restarted(0, 0)).isEmpty();
    }

    private Optional<String> observe(int second, String properties) {
        Moment now = new Moment(Duration.ofSeconds(second).toNanos());
        return health.observe(SPEC, UnitProperties.parse(properties.replace(' ', '\n')), false, now);
    }

    private boolean isPollDue(int second, String processes) {
        return health.isPollDue(processes, new Moment(Duration.ofSeconds(second).toNanos()));
    }

    private Optional<String> restarted(int second, int times) {
        return observe(second, "ActiveState=active NRestarts=" + times);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            ActiveState=reloading,                         false
            ActiveState=deactivating Job=7 Restart=no,     false
            ActiveState=inactive Job=7,                    false
            ActiveState=deactivating Restart=always,       false
            ActiveState=deactivating Restart=no,           true
            ActiveState=inactive,                          true
            ActiveState=failed,                            true
            """)
    void aUnitHasFailedOnceNothingIsGoingToStartIt(String properties, boolean hasFailed) {
        assertThat(observe(1, properties).isPresent()).isEqualTo(hasFailed);
    }

    @Test
    void aFailureSaysWhereToLookAndHowToKeepTheUnitStopped() {
        assertThat(observe(1, "ActiveState=failed").orElseThrow())
                .contains("`journalctl -u app.service`")
                .doesNotContain("flip disable");
        assertThat(observe(2, "ActiveState=inactive").orElseThrow()).contains("`flip disable`");
        assertThat(restarted(3, 3).orElseThrow()).contains("keeps failing", "`journalctl -u app.service`");
    }

    @Test
    void systemdIsAskedSeldomWhileAnActiveUnitKeepsItsProcesses() {
        assertThat(isPollDue(1, "40")).isTrue();
        assertThat(observe(1, "ActiveState=active")).isEmpty();

        assertThat(isPollDue(2, "40")).isFalse();
        assertThat(isPollDue(4, "40")).isTrue();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            ActiveState=active,       40, 41
            ActiveState=active,       '', ''
            ActiveState=active Job=7, 40, 40
            ActiveState=activating,   40, 40
            """)
    void systemdIsAskedAtOnceIfTheUnitMayHaveChanged(String properties, String before, String after) {
        assertThat(isPollDue(1, before)).isTrue();
        assertThat(observe(1, properties)).isEmpty();

        assertThat(isPollDue(2, after)).isTrue();
    }

    @Test
    void afterItsRetriesEachCrashIsAFailureUntilTheUnitHasRunForAWhile() {
        assertThat(restarted(20, 2)).isEmpty();
        assertThat(restarted(40, 3)).isPresent();

        health.started();
        assertThat(restarted(41, 0)).isEmpty();
        assertThat(restarted(60, 1)).isPresent();

        assertThat(restarted(200, 2)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ActiveState=activating SubState=auto-restart", "ActiveState=inactive Job=7"})
    void aRestartMayWaitForTheTimeout(String waiting) {
        assertThat(observe(1, waiting)).isEmpty();
        assertThat(observe(11, waiting)).isEmpty();
        assertThat(observe(12, waiting)).isPresent();
    }
}
