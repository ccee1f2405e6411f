package flip.systems.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Lists;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Order;
import flip.systems.diagnosis.Alert.News;
import flip.systems.diagnosis.AlertPolicy.Memory;
import flip.systems.placement.MoveCause;
import flip.systems.reconciler.OldConnections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** This server is a, and its partner is b. */
@Tag("slow")
class AlertPolicyTest {
    private static final ServerId SELF = new ServerId("a");
    private static final ServerId OTHER = new ServerId("b");
    private static final Finding DOWN = Finding.of(ProblemCode.SERVER_DOWN, OTHER);
    private static final Finding UNFIT = Finding.of(ProblemCode.UNFIT, OTHER).in("ip");
    private static final Finding NO_WITNESS = Finding.of(ProblemCode.WITNESS_UNREACHED, SELF);
    private static final Finding UNSERVED =
            Finding.of(ProblemCode.OWNER_UNFIT, OTHER).about(new DatumName("ip", "x"));
    private static final int DAY = 86_400;

    private Moment now = new Moment(0);
    private final List<Move> moves = Lists.newArrayList(move(1, MoveCause.SERVER_DOWN, OTHER, SELF));
    private long clusterId = 0xa1;
    private AlertPolicy policy = new AlertPolicy(SELF, now, Memory.EMPTY, Duration.ZERO, moves);
    private ImmutableSortedSet<ServerId> stopped = ImmutableSortedSet.of();
    private OldConnections oldConnections = OldConnections.NONE;
    private boolean isRelayAway;
    private int tries;

    private Move move(int id, MoveCause cause, ServerId from, ServerId to) {
        return new Move(
                id,
                "ip",
                cause,
                false,
                List.of(from),
                List.of(to),
                now,
                Optional.of(now),
                Optional.of(now),
                Optional.of(Duration.ZERO));
    }

    /** Returns a move away from b that was decided at that moment. */
    private Move jobs(int id, Moment decided, boolean isOver, ServerId... to) {
        return new Move(
                id,
                "jobs",
                MoveCause.SERVER_DOWN,
                false,
                List.of(OTHER),
                List.of(to),
                decided,
                Optional.of(decided),
                Optional.of(now).filter(_ -> isOver),
                Optional.empty());
    }

    /** Returns the alerts that are delivered in so many seconds with these findings. */
    private List<Alert> during(int seconds, Finding... findings) {
        Diagnosis diagnosis = new Diagnosis(SELF, ImmutableList.copyOf(findings), stopped, 0);
        List<Alert> delivered = new ArrayList<>();
        for (int second = 0; second < seconds; second++) {
            policy.check(now, diagnosis, moves, oldConnections, clusterId).ifPresent(alert -> {
                tries++;
                if (isRelayAway) {
                    policy.failed(now);
                } else {
                    policy.delivered(now);
                    delivered.add(alert);
                }
            });
            now = now.plus(Duration.ofSeconds(1));
        }
        return delivered;
    }

    private void restart(Duration age) {
        policy = new AlertPolicy(SELF, now, policy.memory(), age, moves);
    }

    @Test
    void anErrorIsToldOnceWhenItHasLastedAndSoIsItsEnd() {
        assertThat(during(100, Finding.of(ProblemCode.WITNESS_SLOW, SELF))).isEmpty();
        assertThat(during(30, DOWN)).isEmpty();
        assertThat(during(100)).isEmpty();
        assertThat(during(31, DOWN)).extracting(Alert::headline).containsExactly(Optional.of(DOWN));
        assertThat(during(1000, DOWN.because(Finding.Cause.RETURNING))).isEmpty();
        assertThat(during(20)).isEmpty();
        assertThat(during(100, DOWN)).isEmpty();
        assertThat(during(1000)).extracting(Alert::news).containsExactly(News.ALL_CLEAR);
    }

    /** This server takes over from b, and holds the packets of its connections. */
    private void takeOverFromAServerThatMayHaveStalled() {
        moves.add(move(2, MoveCause.SERVER_DOWN, OTHER, SELF));
        oldConnections = new OldConnections(ImmutableSortedSet.of(OTHER), ImmutableSortedSet.of());
    }

