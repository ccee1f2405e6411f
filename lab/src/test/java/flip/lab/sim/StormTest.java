package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.mutant.Mutant;
import java.io.IOException;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster calms down after each disturbance. `bin/sim --storm` tries thousands. */
@Tag("extras")
class StormTest {
    /** Core that repeats a ping although the member has just answered an earlier one. */
    private static final Mutant UNMOVED_BY_ANSWERS =
            Mutant.of("flip.membership.Probe", "retryAt = Moment.later(retryAt, until);", "");

    /** Core that also repeats pings while their answers may be on the way, through relays at once. */
    private static final Mutant SHORT_TIMEOUTS = UNMOVED_BY_ANSWERS
            .and(
                    "flip.membership.RoundTripTime",
                    "long highest = pingTimeout.toNanos() / 2;",
                    "long highest = pingTimeout.toNanos() / 5;")
            .and(
                    "flip.membership.Prober",
                    "private static final int MAX_RELAYED = 12;",
                    "private static final int MAX_RELAYED = 1 << 30;")
            .and(
                    "flip.membership.Prober",
                    "boolean isRelayed = !now.isBefore(relayedAt);",
                    "boolean isRelayed = true;");

    @ParameterizedTest
    @CsvSource({"10, SLOW, 10", "25, SLOW, 1", "50, SLOW, 1", "10, STILL, 1", "10, LOSSY, 1"})
    void allIsCalmSoonAfterADisturbance(int servers, Storm.Disturbance disturbance, int times) {
        assertThat(mostMessages(servers, disturbance, times)).isLessThan(Storm.CALM);
    }

    @Test
    void impatientServersStaySlow() throws IOException, ClassNotFoundException {
        assertThat(SHORT_TIMEOUTS.run(() -> mostMessages(10, Storm.Disturbance.SLOW, 1)))
                .isGreaterThan(2);
    }

    @Test
    void serversThatIgnoreLateAnswersCalmDownTooLate() throws IOException, ClassNotFoundException {
        assertThat(UNMOVED_BY_ANSWERS.run(() -> mostMessages(10, Storm.Disturbance.SLOW, 10)))
                .isGreaterThan(Storm.CALM);
    }

    private static double mostMessages(int servers, Storm.Disturbance disturbance, int times) {
        Storm storm = new Storm(servers, 1);
        return DoubleStream.generate(() -> storm.disturbed(disturbance))
                .limit(times)
                .max()
                .orElseThrow();
    }
}
