package flip.agent.alert;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Lists;
import flip.agent.api.ApiJson;
import flip.agent.api.Assessment;
import flip.agent.api.Failover;
import flip.agent.api.Problem;
import flip.agent.api.StatusReport;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Order;
import flip.systems.diagnosis.AlertPolicy;
import flip.systems.diagnosis.Diagnosis;
import flip.systems.diagnosis.Finding;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.diagnosis.ProblemId;
import flip.systems.reconciler.OldConnections;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

    private static final Instant START = Instant.parse("2027-01-05T03:00:00Z");

    private final List<Failover> journal = new ArrayList<>();
    private final Map<ProblemId, String> toldCauses = new LinkedHashMap<>();
    private final List<Mail> mails = new ArrayList<>();
    private Instant now = START;
    private AlertPolicy policy = policyWith();
    private OldConnections oldConnections = OldConnections.NONE;

    private record Mail(String subject, String summary) {}

    @Test
    void aFailoverHasItsOwnTimeAndDowntime() {
        pass(60);
        failOver(1600);
        pass(2, DOWN);

        assertThat(summary()).isEqualTo("""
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
        keepConnectionsOf("10.0.0.50");
        pass(4);

        assertThat(summary()).startsWith("""
                What happened: ip/10.0.0.50 moved from web1 to web2, because web1 is down.
                  web1 was back within seconds, so the open connections of ip/10.0.0.50 were kept.
                """);
    }

    @Test
    void theConnectionsOfAnIpv6AddressThatMovedAlongAreNotSaidToBeKept() {
        pass(60);
        record("ip", List.of("10.0.0.50", "fd00::50"), "web1", "server_down", 1600, true);
        keepConnectionsOf("10.0.0.50");
        pass(4);

        assertThat(summary()).contains("the open IPv4 connections of ip/10.0.0.50 and 1 more were kept.");
    }

    private void keepConnectionsOf(String address) {
        oldConnections =
                new OldConnections(ImmutableSortedSet.of(), ImmutableSortedSet.of(new DatumName("ip", address)));
    }

    @Test
    void anAllClearDuringMaintenanceSaysSo() {
        pass(32, DOWN);
        pass(
                60,
                Finding.of(ProblemCode.PAUSED)
                        .with(new Finding.Detail.Ordered(Order.pause(new Order.Metadata("ann", 0, 1_800_000, "")))));

        assertThat(subject()).isEqualTo("flip on web2: healthy again, apart from planned maintenance");
    }

    @Test
    void aDrainAfterTheRepairIsNotTheEndOfTheIncident() {
        Finding moving = Finding.of(ProblemCode.NOT_HELD, new ServerId("web2")).about(JOB);
        pass(60);
        pass(40, DOWN);
        pass(4, moving);
        pass(20);
        pass(2, moving);
        pass(40);

        assertThat(summary()).contains(" to 2027-01-05 04:01:44 CET");
    }

    @Test
    void aLaterFaultIsNotBlamedForAnEarlierFailover() {
        Finding second = Finding.of(ProblemCode.WITNESS_UNREACHED);
        pass(60);
        failOver(1600);
        pass(600, DOWN);
        pass(32, DOWN, second);

        assertThat(summary())
                .contains("When: since 2027-01-05 04:11:02 CET", "Downtime: none")
                .doesNotContain("moved");
    }

    @Test
    void aCrashSoonAfterARebootBeginsWithTheCrash() {
        pass(60);
        pass(10, DOWN, UNSERVED);
        pass(20);
        pass(32, DOWN);

        assertThat(summary()).contains("When: since 2027-01-05 04:01:32 CET", "Downtime: none");
    }

    @Test
    void theOutagesOfAFlappingServiceAddUpWhereverTheAddressIs() {
        pass(60);
        pass(20, UNSERVED);
        pass(6);
        pass(14, unservedOn("web2"));

        assertThat(summary())
                .contains("since 2027-01-05 04:01:00", "about 34 s so far", "NOW, because clients are not served");
    }

    @Test
    void anAllClearSumsUpTheIncidentWithoutCountingAFailoverTwice() {
        pass(60);
        failOver(12_000);
        pass(12, DOWN, UNSERVED);
        pass(30, DOWN);
        pass(40, DOWN, UNSERVED);
        pass(120);

        assertThat(summary()).isEqualTo("""
                What happened: flip no longer reports "web1 owner_unfit".
                  flip no longer reports "web1 server_down".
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
        pass(20);
        record("ip", "10.0.0.50", "web2", "lease_lost", 37_500, true);
        pass(38, NO_QUORUM);
        pass(30);

        assertThat(summary()).contains("Downtime: about 58 s without service", "possibly more", "could not measure");
    }

    @Test
    void anAllClearIncludesAnOutageThatCameBackMuchLater() {
        pass(60);
        pass(40, UNSERVED);
        pass(200, DOWN);
        pass(40, UNSERVED);
        pass(30);

        assertThat(summary()).contains("Downtime: about 80 s without service");
    }

    @Test
    void theMailOfARecoveryNamesAllThatWasAway() {
        pass(60);
        record("ip", "10.0.0.50", "web2", "lease_lost", 37_500, true);
        record("billing", "run", "web1", "server_down", 38_000, true);
        pass(36, NO_QUORUM);
        pass(2);

        assertThat(subject())
                .endsWith("1 address and 1 job failed over, because web1 went down; web1 is down; all are served");
        assertThat(summary())
                .contains("ip/10.0.0.50 came back", "up to 37.5 s", "billing/run moved", "Downtime: up to 38 s");
    }

    @Test
    void anOutageThatGoesOnCountsFromTheCrashAndLeadsTheSubject() {
        pass(60);
        failOver(2000);
        record("billing", "run", "web1", "server_down", 15_000, true);
        pass(2);
        pass(14, DOWN, UNSERVED);

        assertThat(summary()).contains("Downtime: about 16 s so far");
        assertThat(subject())
                .startsWith("flip on web2: critical: web1 owner_unfit; 1 address and 1 job failed over")
                .endsWith("not all may be served");
    }

    @Test
    void aCriticalErrorLeadsTheMailOfALesserOneEvenBeforeItHasLasted() {
        Finding witness = Finding.of(ProblemCode.WITNESS_UNREACHED, new ServerId("web2"));
        pass(60);
        pass(24, witness);
        pass(8, witness, UNSERVED);

        assertThat(subject()).matches("flip on web2: critical: web1 owner_unfit; web2 witness_unreached");
        assertThat(summary()).containsSubsequence("owner_unfit", "witness_unreached", "about 8 s", "NOW");
    }

    @Test
    void aFailingScriptIsNotDatedFromAnEarlierFailureOfTheHealthCheck() {
        pass(60);
        failOver(1600);
        pass(2, UNSERVED.about(JOB));
        pass(60);
        pass(32, JOB_MISSING);

        assertThat(summary())
                .contains("When: since 2027-01-05 04:02:02", "about 32 s so far")
                .doesNotContain("moved");
    }

    @Test
    void anOutageKeepsItsStartWhenItsFormChanges() {
        pass(60);
        pass(20, UNSERVED.about(JOB));
        pass(30, JOB_MISSING);

        assertThat(summary()).contains("When: since 2027-01-05 04:01:00", "about 32 s so far");
    }

    @Test
    void anOutageIsBlamedOnTheScriptThatFails() {
        Finding elsewhere =
                Finding.of(ProblemCode.EXCLUDED, new ServerId("web1")).about(JOB);
        Finding here =
                Finding.of(ProblemCode.SCRIPT_FAILED, new ServerId("web2")).about(JOB);

        pass(32, JOB_MISSING, elsewhere);
        assertThat(subject()).endsWith("critical: billing/run is not served: its script, job or driver failed on web1");

        policy = policyWith();
        pass(32, JOB_MISSING, elsewhere, here);
        assertThat(summary()).startsWith("What happened: billing/run is not served: web2 script_failed");
    }

    @Test
    void theMoveThatEndsAnOutageGivesTheLengthOfThatOutage() {
        pass(60);
        pass(130, JOB_MISSING);
        record("billing", "run", "web1", "datum_failed", 157, true);
        pass(2);

        assertThat(summary()).contains("When: 2027-01-05 04:01:00", "Downtime: about 131 s without service");
    }

    @Test
    void anOutageThatIsOlderThanTheAgentMayBeLongerThanItHasSeen() {
        pass(32, UNSERVED);

        assertThat(summary()).contains("about 32 s so far", "possibly more, before this agent started");
    }

    @Test
    void nothingFromBeforeAnAllClearBelongsToTheNextIncident() {
        Finding unhealthy = Finding.of(ProblemCode.UNFIT, new ServerId("web1"));
        pass(8, unhealthy);
        failOver(1600);
        pass(2, unhealthy);
        pass(30);
        assertThat(subject()).endsWith("healthy again");

        pass(30, unhealthy);

        assertThat(summary()).contains("When: since 2027-01-05 04:00:42 CET", "Downtime: none");
    }

    @Test
    void theSubjectCountsWhatIsNotServed() {
        Finding first = UNSERVED.about(new DatumName("ip", "10.0.0.50"));
        pass(32, first, UNSERVED.about(new DatumName("ip", "10.0.0.51")));

        assertThat(subject()).endsWith("(one of 2 that are not served)");
    }

    @Test
    void aServerWithoutAQuorumClaimsNoDowntime() {
        pass(60);
        pass(32, NO_QUORUM);
        assertThat(summary()).contains("possibly about 32 s so far", "clients may not be served");

        pass(30);

        assertThat(summary()).contains("Downtime: unknown for about 32 s");
    }

    @Test
    void aServerThatWasCutOffDuringAFailoverClaimsNoDowntime() {
        pass(60);
        record("ip", "10.0.0.50", "web1", "server_down", 30_000, false);
        pass(32, NO_QUORUM);
        pass(30);

        assertThat(summary()).contains("Downtime: unknown for about 32 s", "could not measure");
    }

    @Test
    void aRestartedAgentSaysWhatItCannotKnow() {
        policy = policyWith(DOWN.id());
        pass(32);
        assertThat(summary())
                .contains(
                        "When: 2027-01-05 04:00:00 CET or earlier",
                        "Downtime: none since this agent started, and unknown before");

        policy = policyWith();
        pass(32, DOWN);

        assertThat(summary()).contains("CET or earlier");
    }

    @Test
    void theAllClearAfterARestartCountsTheOutageThatTheNewAgentHasSeen() {
        policy = policyWith(DOWN.id());
        pass(10, DOWN);

        pass(20, DOWN, UNSERVED);
        pass(30);

        assertThat(summary())
                .contains("or earlier", "about 20 s without service", "possibly more, before this agent started");
    }

    @Test
    void aSplitBrainCannotWaitAlthoughItIsNotCritical() {
        Finding conflict = Finding.of(ProblemCode.ADDRESS_CONFLICT);
        pass(32, conflict);

        assertThat(summary()).contains("Action needed: NOW");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | s1 server_down
            2 | s1 and s2 are down
            4 | s1, s2, s3 and s4 are down
            6 | s1, s2, s3 and 3 more are down
            """)
    void theSubjectNamesTheServersThatAreDown(int count, String words) {
        pass(32, IntStream.rangeClosed(1, count).mapToObj(it -> down("s" + it)).toArray(Finding[]::new));

        assertThat(subject()).isEqualTo("flip on web2: degraded: " + words);
    }

    @Test
    void theSubjectOfAFailoverNamesASecondServerThatIsDown() {
        failOver(1600);
        pass(2, DOWN, down("web3"));

        assertThat(subject()).startsWith("flip on web2: web1 and web3 are down; ip/10.0.0.50 moved");
    }

    @Test
    void theSubjectAfterTheLossOfManyServersOnlyCountsWhatMoved() {
        record("ip", "10.0.0.50", "s1", "server_down", 1600, true);
        record("mail", "10.0.0.60", "s2", "server_down", 1600, true);
        record("dns", "10.0.0.53", "s3", "server_down", 1600, true);
        Finding suspected = Finding.of(ProblemCode.SERVER_SUSPECTED, new ServerId("s4"));
        pass(2, down("s1"), down("s2"), down("s3"), suspected, down("s5"));

        assertThat(subject())
                .isEqualTo(
                        "flip on web2: s1, s2, s3 and 2 more are down or do not answer; 3 addresses failed over; all are served");
    }

    @Test
    void theLossOfAddressesAndGuardedJobsIsOneMailThatCountsThem() {
        pass(60);
        record("ip", List.of("10.0.0.50", "10.0.0.51"), "web1", "server_down", 1600, true);
        record("billing", List.of("a", "b", "c"), "web1", "server_down", 5000, true);
        pass(4, DOWN, JOB_MISSING);
        pass(100, DOWN);

        assertThat(mails)
                .extracting(Mail::subject)
                .containsExactly(
                        "flip on web2: 2 addresses and 3 jobs failed over, because web1 went down; all are served");
    }

    @Test
    void aMailThatLeavesMovesOutCountsAddressesAndNotBatches() {
        pass(60);
        for (int at = 1; at <= 7; at++) {
            record("ip", List.of("10.0.0." + at, "10.0.1." + at), "web1", "server_down", 1600, true);
        }
        pass(4, DOWN);

        assertThat(summary())
                .contains("14 addresses failed over", "`flip events` also lists the earlier moves of 4 addresses.")
                .doesNotContain("7 failovers");
    }

    @Test
    void theMailAfterTheLongestWaitCountsWhatHasNotArrived() {
        pass(60);
        record("ip", List.of("10.0.0.50", "10.0.0.51"), "web1", "server_down", 1600, true);
        record("billing", List.of("a", "b", "c"), "web1", "server_down", 90_000, true);
        pass(80, DOWN, JOB_MISSING);

        assertThat(mails).hasSize(1);
        assertThat(subject())
                .contains("critical: ")
                .endsWith("2 addresses and 3 jobs failed over, because web1 went down; still not served: 3");
    }

    @Test
    void theStatusInAMailHasNoStandingCaveats() {
        StatusReport report = REPORT.withoutCaveats();

        assertThat(report.warnings()).extracting(Problem::code).containsExactly(ProblemCode.WITNESS_DECIDED);
        assertThat(Objects.requireNonNull(report.witness()).risk()).isEmpty();
    }

    /** Lets time pass with these findings, and collects the mails as the hook would word them. */
    private void pass(int seconds, Finding... findings) {
        Assessment state = stateWith(findings);
        Instant end = now.plusSeconds(seconds);
        while (now.isBefore(end)) {
            now = now.plus(AlertPolicy.CHECK_PERIOD);
            List<Failover> known = journal.stream().map(this::asOfNow).toList();
            policy.check(moment(), state.diagnosis(), Lists.transform(known, it -> it.toMove(START)), oldConnections, 1)
                    .ifPresent(alert -> {
                        AlertSummary words = new AlertSummary(
                                alert, state, known, toldCauses, moment(), now.atZone(ZoneId.of("Europe/Berlin")));
                        mails.add(new Mail(words.subject(), words.text()));
                        toldCauses.putAll(AlertSummary.causes(state));
                        policy.delivered(moment());
                    });
        }
    }

    private Failover asOfNow(Failover failover) {
        return Instant.parse(Objects.requireNonNull(failover.endedAt())).isAfter(now)
                ? ApiJson.read(
                        ApiJson.write(failover).replaceAll("(ended_at|gap_ms)\": [^,]+", "$1\": null"), Failover.class)
                : failover;
    }

    private Moment moment() {
        return new Moment(Duration.between(START, now).toNanos());
    }

    /** Returns the policy of an agent that starts now, and has told these errors before. */
    private AlertPolicy policyWith(ProblemId... told) {
        AlertPolicy.Memory memory = new AlertPolicy.Memory(ImmutableSortedSet.copyOf(told), ImmutableList.of(), "");
        return new AlertPolicy(new ServerId("web2"), moment(), memory, Duration.ZERO, List.of());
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

    private String subject() {
        return mails.getLast().subject();
    }

    private String summary() {
        return mails.getLast().summary();
    }

    private Assessment stateWith(Finding... findings) {
        return new Assessment(
                REPORT,
                new Diagnosis(new ServerId("web2"), ImmutableList.copyOf(findings), ImmutableSortedSet.of(), 0),
                it -> Problem.of(it.code(), it.id().server() + " " + it.code().label()),
                oldConnections);
    }

    private static Finding down(String server) {
        return Finding.of(ProblemCode.SERVER_DOWN, new ServerId(server));
    }

    private static Finding unservedOn(String server) {
        return Finding.of(ProblemCode.OWNER_UNFIT, new ServerId(server)).in("ip");
    }
}