    @Test
    void allMovesFromAServerThatMayHaveStalledWaitUntilThatIsKnown() {
        takeOverFromAServerThatMayHaveStalled();
        moves.add(jobs(3, now, true, SELF));
        assertThat(during(3, DOWN)).isEmpty();

        oldConnections = OldConnections.NONE;

        assertThat(during(1)).extracting(Alert::failovers).containsExactly(ImmutableList.of(2L, 3L));
    }

    @Test
    void aMoveWaitsForItsOldConnectionsForFiveSecondsAtMost() {
        takeOverFromAServerThatMayHaveStalled();

        assertThat(during(5, DOWN)).isEmpty();
        assertThat(during(1, DOWN)).extracting(Alert::failovers).containsExactly(ImmutableList.of(2L));
    }

    @Test
    void aMoveThatWaitsForItsOldConnectionsIsToldAfterARestart() {
        takeOverFromAServerThatMayHaveStalled();
        during(1, DOWN);

        oldConnections = OldConnections.NONE;
        restart(Duration.ZERO);

        assertThat(during(1, DOWN)).extracting(Alert::failovers).containsExactly(ImmutableList.of(2L));
    }

    @ParameterizedTest
    @ValueSource(strings = {"error", "move", "retry"})
    void noOtherAlertWaitsForOldConnections(String other) {
        if (other.equals("error")) {
            during(30, NO_WITNESS);
        } else {
            moves.add(move(3, MoveCause.UNHEALTHY, new ServerId("c"), SELF));
        }
        if (other.equals("retry")) {
            isRelayAway = true;
            during(10, NO_WITNESS);
            isRelayAway = false;
        }

        takeOverFromAServerThatMayHaveStalled();

        assertThat(during(1, NO_WITNESS, DOWN))
                .singleElement()
                .satisfies(it -> assertThat(it.failovers()).contains(2L));
    }

    @Test
    void aMoveWaitsForTheRestOfItsIncidentAndForAStatusThatShowsItsEnd() {
        Moment decided = now;
        moves.addAll(List.of(move(2, MoveCause.SERVER_DOWN, OTHER, SELF), jobs(3, decided, false, SELF)));
        assertThat(during(12, DOWN)).isEmpty();

        moves.set(2, jobs(3, decided, true, SELF));

        assertThat(during(2, DOWN, Finding.of(ProblemCode.OUTAGE, SELF).in("jobs")))
                .isEmpty();
        assertThat(during(100, DOWN)).extracting(Alert::failovers).containsExactly(ImmutableList.of(2L, 3L));
    }

    @Test
    void aMoveWaitsForTheRestOfItsIncidentForThirtySecondsAtMost() {
        moves.addAll(List.of(move(2, MoveCause.SERVER_DOWN, OTHER, SELF), jobs(3, now, false, SELF)));

        assertThat(during(30)).isEmpty();
        assertThat(during(1)).extracting(Alert::failovers).containsExactly(ImmutableList.of(2L));
    }

    @Test
    void aMoveWaitsNeitherForAnEarlierIncidentNorForDataThatNoServerCanTake() {
        moves.add(jobs(2, now, false, SELF));
        during(60);

        moves.addAll(List.of(move(3, MoveCause.SERVER_DOWN, OTHER, SELF), jobs(4, now, false)));

        assertThat(during(1, DOWN)).extracting(Alert::failovers).containsExactly(ImmutableList.of(3L));
    }

    @ParameterizedTest
    @CsvSource({
        "NO_CLUSTER, 10, WARNING",
        "NODE_STALLED, 10, WARNING",
        "NO_CLUSTER, 31, CRITICAL",
        "NODE_STALLED, 31, CRITICAL"
    })
    void anAlertWaitsForAViewAndAFreshStatusForThirtySecondsAtMost(ProblemCode code, int seconds, Alert.Level level) {
        takeOverFromAServerThatMayHaveStalled();
        during(1, DOWN);
        oldConnections = OldConnections.NONE;

        List<Alert> alerts = during(seconds, Finding.of(code));
        alerts.addAll(during(1, DOWN));

        assertThat(alerts).extracting(Alert::level).containsExactly(level);
    }

