package flip.agent.alert;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import flip.agent.api.ApiJson;
import flip.agent.api.Assessment;
import flip.agent.api.Failover;
import flip.agent.api.Problem;
import flip.agent.api.StatusReport;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.diagnosis.Alert;
import flip.systems.diagnosis.Alert.News;
import flip.systems.diagnosis.AlertPolicy;
import flip.systems.diagnosis.Diagnosis;
import flip.systems.diagnosis.Finding;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.reconciler.OldConnections;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The subject of an alert, and the lines with which a mail begins. */
class AlertTextsTest {
    private static final Finding DOWN = down("web1");
    private static final Finding UNSERVED = unservedOn("web1");
    private static final DatumName JOB = new DatumName("billing", "run");
    private static final Finding JOB_MISSING =
            Finding.of(ProblemCode.OUTAGE, new ServerId("web2")).about(JOB).because(Finding.Cause.ACQUIRE);
    private static final Finding NO_QUORUM = Finding.of(ProblemCode.NO_QUORUM);
    private static final StatusReport REPORT = ApiJson.read("""
            {server: web2, outages: [], witness: {kind: gateway, risk: "A split brain is possible"},
             warnings: [{code: config_warning, fields: {}}, {code: witness_decided, fields: {}}]}
            """, StatusReport.class);

    private Instant now = Instant.parse("2027-01-05T03:00:00Z");
    private ErrorHistory history = new ErrorHistory(now);
    private final List<Failover> journal = new ArrayList<>();
    private Assessment state = stateWith();

    @Test
    void aFailoverHasItsOwnTimeAndDowntime() {
        pass(60);
        failOver(1600);
        pass(2, DOWN);

        assertThat(summary(alert(News.NONE, 1L))).isEqualTo("""
                What happened: ip/10.0.0.50 moved from web1 to web2, because web1 is down.
                When: 2027-01-05 04:01:00 CET
                Downtime: up to 1.6 s
                Action needed: soon. Everything is served, but another failure may cause an outage.
                """);
    }

    @Test
    void aFailoverAfterAMereStallSaysThatTheConnectionsWereKept() {
        pass(60);
        failOver(1600);
        pass(4);
        keepConnectionsOf("10.0.0.50");

        assertThat(summary(alert(News.NONE, 1L))).startsWith("""
                What happened: ip/10.0.0.50 moved from web1 to web2, because web1 is down.
                  web1 was back within seconds, so the open connections of ip/10.0.0.50 were kept.
                """);
    }

    @Test
    void theConnectionsOfAnIpv6AddressThatMovedAlongAreNotSaidToBeKept() {
        pass(60);
        record("ip", List.of("10.0.0.50", "fd00::50"), "web1", "server_down", 1600, true);
        pass(4);
        keepConnectionsOf("10.0.0.50");

        assertThat(summary(alert(News.NONE, 1L)))
                .contains("the open IPv4 connections of ip/10.0.0.50 and 1 more were kept.");
    }

    private void keepConnectionsOf(String address) {
        OldConnections kept =
                new OldConnections(ImmutableSortedSet.of(), ImmutableSortedSet.of(new DatumName("ip", address)));
        state = new Assessment(state.report(), state.diagnosis(), state.texts(), kept);
    }

    @Test
    void anAllClearDuringMaintenanceSaysSo() {
        pass(60, Finding.of(ProblemCode.PAUSED));

        assertThat(AlertSubject.of(alert(News.ALL_CLEAR), state, journal))
                .isEqualTo("flip on web2: healthy again, apart from planned maintenance");
    }

    @Test
    void aLaterFaultIsNotBlamedForAnEarlierFailover() {
        Finding second = Finding.of(ProblemCode.WITNESS_UNREACHED);
        pass(60);
        failOver(1600);
        pass(600, DOWN);
        pass(30, DOWN, second);

        assertThat(summary(alertOf(second)))
                .contains("When: since 2027-01-05 04:11:02 CET", "Downtime: none")
                .doesNotContain("moved");
    }

    @Test
    void aCrashSoonAfterARebootBeginsWithTheCrash() {
        pass(60);
        pass(10, DOWN, UNSERVED);
        pass(20);
        pass(30, DOWN);

        assertThat(summary(alertOf(DOWN))).contains("When: since 2027-01-05 04:01:32 CET", "Downtime: none");
    }

