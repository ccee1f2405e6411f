package flip.agent.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.agent.api.Reports;
import flip.agent.api.StatusReport;
import flip.agent.api.StatusReport.Health;
import flip.agent.cli.common.Terminal;
import flip.agent.cli.common.TextColors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The status of an agent as text for people. */
class StatusTableTest {
    private static final String RELEASING = "may still release";

    private static String shown(String... replacements) {
        return shown(80, replacements);
    }

    private static String shown(int columns, String... replacements) {
        String json = Reports.of(Health.DEGRADED).toJson();
        for (int at = 0; at < replacements.length; at += 2) {
            assertThat(json).contains(replacements[at]);
            json = json.replace(replacements[at], replacements[at + 1]);
        }
        StatusReport report = StatusReport.fromJson(json);
        StatusTable table = new StatusTable(new TextColors(false), columns);
        return String.join("\n", table.lines(report)) + "\n" + String.join("\n", table.details(report));
    }

    @Test
    void theFirstLineHasTheVerdictAndTheFirstTableTheData() {
        assertThat(shown().lines())
                .startsWith(
                        "flip1: degraded, 1 of 2 servers reached, tolerates no more failures",
                        "  flip2 is down",
                        "    -> Start that server, or its agent with `systemctl start flip`. If the agent",
                        "       is already running, run `flip doctor` there. [server_down]",
                        "")
                .anyMatch(line -> line.matches("SYSTEM +ADDRESS +ASSIGNED TO +ON THIS SERVER"))
                .anyMatch(line -> line.matches("ip +192.168.0.1 +flip1 +failed +failed 2x"));
        assertThat(shown("\"reached\": false", "\"reached\": true", "\"here\": \"failed\"", "\"here\": \"alive\"")
                        .lines())
                .startsWith("flip1: degraded, all 2 servers reached, tolerates no more failures")
                .anyMatch(line -> line.matches("ip +192.168.0.1 +flip1 +held .*"));
    }

    @Test
    void theCountOfFurtherEffectsHasNoSoBeforeIt() {
        JsonObject json =
                JsonParser.parseString(Reports.of(Health.DEGRADED).toJson()).getAsJsonObject();
        JsonArray problems = json.getAsJsonArray("problems");
        JsonObject rest = problems.get(0).getAsJsonObject().deepCopy();
        rest.addProperty("message", "and 42 more of this kind");
        rest.add("fields", JsonParser.parseString("{effect_of: server_down, omitted: '42'}"));
        problems.add(rest);

        assertThat(new StatusTable(new TextColors(false), 80).lines(StatusReport.fromJson(json.toString())))
                .contains("    and 42 more of this kind");
    }

    @Test
    void aLargeClusterShowsCountsAndOnlyTheDataWithAProblem() {
        JsonObject json =
                JsonParser.parseString(Reports.of(Health.DEGRADED).toJson()).getAsJsonObject();
        JsonObject mail = json.getAsJsonObject("systems").getAsJsonObject("ip").deepCopy();
        JsonObject jobs = new JsonObject();
        for (int at = 0; at < 30; at++) {
            JsonObject job =
                    mail.getAsJsonObject("data").getAsJsonObject("192.168.0.1").deepCopy();
            JsonElement owner = JsonParser.parseString(at < 10 ? "[flip1]" : "[flip2]");
            job.add("intended", owner);
            job.add("held", owner);
            job.add("waits_for", new JsonArray());
            job.addProperty("failures", 0);
            job.addProperty("here", at < 10 ? "alive" : "down");
            jobs.add("tenant" + at, job);
        }
        mail.add("data", jobs);
        json.getAsJsonObject("systems").add("mail", mail);
        StatusReport report = StatusReport.fromJson(json.toString());
        StatusTable table = new StatusTable(new TextColors(false), 80);

        assertThat(String.join("\n", table.lines(report)))
                .containsPattern("ip +192.168.0.1 +flip1 +failed")
                .doesNotContain("tenant")
                .contains("Of 31 addresses and jobs, 30 have no problem")
                .containsPattern("SYSTEM +flip1 +flip2\nip +1 +-\nmail +10 +20\n\\(total\\) +11 +20");
        assertThat(table.lines(report, true))
                .filteredOn(it -> it.contains("tenant"))
                .hasSize(30);
        assertThat(shown()).doesNotContainPattern("SYSTEM +flip");

        json.getAsJsonObject("systems").remove("ip");

        assertThat(table.lines(StatusReport.fromJson(json.toString())))
                .contains("None of the 30 addresses and jobs has a problem. `flip status --all` lists them.");
    }

    @Test
    void aDatumThatItsOwnerIsNotKnownToHoldIsMarked() {
        assertThat(shown("\"failures\": 2", "\"failures\": 0", "\"flip\"", "")).contains("unconfirmed");
    }

    @Test
    void aTimeThatTheAgentDidNotSeeIsALowerBound() {
        assertThat(shown()).containsPattern("flip1 +up +1m").containsPattern("flip2 +down +at least 5");
    }

    @Test
    void versionsAreShownOnlyWhileTheyDiffer() {
        String untold = "\"version\": \"\"";

        assertThat(shown(120, untold, "\"version\": \"1.1\""))
                .containsPattern("flip1 .*this server, runs flip 1\\.0")
                .containsPattern("flip2 .*runs flip 1\\.1");
        assertThat(shown(120, untold, "\"version\": \"1.0\"")).doesNotContain("runs flip");
        assertThat(shown(120)).doesNotContain("runs flip");
    }