    @Test
    void theKeyStaysUpToTheAllClearThroughARestartAndARecovery() {
        List<Alert> alerts = during(100, DOWN);
        restart(Duration.ZERO);
        clusterId = 0;
        alerts.addAll(during(100, Finding.of(ProblemCode.NO_CLUSTER)));
        clusterId = 0xb2;
        alerts.addAll(during(100));

        assertThat(alerts)
                .extracting(Alert::level)
                .containsExactly(Alert.Level.WARNING, Alert.Level.CRITICAL, Alert.Level.OK);
        assertThat(alerts).extracting(Alert::key).containsOnly("flip-00000000000000a1");
        assertThat(during(100, DOWN)).extracting(Alert::key).containsExactly("flip-00000000000000b2");
    }

    /** The other servers do not know of such an error, so their next all-clear would close its page. */
    @Test
    void anErrorThatOnlyThisServerSeesGetsAKeyOfItsOwn() {
        Finding conflict = Finding.of(ProblemCode.ADDRESS_CONFLICT, SELF);

        List<Alert> alerts = during(100, conflict);
        alerts.addAll(during(100, conflict, DOWN));
        alerts.addAll(during(100));

        assertThat(alerts).hasSize(3).extracting(Alert::key).containsOnly("flip-00000000000000a1-a");
        assertThat(during(100, DOWN)).extracting(Alert::key).containsExactly("flip-00000000000000a1");
    }

    /** A page that stayed open would swallow the next incident, which has the same key. */
    @Test
    void theAlertOfAMoveGetsItsAllClearAfterARestart() {
        moves.add(move(2, MoveCause.SERVER_DOWN, OTHER, SELF));
        assertThat(during(10, DOWN)).extracting(Alert::level).containsExactly(Alert.Level.WARNING);

        restart(Duration.ZERO);

        assertThat(during(100)).extracting(Alert::level).containsExactly(Alert.Level.OK);
        restart(Duration.ZERO);
        assertThat(during(100)).isEmpty();
    }

    @Test
    void aMoveThatGetsNoAllClearIsOnlyInformation() {
        moves.add(move(2, MoveCause.LEADER_CHANGED, OTHER, SELF));

        assertThat(during(200)).extracting(Alert::level).containsExactly(Alert.Level.INFO);
    }

    @Test
    void aSecondFaultGetsASecondAlertWithItsOwnSubject() {
        assertThat(during(100, UNFIT)).hasSize(1);
        assertThat(during(100, NO_WITNESS, UNFIT)).extracting(Alert::headline).containsExactly(Optional.of(NO_WITNESS));
        assertThat(during(100, NO_WITNESS, UNFIT, DOWN))
                .extracting(Alert::headline)
                .containsExactly(Optional.of(DOWN));
        assertThat(during(100, DOWN)).extracting(Alert::errors).containsExactly(ImmutableSortedSet.of(DOWN.id()));
    }

    @Test
    void theErrorsOfOneFaultMakeOneAlertThatBeginsWithTheOutage() {
        assertThat(during(5, UNFIT)).isEmpty();
        assertThat(during(100, UNFIT, UNSERVED)).extracting(Alert::headline).containsExactly(Optional.of(UNSERVED));
        assertThat(during(5, UNFIT)).isEmpty();
        assertThat(during(100)).extracting(Alert::news).containsExactly(News.ALL_CLEAR);
    }

    @Test
    void anOutageThatBeginsJustAfterItsCauseIsToldTogetherWithIt() {
        during(2, UNFIT);

        assertThat(during(100, UNFIT, UNSERVED))
                .extracting(Alert::errors)
                .containsExactly(ImmutableSortedSet.of(UNFIT.id(), UNSERVED.id().forAlerts()));
    }

    @Test
    void anOutageThatSpreadsToAnotherAddressOfItsSystemIsToldAgain() {
        Finding second = UNSERVED.about(new DatumName("ip", "y"));
        assertThat(during(100, UNSERVED)).hasSize(1);
        assertThat(during(20, UNSERVED, second)).isEmpty();
        assertThat(during(20, UNSERVED)).isEmpty();

        moves.add(move(2, MoveCause.DATUM_FAILED, OTHER, SELF));
        assertThat(during(1000, UNSERVED, second))
                .extracting(Alert::headline)
                .containsExactly(Optional.empty(), Optional.of(second));

        assertThat(during(20, UNSERVED)).isEmpty();
        assertThat(during(100, UNSERVED, second)).isEmpty();
        restart(Duration.ZERO);
        assertThat(during(5)).isEmpty();
        assertThat(during(100, UNSERVED, second)).isEmpty();
    }