    @Test
    void theOutagesOfAFlappingServiceAddUpWhereverTheAddressIs() {
        pass(60);
        pass(20, UNSERVED);
        pass(6);
        pass(10, unservedOn("web2"));

        assertThat(summary(alertOf(unservedOn("web2"))))
                .contains("since 2027-01-05 04:01:00", "about 30 s so far", "NOW, because clients are not served");
    }

    @Test
    void anAllClearSumsUpTheIncidentWithoutCountingAFailoverTwice() {
        pass(60);
        failOver(12_000);
        pass(12, DOWN, UNSERVED);
        pass(30, DOWN);
        history.markTold(state);
        pass(40, DOWN, UNSERVED);
        pass(30);

        assertThat(summary(alert(News.ALL_CLEAR))).isEqualTo("""
                What happened: flip no longer reports "web1 server_down".
                  Earlier, ip/10.0.0.50 moved from web1 to web2, because web1 is down.
                When: from 2027-01-05 04:01:00 CET to 2027-01-05 04:02:22 CET
                Downtime: about 52 s without service
                Action needed: no.
                """);
    }

    @Test
    void anAllClearAddsUpAllOutagesAndSaysWhatItCouldNotMeasure() {
        pass(60);
        record("ip", "10.0.0.50", "web1", "server_down", 2000, false);
        pass(20, DOWN, UNSERVED);
        history.markTold(state);
        pass(20);
        record("ip", "10.0.0.50", "web2", "lease_lost", 37_500, true);
        pass(38, NO_QUORUM);
        pass(30);

        assertThat(summary(alert(News.ALL_CLEAR)))
                .contains("Downtime: about 58 s without service", "possibly more", "could not measure");
    }

    @Test
    void anAllClearIncludesAnOutageThatCameBackMuchLater() {
        pass(60);
        pass(40, UNSERVED);
        history.markTold(state);
        pass(200, DOWN);
        pass(40, UNSERVED);
        history.markTold(state);
        pass(30);

        assertThat(summary(alert(News.ALL_CLEAR))).contains("Downtime: about 80 s without service");
    }

    @Test
    void theMailOfARecoveryNamesAllThatWasAway() {
        pass(60);
        record("ip", "10.0.0.50", "web2", "lease_lost", 37_500, true);
        record("billing", "run", "web1", "server_down", 38_000, true);
        pass(38, NO_QUORUM);
        pass(2);

        assertThat(subject(alert(News.NONE, 2L))).contains("billing/run moved", "also affected: ip/10.0.0.50");
        assertThat(summary(alert(News.NONE, 2L)))
                .contains("ip/10.0.0.50 came back", "up to 37.5 s", "billing/run moved", "Downtime: up to 38 s");
    }

    @Test
    void anOutageThatGoesOnCountsFromTheCrashAndLeadsTheSubject() {
        pass(60);
        failOver(2000);
        record("billing", "run", "web1", "server_down", 13_000, true);
        pass(2);
        pass(14, DOWN, UNSERVED);

        assertThat(summary(alert(News.NONE, 2L))).contains("Downtime: about 16 s so far");
        assertThat(subject(alert(News.NONE, 2L)))
                .startsWith("flip on web2: critical: web1 owner_unfit; billing/run moved");
    }

    @Test
    void aCriticalErrorLeadsTheMailOfALesserOneEvenBeforeItHasLasted() {
        Finding witness = Finding.of(ProblemCode.WITNESS_UNREACHED, new ServerId("web2"));
        pass(60);
        pass(24, witness);
        pass(6, witness, NO_QUORUM);

        assertThat(subject(alertOf(witness))).matches("flip on web2: critical: +no_quorum; web2 witness_unreached");
        assertThat(summary(alertOf(witness))).containsSubsequence("no_quorum", "witness_unreached", "about 6 s", "NOW");
    }

    @Test
    void aFailingScriptIsNotDatedFromAnEarlierFailureOfTheHealthCheck() {
        pass(60);
        failOver(1600);
        pass(2, UNSERVED.about(JOB));
        pass(60);
        pass(30, JOB_MISSING);

        assertThat(summary(alertOf(JOB_MISSING)))
                .contains("When: since 2027-01-05 04:02:02", "about 30 s so far")
                .doesNotContain("moved");
    }

    @Test
    void anOutageKeepsItsStartWhenItsFormChanges() {
        pass(60);
        pass(20, UNSERVED.about(JOB));
        pass(30, JOB_MISSING);

        assertThat(summary(alertOf(JOB_MISSING))).contains("When: since 2027-01-05 04:01:00", "about 50 s so far");
    }

