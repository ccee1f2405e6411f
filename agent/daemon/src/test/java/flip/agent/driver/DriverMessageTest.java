package flip.agent.driver;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lines of a driver are understood, whatever characters a reason has. */
class DriverMessageTest {
    @ParameterizedTest
    @ValueSource(strings = {"a\rb", "a\u0085b", "a\u2028b", "a\u2029b", "a\0b", "  ", ""})
    void aReasonMayHoldAnyCharacter(String reason) {
        assertThat(DriverMessage.of("7 failed " + reason))
                .isEqualTo(new DriverMessage.Answer(7, DriverMessage.Verdict.FAILED, reason));
        assertThat(DriverMessage.of("7 unleased " + reason))
                .isEqualTo(new DriverMessage.Answer(7, DriverMessage.Verdict.UNLEASED, reason));
        assertThat(DriverMessage.of("unreleased my%20ip 1 " + reason))
                .isEqualTo(new DriverMessage.Unreleased("my ip", "1", reason));
        assertThat(DriverMessage.of("hello 1 " + reason)).isEqualTo(new DriverMessage.Hello(1, reason));
    }

    @Test
    void aCarriageReturnAtTheEndIsNoPartOfALine() {
        assertThat(DriverMessage.of("7 ok\r")).isEqualTo(new DriverMessage.Answer(7, DriverMessage.Verdict.OK, ""));
        assertThat(DriverMessage.of("waiting 12\r")).isEqualTo(new DriverMessage.Waiting(12));
        assertThat(DriverMessage.of("lost ip 1\r")).isEqualTo(new DriverMessage.Lost("ip", "1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\r", "ok", "7 fine", "1234567890123456789 ok", "lost ip"})
    void aLineOutsideTheProtocolIsStrange(String line) {
        assertThat(DriverMessage.of(line)).isInstanceOf(DriverMessage.Unknown.class);
    }

    @Test
    void loggedTextIsShortAndPrintable() {
        assertThat(DriverMessage.shown("a\nb" + "x".repeat(1 << 20)))
                .hasSize(500)
                .startsWith("a\uFFFDbx");
    }
}