    @Test
    void electionsThatNobodyUsesAreOnlyInTheDetails() {
        StatusTable table = new StatusTable(new TextColors(false), 80);

        assertThat(table.lines(Reports.of(Health.HEALTHY))).noneMatch(it -> it.contains("elections"));
        assertThat(shown()).containsOnlyOnce("elections: ");
    }

    @Test
    void electionsShowLeadersAndWaitsButNoControlCharacter() {
        String text = shown(
                "\"coordinator\": \"\"",
                "coordinator: flip1",
                "\"awaited_ms\": {}",
                "awaited_ms: {flip: 2, flip2: 3000}",
                "\"path_count\": 0",
                "path_count: 1000",
                "\"paths\": []",
                """
                        paths: [{path: '/db', locked: true, leader: {id: 'a\\n\\u001b[2J', server: flip1, token: '7000001'}},
                                {path: '/free', watchers: 1}]
                        """);

        assertThat(text)
                .containsOnlyOnce("elections: coordinator flip1")
                .contains("no answer from flip2 for 3", "and 998 more")
                .doesNotContain("no answer from flip for")
                .containsPattern("/db +a\ufffd\ufffd\\[2J +flip1 +7000001 +lock")
                .containsPattern("/free +none known .* watches");
    }

    @Test
    void theLocksOfTheClusterHaveUserAndProcess() {
        String text = shown("\"cluster_locks\": []", """
                cluster_locks: [
                  {path: '/a', server: b, id: x, token: '7', ttl_ms: 10000, user: ann, pid: 42, held: true},
                  {path: '/b', server: c, id: '', token: '8', ttl_ms: 60000, user: '', reserved_ms: 8200}]
                """);

        assertThat(text)
                .containsPattern("/a +x +b +7 +10.0 s +ann +42")
                .containsPattern("/b +\\(no id\\) +c \\(reserved for 8.2 s\\) +8 +1m 0s +- +-");
    }

    @Test
    void theElectionsSayHowLongNobodyIsElected() {
        assertThat(shown("\"unknown_permits_ms\": 0", "unknown_permits_ms: 122000"))
                .contains("no new leader for 2m 2s");
    }

    @Test
    void withoutAQuorumALeaderIsUnconfirmed() {
        String text = shown(
                "\"wait_reason\": \"\"",
                "wait_reason: no_quorum",
                "\"paths\": []",
                "paths: [{path: '/db', leader: {id: a, server: flip2, token: '7'}}]");

        assertThat(text).contains("flip2 (unconfirmed)");
    }

    @Test
    void aPipeGets80Columns() {
        assertThat(shown(Terminal.UNBOUNDED).lines()).allMatch(line -> line.length() <= 80);
    }

    @Test
    void aServerThatHasReleasedDataOfOthersHasNoNote() {
        assertThat(shown()).contains("this server").doesNotContain(RELEASING);
    }

    @Test
    void aServerThatIsDownHoldsNothing() {
        assertThat(shown("\"epoch\": 7", "\"epoch\": 8").lines().filter(it -> it.contains("flip2")))
                .noneMatch(line -> line.contains(RELEASING));
    }

    @Test
    void aServerThatHasNotSettledTheViewMayHoldDataOfOthers() {
        String text = shown(
                "\"epoch\": 7",
                "\"epoch\": 8",
                "\"state\": \"down\"",
                "\"state\": \"up\"",
                "\"reached\": false",
                "\"reached\": true");

        assertThat(text.lines().filter(line -> line.contains(RELEASING)))
                .hasSize(2)
                .anyMatch(line -> line.contains("flip1"))
                .anyMatch(line -> line.contains("flip2"));
    }

    @Test
    void detailsSayWhatRemainsWhenTheAgentIsKilled() {
        assertThat(shown(120).lines())
                .anyMatch(line -> line.matches(
                        "ip +driver ip_driver +gone for 3\\S* ?\\S* +- +none" + " +released by the driver"))
                .anyMatch(line -> line.matches("jobs +scripts +- +- +- +stays until `flip release`"));
        String with = shown(120, "\"has_last_will\": false", "\"has_last_will\": true");
        assertThat(with.lines())
                .anyMatch(line -> line.matches("ip +driver ip_driver .* handed over +none +released.*"));
    }

    @Test
    void nothingIsWiderThanTheTerminal() {
        String text = shown(40, "\"epoch\": 7", "\"epoch\": 8");

        assertThat(text.lines()).allMatch(line -> Terminal.width(line) <= 40).hasSizeGreaterThan(10);
    }

    @Test
    void noTextOfAnotherServerControlsTheTerminal() {
        assertThat(shown("flip2 is down", "\\u001b[2J\\nFAKE")).doesNotContain("\033", "\nFAKE");
    }

    @ParameterizedTest
    @CsvSource({
        "down, false, down",
        "out, false, down",
        "out, true, joining",
        "unknown, false, unreachable",
        "unknown, true, joining"
    })
    void aServerThatIsNotUpHasOneOfThreeStates(String agreed, boolean reached, String shown) {
        String text = shown(
                "\"state\": \"down\"",
                "\"state\": \"" + agreed + "\"",
                "\"reached\": false",
                "\"reached\": " + reached);

        assertThat(text).containsPattern("(?s)SERVER +STATE.*\nflip2 +" + shown + " .*AGREED.*\nflip2 +" + agreed);
    }

    @Test
    void aWitnessHasALineWithItsStateAndItsRisk() {
        String gateway =
                "\"witness\": {kind: gateway, name: '10.0.0.1', state: decided, winner: flip1, risk: 'Two owners.'}";

        assertThat(shown()).doesNotContain("witness");
        assertThat(shown("\"witness\": null", gateway))
                .contains("witness: gateway 10.0.0.1, flip1 has the casting vote\n  Two owners.");
    }
}