    @Test
    void anOutageIsBlamedOnTheScriptThatFails() {
        Finding elsewhere =
                Finding.of(ProblemCode.EXCLUDED, new ServerId("web1")).about(JOB);
        Finding here =
                Finding.of(ProblemCode.SCRIPT_FAILED, new ServerId("web2")).about(JOB);

        pass(30, JOB_MISSING, elsewhere);
        assertThat(subject(alertOf(JOB_MISSING)))
                .endsWith("critical: billing/run is not served: its script, job or driver failed on web1");

        pass(2, JOB_MISSING, elsewhere, here);
        assertThat(summary(alertOf(JOB_MISSING)))
                .startsWith("What happened: billing/run is not served: web2 script_failed");
    }

    @Test
    void theMoveThatEndsAnOutageGivesTheLengthOfThatOutage() {
        pass(60);
        pass(130, JOB_MISSING);
        record("billing", "run", "web1", "datum_failed", 157, true);
        pass(2);

        assertThat(summary(alert(News.NONE, 1L)))
                .contains("When: 2027-01-05 04:01:00", "Downtime: about 131 s without service");
    }

    @Test
    void anOutageThatIsOlderThanTheAgentMayBeLongerThanItHasSeen() {
        pass(30, UNSERVED);

        assertThat(summary(alertOf(UNSERVED)))
                .contains("about 30 s so far", "possibly more, before this agent started");
    }

    @Test
    void nothingFromBeforeAnAllClearBelongsToTheNextIncident() {
        Finding unhealthy = Finding.of(ProblemCode.UNFIT, new ServerId("web1"));
        pass(10, unhealthy);
        failOver(1600);
        pass(30);
        history.clear();

        pass(30, unhealthy);

        assertThat(summary(alertOf(unhealthy))).contains("When: since 2027-01-05 04:00:42 CET", "Downtime: none");
    }

    @Test
    void theSubjectCountsWhatIsNotServed() {
        Finding first = UNSERVED.about(new DatumName("ip", "10.0.0.50"));
        pass(30, first, UNSERVED.about(new DatumName("ip", "10.0.0.51")));

        assertThat(AlertSubject.of(alertOf(first), state, journal)).endsWith("(one of 2 that are not served)");
    }

    @Test
    void aServerWithoutAQuorumClaimsNoDowntime() {
        pass(60);
        pass(30, NO_QUORUM);
        history.markTold(state);
        assertThat(summary(alertOf(NO_QUORUM))).contains("possibly about 30 s so far", "clients may not be served");

        pass(30);

        assertThat(summary(alert(News.ALL_CLEAR))).contains("Downtime: unknown for about 30 s");
    }

    @Test
    void aServerThatWasCutOffDuringAFailoverClaimsNoDowntime() {
        pass(60);
        record("ip", "10.0.0.50", "web1", "server_down", 30_000, false);
        pass(30, NO_QUORUM);
        history.markTold(state);
        pass(30);

        assertThat(summary(alert(News.ALL_CLEAR))).contains("Downtime: unknown for about 30 s", "could not measure");
    }

    @Test
    void aRestartedAgentSaysWhatItCannotKnow() {
        history = new ErrorHistory(now);
        pass(2);
        assertThat(summary(alert(News.ALL_CLEAR))).contains("When: before this agent started at 2027-01-05 04:00:00");

        history = new ErrorHistory(now);
        pass(30, DOWN);

        assertThat(summary(alertOf(DOWN))).contains("CET or earlier");
    }

    @Test
    void theAllClearAfterARestartCountsTheOutageThatTheNewAgentHasSeen() {
        history.resumeIncident();
        pass(10, DOWN);
        assertThat(summary(alertOf(DOWN))).contains("Downtime: none since this agent started, and unknown before");

        pass(20, DOWN, UNSERVED);
        pass(30);

        assertThat(summary(alert(News.ALL_CLEAR)))
                .contains("or earlier", "about 20 s without service", "possibly more, before this agent started");
    }

