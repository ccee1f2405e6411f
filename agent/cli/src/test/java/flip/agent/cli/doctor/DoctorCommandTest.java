package flip.agent.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.agent.api.FakeAgent;
import flip.agent.api.Reports;
import flip.agent.api.StatusReport;
import flip.agent.api.StatusReport.Health;
import flip.agent.cli.Commands;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.TextColors;
import flip.agent.cli.doctor.Finding.Level;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.http.AdminServer;
import flip.agent.net.FreePort;
import flip.systems.catalog.SystemSpec;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Findings for a host that is ready, and for one that lacks something. */
class DoctorCommandTest {
    private static final String SCRIPTS = "\"alive\": \"up\", \"down\": \"down\"";
    private static final String DRIVER = "\"driver\": \"ip_driver\"";

    @TempDir
    private Path folder;

    private int port;

    private record Ended(int code, List<Finding> findings) {
        Finding about(String check) {
            return findings.stream()
                    .filter(each -> each.check().equals(check))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("nothing of " + check + ": " + findings));
        }
    }

    @BeforeEach
    void prepare() throws IOException {
        script("up");
        script("down");
        script("ip_driver");
        Files.createDirectories(folder.resolve("data"));
        port = FreePort.onLoopback();
    }

    @Test
    void aHostThatIsReadyPassesAllChecks() throws IOException {
        Ended ended = doctor(file(SCRIPTS, "{\"interface\": \"lo\"}"));

        assertThat(ended.findings()).noneMatch(each -> each.level() == Level.FAIL);
        assertThat(ended.code()).isZero();
        assertThat(ended.about("configuration").level()).isEqualTo(Level.OK);
        assertThat(ended.about("script up").found()).endsWith("scripts/up.sh");
        assertThat(ended.about("system ip").found()).contains("the script helper runs \"down\"");
        assertThat(ended.about("data_dir").found()).contains("reaches the disk after");
        assertThat(ended.about("server flip2").found()).contains("there is a route");
        assertThat(ended.about("port").level()).isEqualTo(Level.OK);
        assertThat(ended.about("agent").level()).isEqualTo(Level.OK);
        assertThat(folder.resolve("data")).isEmptyDirectory();
    }

    @Test
    void aCommandLineInThePlaceOfAScriptIsExplainedWithoutItsArguments() throws IOException {
        Ended ended = doctor(file("\"driver\": \"drv hunter2\", \"alive\": \"up hunter2\", \"down\": \"down\"", "{}"));

        assertThat(ended.findings().toString()).doesNotContain("hunter2");
        assertThat(ended.about("script up ***").found()).contains("counts as one name");
    }

    @Test
    void aMissingCaFileFails() throws IOException {
        String health =
                ", \"health\": [{\"http\": \"https://127.0.0.1:%d/\", \"ca_file\": \"/no/ca\"}]".formatted(port);

        Ended ended = doctor(file(SCRIPTS + health, "{}"));

        assertThat(ended.findings())
                .anyMatch(it -> it.level() == Level.FAIL && it.found().contains("has no file /no/ca"));
    }

    @Test
    void aServerWithAUnitIsNotToldThatAnyUserWillDo() throws IOException {
        Ended ended = doctor(file("\"unit\": \"flip-test.service\"", "{}"));

        assertThat(ended.about("unit of ip").level()).isEqualTo(Level.FAIL);
        assertThat(ended.findings()).noneMatch(each -> each.found().contains("any user will do"));
    }

    @Test
    void anAgentThatRanHereAndDoesNotAnswerIsAWarning() throws IOException {
        Files.createFile(folder.resolve("data/events"));

        assertThat(doctor(file(SCRIPTS, "{}")).about("agent").level()).isEqualTo(Level.WARN);
    }

    @Test
    void eachMissingThingIsAFinding() throws IOException {
        Files.delete(folder.resolve("scripts/ip_driver.sh"));
        Files.delete(folder.resolve("data"));
        Files.writeString(folder.resolve("data"), "a file");

        Ended ended;
        try (DatagramSocket other = new DatagramSocket(port, InetAddresses.forString("127.0.0.1"))) {
            assertThat(other.isBound()).isTrue();
            ended = doctor(file(DRIVER, "{\"interface\": \"nope9\"}"));
        }

        assertThat(ended.code()).isEqualTo(ExitCode.FAILED);
        assertThat(ended.about("script ip_driver").found()).contains("there is no script");
        assertThat(ended.about("interface nope9").remedy()).contains("has only", "lo");
        assertThat(ended.about("interface nope9").level()).isEqualTo(Level.FAIL);
        assertThat(ended.about("data_dir").level()).isEqualTo(Level.FAIL);
        assertThat(ended.about("port").found()).contains("cannot listen", "port " + port);
    }

    @ParameterizedTest
    @CsvSource({
        "fe80::1%1, 1024, true",
        "FEBF::1%1, 2200, true",
        "fe80::1%1, 1023, false",
        "169.254.0.1, 2200, false",
        "fd00::1, 2200, false",
        "::, 2200, false"
    })
    void aPortThatUsersCanTakeFromARunningAgentIsNamed(String bind, int number, boolean named) throws IOException {
        port = number;
        Path file = file(SCRIPTS, "{}");
        Files.writeString(
                file, "{\"bind\": \"" + bind + "\"," + Files.readString(file).substring(1));

        Ended ended = doctor(file);

        assertThat(ended.about("configuration").level()).isEqualTo(Level.OK);
        assertThat(ended.findings())
                .filteredOn(each -> each.found().startsWith("any user of this host can intercept"))
                .hasSize(named ? 1 : 0);
    }

    /** The routes of loopback choose 127.0.0.1. */
    @ParameterizedTest
    @CsvSource({
        "127.0.0.2, 0.0.0.0, true",
        "127.0.0.2, 127.0.0.3, true",
        "127.0.0.2, 127.0.0.2, false",
        "127.0.0.1, 0.0.0.0, false"
    })
    void packetsThatLeaveFromAnotherAddressAreNamed(String ip, String bind, boolean named) throws IOException {
        Path file = file(SCRIPTS, "{}");
        String rest = Files.readString(file).substring(1).replaceFirst("127.0.0.1", ip);
        Files.writeString(file, "{\"bind\": \"" + bind + "\"," + rest);

        Ended ended = doctor(file);

        assertThat(ended.findings())
                .filteredOn(each -> each.found().startsWith("packets to flip2 leave from"))
                .hasSize(named ? 1 : 0);
    }

    @Test
    void aRefusedConfigurationIsTheOnlyFinding() throws IOException {
        Path file = Files.writeString(folder.resolve("flip.json"), "{\"servers\": 3}");

        Ended ended = doctor(file);

        assertThat(ended.code()).isEqualTo(ExitCode.FAILED);
        assertThat(ended.findings())
                .isNotEmpty()
                .allMatch(each -> each.check().equals("configuration"))
                .allMatch(each -> each.level() == Level.FAIL);
    }

    @Test
    void theAgentTellsOfTheOtherServersAndOfItsDriver() throws Exception {
        Path file = file(DRIVER, "{\"interface\": \"lo\"}");
        Ended ended;
        try (AdminServer server = AdminServer.bind(folder.resolve("s"), new Agent())) {
            assertThat(server.socket()).exists();
            ended = doctor(file);
        }

        assertThat(ended.code()).isEqualTo(ExitCode.FAILED);
        assertThat(ended.about("agent").found()).contains("is running as process");
        assertThat(ended.about("server flip2").found()).contains("has been unreachable for 9.1 s");
        assertThat(ended.about("system ip"))
                .isEqualTo(Finding.fail(
                        "system ip",
                        "driver ip_driver is gone: driver ip_driver has ended, with exit code 1",
                        "read the agent's log"));
    }

    @Test
    void withoutItsProgramsTheAddressDriverFails() throws Exception {
        List<SystemSpec> systems = systems(DRIVER + ", \"kernel_lease\": true");

        List<Finding> without = new HostCheck(systems, List.of(folder)).findings();

        assertThat(without)
                .filteredOn(each -> each.level() == Level.FAIL)
                .extracting(Finding::check)
                .contains("ip", "nft");
        for (String program : List.of("ip", "nft")) {
            script(program, folder.resolve(program));
        }
        assertThat(new HostCheck(systems, List.of(folder)).findings())
                .filteredOn(each -> List.of("ip", "nft").contains(each.check()))
                .allMatch(each -> each.level() == Level.OK);
    }

    @Test
    void onlyScriptsNeedAProgramToAnnounce() throws Exception {
        List<SystemSpec> scripts = systems("\"alive\": \"ip_up\", \"down\": \"ip_down\"");

        assertThat(new HostCheck(scripts, List.of(folder)).announcers())
                .extracting(each -> each.level() + " " + each.check())
                .containsExactly("WARN arping");
        assertThat(new HostCheck(systems(DRIVER), List.of(folder)).announcers()).isEmpty();
    }

    @Test
    void withoutAKernelLeaseAMissingNftIsAWarning() throws Exception {
        assertThat(new HostCheck(systems(DRIVER + ", \"kernel_lease\": false"), List.of(folder)).findings())
                .filteredOn(each -> each.check().equals("nft"))
                .extracting(Finding::level)
                .containsExactly(Level.WARN);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        "timeout": "10 s"                                 | 0
        "timeout": "20 s"                                 | 1
        "timeout": "20 s", "guard": "20 s"                | 0
        "timeout": "20 s", "no_quorum_policy": "freeze"   | 0
        """)
    void aDefaultGuardAboveTenSecondsIsAWarning(String keys, int warnings) throws IOException {
        Ended ended = doctor(file(SCRIPTS + ", " + keys, "{}"));

        assertThat(ended.findings())
                .filteredOn(each -> each.check().equals("guard of ip"))
                .hasSize(warnings)
                .allMatch(each -> each.level() == Level.WARN && each.found().startsWith("is 20 s"));
    }

    @Test
    void aDiskSlowerThanTheGuardIsAWarning() {
        Finding slow = new DiskCheck(folder.resolve("data"), Duration.ZERO).finding();

        assertThat(slow.level()).isEqualTo(Level.WARN);
        assertThat(slow.found()).contains("reaches the disk after", "a `guard` of 0 ms");
    }

    @Test
    void aMissingDataDirThatCanBeMadeIsFine() {
        Finding later = new DiskCheck(folder.resolve("a/b"), Duration.ofDays(1)).finding();

        assertThat(later.level()).isEqualTo(Level.OK);
        assertThat(folder.resolve("a")).doesNotExist();
    }

    /** The agent of flip1, which does not reach flip2, and whose driver is gone. */
    private static final class Agent implements FakeAgent {
        @Override
        public StatusReport status() {
            return Reports.of(Health.DEGRADED);
        }
    }

    private Ended doctor(Path file) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Commands.run(
                new String[] {"doctor", "-c", file.toString(), "-n", "flip1", "--json"},
                (config, named) -> 0,
                new PrintWriter(out),
                new PrintWriter(err));
        assertThat(err.toString()).isEmpty();
        List<Finding> findings = new ArrayList<>();
        JsonObject all = JsonParser.parseString(out.toString()).getAsJsonObject();
        for (JsonElement each : all.getAsJsonArray("findings")) {
            JsonObject finding = each.getAsJsonObject();
            findings.add(new Finding(
                    Level.valueOf(finding.get("level").getAsString().toUpperCase(java.util.Locale.ROOT)),
                    finding.get("check").getAsString(),
                    finding.get("found").getAsString(),
                    finding.get("remedy").getAsString()));
        }
        return new Ended(code, findings);
    }

    private List<SystemSpec> systems(String resourceAgent) throws IOException {
        Path file = file(resourceAgent, "{\"interface\": \"lo\"}");
        ReadResult readResult = ConfigurationFile.read(file, new LocalIdSource.Named("flip1"), true);
        assertThat(readResult).as(readResult.report()).isInstanceOf(ReadResult.Accepted.class);
        return List.copyOf(((ReadResult.Accepted) readResult)
                .settings()
                .clusterSpec()
                .systems()
                .values());
    }

    private Path file(String resourceAgent, String config) throws IOException {
        Path file = folder.resolve("flip.json");
        Files.writeString(file, """
                {"key": "a key of sixteen or more", "quorum": 2,
                 "data_dir": "%s", "scripts_dir": "%s", "admin": {"socket": "%s"},
                 "servers": {
                   "flip1": {"ip": "127.0.0.1", "port": %d, "systems": ["ip"]},
                   "flip2": {"ip": "127.0.0.1", "port": 1, "systems": ["ip"]}},
                 "cluster": {"system": {"ip": {%s, "config": %s, "data": ["192.0.2.1"]}}}}
                """.formatted(
                folder.resolve("data"), folder.resolve("scripts"), folder.resolve("s"), port, resourceAgent, config));
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    private void script(String name) throws IOException {
        Files.createDirectories(folder.resolve("scripts"));
        script(name, folder.resolve("scripts").resolve(name + ".sh"));
    }

    private static void script(String name, Path file) throws IOException {
        Files.writeString(file, "#!/bin/sh\n: " + name + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    @Test
    void aPairWithAWrittenQuorumIsStillToldThatNothingCanFailOver() throws IOException {
        Finding finding = doctor(file(SCRIPTS, "{}")).about("voters");

        assertThat(finding.level()).isEqualTo(Finding.Level.WARN);
        assertThat(finding.found()).contains("nothing can fail over");
    }

    @Test
    void theRemedyIsBelowItsFindingWithin80Columns() {
        List<Finding> findings = List.of(
                Finding.ok("script /usr/local/bin/up", "is there"),
                Finding.warn(
                        "port",
                        "word ".repeat(12).strip(),
                        "find out which program has it, and then run `flip validate`"));

        assertThat(String.join("\n", DoctorCommand.lines(findings, new TextColors(false), 80)))
                .isEqualTo("""
                        ok    script /usr/local/bin/up
                                                is there
                        warn  port              word word word word word word word word word word word
                                                word
                                                -> find out which program has it, and then run
                                                   `flip validate`\
                        """);
    }
}