    @Test
    void errorsThatAlternateAreToldOnce() {
        List<Alert> alerts = new ArrayList<>();
        for (int round = 0; round < 10; round++) {
            List.of(DOWN, Finding.of(ProblemCode.NO_LEASE, SELF), NO_WITNESS)
                    .forEach(it -> alerts.addAll(during(20, it)));
        }
        assertThat(alerts).hasSize(1);
        assertThat(during(100, DOWN)).extracting(Alert::headline).containsExactly(Optional.of(DOWN));
        assertThat(during(100)).extracting(Alert::news).containsExactly(News.ALL_CLEAR);
    }

    @Test
    void criticalErrorsThatAlternateAreToldBesideALastingMinorOne() {
        assertThat(during(100, NO_WITNESS)).hasSize(1);
        assertThat(during(20, NO_WITNESS, UNSERVED)).isEmpty();
        assertThat(during(20, NO_WITNESS, UNSERVED.on(SELF))).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"20, 5", "25, 5", "20, 40", "10, 100"})
    void aServiceThatKeepsDyingIsToldOnceAsAnOutage(int deadSeconds, int runSeconds) {
        List<Alert> alerts = new ArrayList<>();
        for (int round = 0; round < 20; round++) {
            alerts.addAll(during(3, UNFIT));
            alerts.addAll(during(deadSeconds - 3, UNFIT, UNSERVED.on(round % 2 == 0 ? OTHER : SELF)));
            alerts.addAll(during(2, UNFIT));
            alerts.addAll(during(runSeconds - 2));
        }

        assertThat(alerts)
                .extracting(it -> it.headline().orElseThrow().code())
                .containsExactly(ProblemCode.OWNER_UNFIT);
        assertThat(during(125)).extracting(Alert::news).containsExactly(News.ALL_CLEAR);
    }

    /** When the first failure ends, nobody can know yet that it will return. */
    @Test
    void aServiceThatDiesAgainSoonAfterItsAllClearGetsNoSecondOneUntilItStaysWell() {
        List<Alert> alerts = new ArrayList<>();
        for (int round = 0; round < 10; round++) {
            alerts.addAll(during(45, UNFIT, UNSERVED));
            alerts.addAll(during(60));
        }

        assertThat(alerts).extracting(Alert::news).containsExactly(News.CHANGED, News.ALL_CLEAR, News.CHANGED);
        assertThat(during(65)).extracting(Alert::news).containsExactly(News.ALL_CLEAR);
    }

    @Test
    void aShortFailureSoonAfterAnAllClearIsNotTold() {
        during(100, UNFIT);
        assertThat(during(40)).extracting(Alert::news).containsExactly(News.ALL_CLEAR);

        assertThat(during(10, UNFIT)).isEmpty();
        assertThat(during(200)).isEmpty();
    }

    @Test
    void aPauseIsNoRepairOfAnAddressThatDoesNotAnswer() {
        Finding silent = Finding.of(ProblemCode.NO_ANSWER, OTHER).about(new DatumName("ip", "x"));
        Finding paused = Finding.of(ProblemCode.PAUSED)
                .with(new Finding.Detail.Ordered(Order.pause(new Order.Metadata("ann", 0, 1_800_000, ""))));
        assertThat(during(100, silent)).hasSize(1);

        assertThat(during(1800, paused)).isEmpty();

        assertThat(during(100)).extracting(Alert::news).containsExactly(News.ALL_CLEAR);
    }

    @Test
    void theShortErrorsOfARollingDrainDoNotAddUp() {
        Finding moving = Finding.of(ProblemCode.OUTAGE, OTHER).about(new DatumName("ip", "x"));
        for (int group = 0; group < 50; group++) {
            assertThat(during(5, moving)).isEmpty();
            assertThat(during(2)).isEmpty();
        }
    }

    @Test
    void onlyTheFirstMoveAwayFromAFlappingServiceIsTold() {
        List<Alert> alerts = new ArrayList<>();
        for (int id = 2; id < 8; id++) {
            moves.add(move(id, MoveCause.UNHEALTHY, OTHER, SELF));
            alerts.addAll(during(20, UNFIT));
            alerts.addAll(during(5));
        }

        assertThat(alerts).extracting(Alert::failovers).containsExactly(ImmutableList.of(2L));
    }

    @Test
    void theFirstMoveIsToldAlthoughTheServiceWasAlreadyKnownToFlap() {
        assertThat(during(100, UNFIT)).hasSize(1);
        during(5);
        assertThat(during(20, UNFIT)).isEmpty();

        moves.add(move(2, MoveCause.UNHEALTHY, OTHER, SELF));

        assertThat(during(1, UNFIT)).extracting(Alert::failovers).containsExactly(ImmutableList.of(2L));
    }

    @Test
    void aMoveAwayFromAServerThatHasLongHadAPenaltyIsTold() {
        assertThat(during(1000, UNFIT)).hasSize(1);

        moves.add(move(2, MoveCause.UNHEALTHY, OTHER, SELF));

        assertThat(during(1, UNFIT)).hasSize(1);
    }

    @Test
    void theAlertOfAMoveCountsForTheErrorsThatItNamesUntilTheReminder() {
        during(2 * DAY);
        moves.add(move(2, MoveCause.SERVER_DOWN, OTHER, SELF));
        assertThat(during(2, DOWN, Finding.of(ProblemCode.NO_LEASE, SELF))).hasSize(1);
        assertThat(during(100, DOWN)).isEmpty();
        restart(Duration.ofSeconds(100));

        assertThat(during(DAY - 200, DOWN)).isEmpty();
        assertThat(during(200, DOWN)).extracting(Alert::news).containsExactly(News.REMINDER);
    }

    @Test
    void theAlertOfAMoveHidesNeitherAnOutageNorAServerThatDoesNotReturnFromItsReboot() {
        moves.add(move(2, MoveCause.SERVER_DOWN, OTHER, SELF));
        assertThat(during(100, UNFIT, UNSERVED))
                .extracting(Alert::headline)
                .containsExactly(Optional.empty(), Optional.of(UNSERVED));
        during(100);

        stopped = ImmutableSortedSet.of(OTHER);
        moves.add(move(3, MoveCause.DATUM_FAILED, OTHER, SELF));
        assertThat(during(700, DOWN)).extracting(Alert::news).containsExactly(News.NONE, News.CHANGED);
    }

    @Test
    void aDrainIsNoRepairAndHidesNoOtherError() {
        Finding drained = UNFIT.because(Finding.Cause.DRAINED);
        assertThat(during(100, UNFIT)).hasSize(1);
        assertThat(during(100, drained)).isEmpty();
        assertThat(during(100)).extracting(Alert::news).containsExactly(News.ALL_CLEAR);

        assertThat(during(100, drained, NO_WITNESS)).hasSize(1);
        assertThat(during(100, drained)).extracting(Alert::news).containsExactly(News.ALL_CLEAR);
        assertThat(during(100, drained, NO_WITNESS)).hasSize(1);
    }

    @Test
    void anOutageThatAnEarlierVersionHasToldWithItsOwnerIsNotRepeated() {
        Memory memory = new Memory(ImmutableSortedSet.of(UNFIT.id(), UNSERVED.id()), ImmutableList.of(), "");
        policy = new AlertPolicy(SELF, now, memory, Duration.ZERO, moves);

        assertThat(during(100, UNFIT, UNSERVED)).isEmpty();
        assertThat(during(100)).extracting(Alert::news).containsExactly(News.ALL_CLEAR);
    }

    @Test
    void aLastingErrorIsRepeatedEachDayAlsoAcrossARestart() {
        assertThat(during(100, DOWN)).hasSize(1);
        assertThat(during(DAY, DOWN)).extracting(Alert::news).containsExactly(News.REMINDER);
        restart(Duration.ofSeconds(DAY - 100));
        assertThat(during(100, DOWN)).isEmpty();
        assertThat(during(100, DOWN)).extracting(Alert::news).containsExactly(News.REMINDER);
    }

    @Test
    void aShortFailureThatWasToldWithItsMoveGetsAnAllClear() {
        moves.add(move(2, MoveCause.SERVER_DOWN, OTHER, SELF));
        assertThat(during(15, DOWN)).hasSize(1);

        assertThat(during(200)).extracting(Alert::news).containsExactly(News.ALL_CLEAR);
    }

    @Test
    void aRestartLosesNeitherTheAllClearNorAMove() {
        assertThat(during(100, DOWN)).hasSize(1);
        isRelayAway = true;
        moves.add(move(2, MoveCause.UNHEALTHY, OTHER, SELF));
        during(1, DOWN);
        isRelayAway = false;
        restart(Duration.ZERO);

        assertThat(during(1)).extracting(Alert::failovers).containsExactly(ImmutableList.of(2L));
        assertThat(during(100)).extracting(Alert::news).containsExactly(News.ALL_CLEAR);
    }

    @Test
    void anAlertIsTriedAgainUntilItIsDeliveredAndThenTellsThePresentState() {
        isRelayAway = true;
        moves.add(move(2, MoveCause.SERVER_DOWN, OTHER, SELF));
        during(3600, DOWN);
        assertThat(tries)
                .as("five pauses that grow, and then one in five minutes")
                .isEqualTo(16);

        during(40, DOWN, NO_WITNESS);
        isRelayAway = false;
        assertThat(during(300, DOWN, NO_WITNESS)).singleElement().satisfies(it -> {
            assertThat(it.errors()).containsExactlyInAnyOrder(DOWN.id(), NO_WITNESS.id());
            assertThat(it.failovers()).containsExactly(2L);
        });
    }

    @Test
    void aFaultThatHasEndedBeforeTheRelayIsBackStillGetsAnAlert() {
        isRelayAway = true;
        during(100, DOWN);
        during(100);
        isRelayAway = false;

        assertThat(during(1000)).extracting(Alert::news).containsExactly(News.ALL_CLEAR);
    }

    @Test
    void aCleanStopIsToldAfterTenMinutesUnlessItIsCritical() {
        stopped = ImmutableSortedSet.of(OTHER);
        assertThat(during(300, DOWN, UNFIT)).isEmpty();
        stopped = ImmutableSortedSet.of();
        assertThat(during(10, UNFIT)).as("its service starts").isEmpty();
        assertThat(during(100)).isEmpty();
        stopped = ImmutableSortedSet.of(OTHER);
        assertThat(during(600, DOWN)).isEmpty();
        assertThat(during(1, DOWN)).hasSize(1);
        assertThat(during(31, DOWN, Finding.of(ProblemCode.NO_QUORUM, OTHER))).hasSize(1);
    }

    @Test
    void aRebootHidesNoOtherErrorAndIsNoAllClear() {
        assertThat(during(100, UNFIT)).hasSize(1);
        stopped = ImmutableSortedSet.of(OTHER);
        assertThat(during(100, DOWN)).isEmpty();
        assertThat(during(31, DOWN, NO_WITNESS)).extracting(Alert::headline).containsExactly(Optional.of(NO_WITNESS));
    }

    @ParameterizedTest
    @CsvSource({
        "SERVER_DOWN, true",
        "AGENT_FAILED, true",
        "UNHEALTHY, true",
        "DATUM_FAILED, true",
        "LEADER_CHANGED, true",
        "SERVER_LEFT, false",
        "ORDER, false",
        "FAILBACK, false",
        "REBALANCE, false"
    })
    void onlyTheNewOwnerTellsOfAMoveAndOnlyOfAnUnplannedOne(MoveCause cause, boolean isTold) {
        moves.addAll(List.of(move(2, cause, SELF, OTHER), move(3, cause, SELF, SELF)));
        assertThat(during(10)).isEmpty();

        moves.add(move(4, cause, OTHER, SELF));
        assertThat(during(10)).hasSize(isTold ? 1 : 0);
    }

    @Test
    void whatTheRateLimitHoldsBackIsToldLater() {
        List<Alert> alerts = new ArrayList<>();
        for (int id = 2; id < 22; id++) {
            moves.add(move(id, MoveCause.UNHEALTHY, OTHER, SELF));
            alerts.addAll(during(1));
        }
        assertThat(alerts).hasSize(AlertPolicy.BURST);
        assertThat(during(360))
                .singleElement()
                .satisfies(it -> assertThat(it.failovers()).hasSize(10));
    }
}