    @Test
    void aSplitBrainCannotWaitAlthoughItIsNotCritical() {
        Finding conflict = Finding.of(ProblemCode.ADDRESS_CONFLICT);
        pass(30, conflict);

        assertThat(summary(alertOf(conflict))).contains("Action needed: NOW");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | s1 server_down
            2 | s1 and s2 are down
            4 | s1, s2, s3 and s4 are down
            6 | s1, s2, s3 and 3 more are down
            """)
    void theSubjectNamesTheServersThatAreDown(int count, String words) {
        pass(30, IntStream.rangeClosed(1, count).mapToObj(it -> down("s" + it)).toArray(Finding[]::new));

        assertThat(AlertSubject.of(alertOf(down("s1")), state, journal)).isEqualTo("flip on web2: degraded: " + words);
    }

    @Test
    void theSubjectOfAFailoverNamesASecondServerThatIsDown() {
        failOver(1600);
        pass(2, DOWN, down("web3"));

        assertThat(AlertSubject.of(alert(News.NONE, 1L), state, journal))
                .startsWith("flip on web2: web1 and web3 are down; ip/10.0.0.50 moved");
    }

    @Test
    void theSubjectAfterTheLossOfManyServersOnlyCountsTheFailovers() {
        record("ip", "10.0.0.50", "s1", "server_down", 1600, true);
        record("mail", "10.0.0.60", "s2", "server_down", 1600, true);
        record("dns", "10.0.0.53", "s3", "server_down", 1600, true);
        Finding suspected = Finding.of(ProblemCode.SERVER_SUSPECTED, new ServerId("s4"));
        pass(2, down("s1"), down("s2"), down("s3"), suspected, down("s5"));

        assertThat(subject(alert(News.NONE, 1L, 2L, 3L)))
                .isEqualTo("flip on web2: s1, s2, s3 and 2 more are down or do not answer; 3 failovers");
    }

    @Test
    void theStatusInAMailHasNoStandingCaveats() {
        StatusReport report = REPORT.withoutCaveats();

        assertThat(report.warnings()).extracting(Problem::code).containsExactly(ProblemCode.WITNESS_DECIDED);
        assertThat(Objects.requireNonNull(report.witness()).risk()).isEmpty();
    }

    private void pass(int seconds, Finding... findings) {
        state = stateWith(findings);
        Instant end = now.plusSeconds(seconds);
        while (now.isBefore(end)) {
            now = now.plus(AlertPolicy.CHECK_PERIOD);
            history.observe(now, state.diagnosis());
        }
    }

    private void failOver(long millis) {
        record("ip", "10.0.0.50", "web1", "server_down", millis, true);
    }

    /** Adds a move to web2 that begins now. */
    private void record(String system, String datum, String from, String cause, long millis, boolean isMeasured) {
        record(system, List.of(datum), from, cause, millis, isMeasured);
    }

    private void record(String system, List<String> data, String from, String cause, long millis, boolean isMeasured) {
        String json = """
                {id: %d, system: %s, data: ["%s"], count: %d, from: [%s], to: [web2], cause: %s,
                 reason: "web1 is down", started_at: "%s", ended_at: "%s", gap_ms: %s, upper_bound: true,
                 steps: [], advice: ""}
                """.formatted(
                        journal.size() + 1,
                        system,
                        String.join("\", \"", data),
                        data.size(),
                        from,
                        cause,
                        now,
                        now.plusMillis(millis),
                        isMeasured ? millis : "null");
        journal.add(ApiJson.read(json, Failover.class));
    }

    private String subject(Alert alert) {
        return AlertSubject.of(alert, state, new Harm(alert, state, journal, history).endedFailovers());
    }

    private String summary(Alert alert) {
        return new AlertSummary(
                        alert, state, new Harm(alert, state, journal, history), history, ZoneId.of("Europe/Berlin"))
                .text();
    }

    private static Assessment stateWith(Finding... findings) {
        return new Assessment(
                REPORT,
                new Diagnosis(new ServerId("web2"), ImmutableList.copyOf(findings), ImmutableSortedSet.of(), 0),
                it -> Problem.of(it.code(), it.id().server() + " " + it.code().label()),
                OldConnections.NONE);
    }

    private static Alert alert(News news, Long... failovers) {
        return new Alert(news, ImmutableSortedSet.of(), Optional.empty(), ImmutableList.copyOf(failovers));
    }

    private static Alert alertOf(Finding error) {
        return new Alert(News.CHANGED, ImmutableSortedSet.of(error.id()), Optional.of(error), ImmutableList.of());
    }

    private static Finding down(String server) {
        return Finding.of(ProblemCode.SERVER_DOWN, new ServerId(server));
    }

    private static Finding unservedOn(String server) {
        return Finding.of(ProblemCode.OWNER_UNFIT, new ServerId(server)).in("ip");
    }
}
