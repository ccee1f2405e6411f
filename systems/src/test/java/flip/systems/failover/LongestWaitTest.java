package flip.systems.failover;

import static flip.systems.Given.at;
import static flip.systems.Given.id;
import static flip.systems.failover.DowntimeMeterTest.PLAN;
import static flip.systems.failover.DowntimeMeterTest.meter;
import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.Given;
import flip.systems.placement.MoveCause;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which wait is blamed for a move that is agreed after ten seconds. All times are in milliseconds. */
class LongestWaitTest {
    private final LocalHistory history = new LocalHistory();
    private final LongestWait wait = new LongestWait(history);

    @ParameterizedTest
    @CsvSource({
        "ORDER,        9900, 10010, 10050, NONE",
        "ORDER,        9900, 13000, 14000, RELEASE",
        "ORDER,        9900, 11000, 14000, ACQUISITION",
        "ORDER,        2000, 10010, 10050, EARLIER_OUTAGE",
        "SERVER_DOWN,  8100, 10000, 10050, DETECTION",
        "DATUM_FAILED, 9900, 10010, 10050, RETRIES"
    })
    void theLongestPhaseIsBlamed(MoveCause cause, long lastHeld, long released, long acquired, Delay expected) {
        DowntimeMeter meter = meter(cause, lastHeld);

        meter.timeline().mark(Stage.RELEASED, at(released), id("a"), true);

        assertThat(end(meter, acquired)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"20000, GUARD", "40000, ACQUISITION"})
    void theGuardIsBlamedWhileItLastsAndIfItTookMostOfTheTime(long acquired, Delay expected) {
        wait.trackGuard(at(10_000), true);
        Delay meanwhile = wait.whileOpen(at(11_000), Optional.empty());
        wait.trackGuard(at(19_000), false);

        assertThat(meanwhile).isEqualTo(Delay.GUARD);
        assertThat(end(meter(MoveCause.SERVER_DOWN, 8100), acquired)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"0, QUORUM", "4000, STALL"})
    void aLostQuorumIsBlamedUnlessAStallExplainsIt(long stall, Delay expected) {
        history.quorumLost(at(5000));
        history.stalled(at(9000), Duration.ofMillis(stall), Given.TIMING);
        history.update(at(10_000), at(11_000), true, true);

        wait.noteRecentStall(at(10_000), Given.TIMING);

        assertThat(end(meter(MoveCause.LEASE_LOST, 5000), 10_050)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"9900, QUORUM", "3000, EARLIER_OUTAGE"})
    void aServerThatIsOutNoticesALostQuorumAndItsReturn(long back, Delay expected) {
        history.update(at(500), at(1500), true, true);
        history.update(at(1000), at(1000), true, false);

        history.update(at(2000), at(1000), false, false);
        history.update(at(back), at(1000), true, false);

        assertThat(end(meter(MoveCause.ORDER, 2000), 10_050)).isEqualTo(expected);
    }

    @Test
    void anAbandonedFailoverLacksASuccessorOnlyUntilItHasOne() {
        wait.note(Delay.NO_SUCCESSOR);

        assertThat(wait.whenAbandoned(false)).isEqualTo(Delay.NO_SUCCESSOR);
        assertThat(wait.whenAbandoned(true)).isEqualTo(Delay.NONE);
    }

    private Delay end(DowntimeMeter meter, long acquired) {
        meter.end(at(acquired), id("b"), PLAN, meter.cause() == MoveCause.SERVER_DOWN);
        return wait.atEnd(
                at(acquired), Optional.of(meter.earliestStart()), meter, Given.ip(PLAN.clusterSpec()), Given.TIMING);
    }
}
