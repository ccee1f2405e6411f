package flip.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.google.gson.JsonParser;
import flip.agent.api.AdminCommand;
import flip.agent.api.AdminService;
import flip.agent.api.Caller;
import flip.agent.api.CommandRequest;
import flip.agent.api.CommandResponse;
import flip.agent.api.FakeAgent;
import flip.agent.api.Reports;
import flip.agent.api.StatusReport;
import flip.agent.api.StatusReport.Health;
import flip.agent.cli.common.ExitCode;
import flip.agent.http.AdminServer;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Output and exit codes of the commands. */
class CommandsTest {
    @TempDir
    private Path folder;

    private record Ended(int code, String out, String err) {}

    private record Seen(Path config, String id) {}

    private Seen seen = new Seen(Path.of(""), "");

    private Ended flip(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Commands.run(
                arguments,
                (config, id) -> {
                    seen = new Seen(config, id.orElse(""));
                    return 77;
                },
                new PrintWriter(out),
                new PrintWriter(err));
        return new Ended(code, out.toString(), err.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"-c", "--name"})
    void theDevAgentTakesNoFileOrName(String option) {
        Ended ended = flip("agent", "--dev", option, "web1");

        assertThat(ended.code()).isEqualTo(ExitCode.USAGE);
        assertThat(ended.err()).contains("--dev makes its own configuration");
    }

    @Test
    void aStackTraceCannotClearTheTerminal() {
        StringWriter printed = new StringWriter();
        PrintWriter both = new PrintWriter(printed);

        int code = Commands.run(
                new String[] {"agent"},
                (config, id) -> {
                    throw new IllegalStateException("\u001b[H\u001b[J");
                },
                both,
                both);

        assertThat(code).isEqualTo(ExitCode.FAILED);
        assertThat(printed.toString()).contains("IllegalStateException").doesNotContain("\u001b");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "why",
                "drain",
                "undrain",
                "move",
                "failback",
                "pause",
                "resume",
                "drill",
                "wait",
                "apply",
                "reload",
                "config",
                "data add",
                "data remove",
                "server add",
                "server remove",
                "key add",
                "key use",
                "key remove",
                "key list",
                "recover",
                "debug dump"
            })
    void aCommandForTheClusterHasJsonAndTheUsualHelp(String command) {
        everyCommandIsExplainedWithAnExampleAndItsExitCodes(command);
        assertThat(flip((command + " --help").split(" ")).out()).contains("--json");
    }

    @Test
    void withoutACommandFlipShowsItsHelp() {
        Ended ended = flip();

        assertThat(ended.code()).isZero();
        assertThat(ended.out())
                .containsSubsequence(
                        "Look:",
                        "status",
                        "Operate:",
                        "drain",
                        "Configure:",
                        "apply",
                        "Rescue:",
                        "recover",
                        "For systemd and developers:",
                        "agent")
                .doesNotContain("manual");
        assertThat(ended.out().lines()).hasSizeLessThan(65).allMatch(it -> it.length() <= 80);
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        assertThat(Commands.commandLine(new String[0], (config, id) -> 0, nowhere, nowhere)
                        .getSubcommands()
                        .keySet())
                .filteredOn(it -> !ended.out().contains("\n  " + it + " "))
                .containsExactly("manual");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "init",
                "witness",
                "status",
                "plan",
                "doctor",
                "validate",
                "key generate",
                "elect",
                "agent",
                "release",
                "recover",
                "debug dump",
                "debug replay",
                "help"
            })
    void everyCommandIsExplainedWithAnExampleAndItsExitCodes(String command) {
        Ended ended = flip((command + " --help").split(" "));

        assertThat(ended.code()).isZero();
        assertThat(ended.out())
                .contains(
                        "Usage: flip " + command,
                        "Exit codes:\n  0 ",
                        command.equals("status") ? "  3 " : "  64 ",
                        "Examples:\n  flip ");
        assertThat(ended.out().lines()).allMatch(line -> line.length() <= 80);
        assertThat(ended.err()).isEmpty();
        assertThat(flip(("help " + command).split(" "))).isEqualTo(ended);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "stauts | flip: there is no command \"stauts\": did you mean \"status\"?",
                "debug rpelay | flip: there is no command \"rpelay\": did you mean \"replay\"?",
                "help stauts | flip: there is no command \"stauts\": did you mean \"status\"?",
                "frobnicate | flip: there is no command \"frobnicate\"; see `flip --help`",
                "status --jsn | flip: there is no option \"--jsn\": did you mean \"--json\"?",
                "elect /a true | flip: write `flip elect PATH -- COMMAND`, or `flip elect PATH --watch`",
                "elect /a --watch --id b | flip: --watch takes no command, --id, --value, --ttl, --grace, --wait or --hold",
                "elect /a --leader --wait 0 | flip: --leader takes no command, --id, --value, --ttl, --grace, --wait or --hold",
                "elect /a --leader --watch | flip: write either --leader or --watch",
                "elect /a --wait soon -- true | flip: --wait must be a time from 0 to 24h, but is \"soon\"",
                "elect /a --hold 25h -- true | flip: --hold must be a time from 0 to 24h, but is \"25h\"",
                "elect /a --json -- true | flip: --json needs --leader or --watch",
                "agent --max-ttl 30s | flip: --max-ttl needs --dev: for a real cluster, set max_ttl in flip.json",
                "elect /a --ttl 1 -- true | flip: the ttl must be 2 to 120 s, but is 1.0 s",
                "elect /a --ttl 3m -- true | flip: the ttl must be 2 to 120 s, but is 180.0 s",
                "elect /a --grace 601 -- true | flip: the grace must be 0 to 600 s, but is 601.0 s",
                "elect /a --grace long -- true | flip: --grace must be a time from 0 to 600s, but is \"long\"",
                "status all | flip: \"all\" is one argument too many; see `flip status --help`",
                "server add d x --weight 1.5 | flip: Invalid value for option '--weight': '1.5' is not a whole number;"
                        + " see `flip server add --help`",
                "debug replay | flip: Missing required parameter: 'FILE'; see `flip debug replay --help`",
            })
    void aWrongCommandLineIsAnsweredWithOneSentence(String line, String sentence) {
        Ended ended = flip(line.split(" "));

        assertThat(ended.code()).isEqualTo(line.startsWith("status ") ? 3 : ExitCode.USAGE);
        assertThat(ended.err()).isEqualTo(sentence + "\n");
        assertThat(ended.out()).isEmpty();
    }

    @Test
    void agentPassesItsOptionsOn() {
        Ended ended = flip("agent", "-c", "/etc/flip/flip.json", "--name", "flip1");

        assertThat(ended.code()).isEqualTo(77);
        assertThat(seen).isEqualTo(new Seen(Path.of("/etc/flip/flip.json"), "flip1"));
    }

    @Test
    void withoutOptionsTheUsualConfigurationIsRead() {
        assertThat(flip("agent").code()).isEqualTo(77);

        assertThat(seen).isEqualTo(new Seen(Path.of("/etc/flip/flip.json"), ""));
    }

    @Test
    void keyGeneratePrintsANewKeyEachTime() {
        String one = flip("key", "generate").out().strip();
        String other = flip("key", "generate").out().strip();

        assertThat(one).hasSize(43).matches("[A-Za-z0-9_-]+").isNotEqualTo(other);
    }

    @ParameterizedTest
    @CsvSource({"HEALTHY, 0", "DEGRADED, 1", "CRITICAL, 2"})
    void statusExitsWithTheHealthOfTheCluster(Health health, int code) throws Exception {
        Path socket = folder.resolve("flip.sock");
        try (AdminServer server = AdminServer.bind(socket, source(health))) {
            Ended ended = flip("status", "-s", server.socket().toString());

            assertThat(ended.code()).isEqualTo(code);
            assertThat(ended.err()).isEmpty();
            assertThat(ended.out())
                    .contains("flip1: "
                            + health.name().toLowerCase(java.util.Locale.ROOT).replace('_', ' '))
                    .contains("1 of 2 servers reached")
                    .contains("no answer for 9.1 s")
                    .contains("failed 2x")
                    .doesNotContain("\u001b");
        }
    }

    @Test
    void watchingEndsWhenTheReaderIsGone() throws Exception {
        Path socket = folder.resolve("flip.sock");
        try (AdminServer server = AdminServer.bind(socket, source(Health.HEALTHY))) {
            PrintWriter closed = new PrintWriter(new Writer() {
                @Override
                public void write(char[] text, int from, int length) throws IOException {
                    throw new IOException("Broken pipe");
                }

                @Override
                public void flush() {}

                @Override
                public void close() {}
            });

            int code = assertTimeoutPreemptively(
                    Duration.ofSeconds(20),
                    () -> Commands.run(
                            new String[] {
                                "status", "--watch", "-s", server.socket().toString()
                            },
                            (config, id) -> 77,
                            closed,
                            closed));

            assertThat(code).isZero();
        }
    }

    @Test
    void statusAsJsonIsTheAnswerOfTheAgent() throws Exception {
        Path socket = folder.resolve("flip.sock");
        try (AdminServer server = AdminServer.bind(socket, source(Health.HEALTHY))) {
            Ended ended = flip("status", "--json", "-s", server.socket().toString());

            assertThat(ended.code()).isZero();
            assertThat(StatusReport.fromJson(ended.out())).isEqualTo(Reports.of(Health.HEALTHY));
        }
    }

    @Test
    void withoutAnAgentStatusSaysWhatToDo() {
        Ended ended = flip("status", "-s", folder.resolve("none.sock").toString());

        assertThat(ended.code()).isEqualTo(ExitCode.NO_AGENT);
        assertThat(ended.err().lines()).hasSize(1);
        assertThat(ended.err()).contains("no agent answers at", "none.sock", "flip agent", "journalctl -u flip");
    }

    @Test
    void planOfAFileNeedsNoKey() throws Exception {
        Path file = documented();
        String text = Files.readString(file).replaceFirst("\"key\": *\"[^\"]*\"", "\"key_file\": \"missing\"");
        Files.writeString(file, text);

        Ended ended = flip("plan", "-c", file.toString());

        assertThat(text).contains("key_file");
        assertThat(ended.code()).as(ended.err()).isZero();
        assertThat(ended.out()).contains("192.168.0.1");
    }

    private record RecordingAgent(List<AdminCommand> commands) implements FakeAgent {
        @Override
        public CompletableFuture<CommandResponse> execute(CommandRequest request, Caller caller) {
            commands.add(request.command());
            return CompletableFuture.completedFuture(CommandResponse.previewOfMoves(1, "done", List.of(), List.of()));
        }
    }

    @Test
    void disableAndEnableTakeSeveralItems() throws Exception {
        RecordingAgent agent = new RecordingAgent(new CopyOnWriteArrayList<>());
        try (AdminServer server = AdminServer.bind(folder.resolve("s"), agent)) {
            flip("disable", "-s", server.socket().toString(), "workers", "w13", "w14");
            flip("enable", "-s", server.socket().toString(), "10.0.0.50", "10.0.0.51");
        }

        assertThat(agent.commands())
                .containsExactly(
                        new AdminCommand.Disable("workers", "w13,w14", "", ""),
                        new AdminCommand.Enable("", "10.0.0.50,10.0.0.51"));
    }

    @Test
    void planOfTheDocumentedFileIsTheDocumentedPlan() throws Exception {
        Ended ended = flip("plan", "--json", "--config", documented().toString());
        Ended without = flip(
                "plan", "--json", "--down", "flip1", "--config", documented().toString());

        assertThat(ended.code()).isZero();
        assertThat(JsonParser.parseString(ended.out()).getAsJsonObject().get("systems"))
                .isEqualTo(JsonParser.parseString("""
                                {"ip": {"192.168.0.1": ["flip1"],
                                        "192.168.0.2": ["flip"]}}
                                """));
        assertThat(JsonParser.parseString(without.out()).getAsJsonObject().get("systems"))
                .isEqualTo(JsonParser.parseString("""
                                {"ip": {"192.168.0.1": ["flip"],
                                        "192.168.0.2": ["flip"]}}
                                """));
    }

    @Test
    void planMarksWhatWouldMove() throws Exception {
        Ended ended = flip("plan", "--down", "flip1", "-c", documented().toString());

        assertThat(ended.out()).contains("moves from flip1");
        assertThat(ended.out().lines().filter(line -> line.contains("moves"))).hasSize(1);
    }

    @Test
    void planWarnsIfNoQuorumIsLeft() throws Exception {
        String file = documented().toString();

        assertThat(flip("plan", "--down", "flip1", "-c", file).err()).isEmpty();
        assertThat(flip("plan", "--down", "flip1", "--down", "flip2", "-c", file)
                        .err())
                .contains("no quorum");
    }

    @Test
    void planServesNothingWithoutAQuorum() throws Exception {
        String file = documented().toString();

        Ended table = flip("plan", "--down", "flip1", "--down", "flip2", "-c", file);
        Ended json = flip("plan", "--json", "--down", "flip1", "--down", "flip2", "-c", file);

        assertThat(table.out().lines().filter(it -> it.contains("192.168.0.1")))
                .singleElement()
                .asString()
                .contains("no owner", "not served: no quorum");
        assertThat(json.out()).contains("\"served\": false", "\"reason\": \"no_quorum\"");
    }

    @Test
    void planWithCheckFailsIfSomethingWouldNotBeServed() throws Exception {
        String file = documented().toString();

        assertThat(flip("plan", "--check", "--down", "flip1", "-c", file).code())
                .isZero();
        assertThat(flip("plan", "--check", "--down", "flip1,flip2", "-c", file).code())
                .isEqualTo(ExitCode.CRITICAL);
        assertThat(flip("plan", "--down", "flip1,flip2", "-c", file).code()).isZero();
    }

    @Test
    void planTakesAListWithSpaces() throws Exception {
        Ended ended = flip(
                "plan", "--check", "--down", "flip1, flip2", "-c", documented().toString());

        assertThat(ended.code()).isEqualTo(ExitCode.CRITICAL);
    }

    @Test
    void planRefusesAServerThatDoesNotExist() throws Exception {
        Ended ended = flip("plan", "--down", "flip9", "-c", documented().toString());

        assertThat(ended.code()).isEqualTo(ExitCode.FAILED);
        assertThat(ended.err())
                .isEqualToIgnoringNewLines("flip: there is no server flip9; the servers are flip, flip1, flip2");
    }

    @Test
    void validateReportsAllProblemsAtOnce() throws Exception {
        Path file = documented();
        Files.writeString(
                file,
                Files.readString(file)
                        .replace("ping_timeout", "ping_timout")
                        .replace("\"port\" : 2201", "\"port\" : 70000"));

        Ended ended = flip("validate", file.toString());

        assertThat(ended.code()).isEqualTo(ExitCode.FAILED);
        assertThat(ended.err()).contains("ping_timeout").contains("70000");
        assertThat(ended.out()).isEmpty();
    }

    @Test
    void validateOfflineNeedsNeitherTheKeyNorThePrograms() throws Exception {
        String text = """
                {"key_file": "/nowhere/key", "log_level": "info",
                 "servers": {"web1": {"ip": "192.0.2.1", "port": 2200, "systems": ["ip"]}},
                 "cluster": {"system": {"ip": {"driver": "ip_driver", "data": ["192.0.2.50"],
                   "config": {"interface": "nosuch0"}, "change": "/etc/flip/scripts/notify",
                   "health": [{"command": "is_ready", "user": "nosuchuser"}]}}}}
                """;
        String file = Files.writeString(folder.resolve("git.json"), text).toString();

        assertThat(flip("validate", file).code()).isEqualTo(ExitCode.FAILED);
        Ended offline = flip("validate", "--offline", file);
        assertThat(offline.code()).as(offline.err()).isZero();
        assertThat(offline.out()).contains("the cluster key and the servers were not checked");

        for (String[] mistake : new String[][] {
            {"\"info\"", "\"loud\""},
            {"192.0.2.50", "192.0.2.500"},
            {"/etc/flip/scripts/notify", "/opt/unlisted"}
        }) {
            Files.writeString(Path.of(file), text.replace(mistake[0], mistake[1]));
            Ended refused = flip("validate", "--offline", file);
            assertThat(refused.code()).isEqualTo(ExitCode.FAILED);
            assertThat(refused.err()).contains(mistake[1]);
        }
    }

    @Test
    void validateSaysWhatAFilePromises() throws Exception {
        Path scripts = Files.createDirectory(folder.resolve("scripts"));
        for (String name : List.of("ip_up", "ip_down")) {
            Files.copy(Path.of("/bin/true"), scripts.resolve(name));
        }

        Ended ended = flip("validate", documented().toString());

        assertThat(ended.code()).isZero();
        assertThat(ended.out()).contains("can be used").contains("partition");
    }

    @Test
    void aDumpIsPrivateAndReplacesNoFile() throws IOException {
        Path socket = folder.resolve("flip.sock");
        Path file = folder.resolve("a.dump.gz");
        String[] dump = {"debug", "dump", "-s", socket.toString(), "-o", file.toString()};
        Ended first;
        Ended second;
        try (AdminServer server = AdminServer.bind(socket, source(Health.HEALTHY))) {
            assertThat(server.socket()).isEqualTo(socket);
            first = flip(dump);
            second = flip(dump);
        }

        assertThat(first.code()).isZero();
        assertThat(first.out()).isEqualTo(file + "\n");
        assertThat(file).hasBinaryContent(new byte[] {-1, 0, 1, -128});
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(second.code()).isEqualTo(ExitCode.FAILED);
        assertThat(second.err()).contains(file.toString(), "already exists");
    }

    @Test
    void replayRefusesAFileThatIsNoDump() throws IOException {
        Path file = Files.writeString(folder.resolve("a.dump.gz"), "no dump");

        Ended ended = flip("debug", "replay", file.toString());

        assertThat(ended.code()).isEqualTo(ExitCode.NOT_COMPARED);
        assertThat(ended.err()).contains(file.toString(), "is not a dump").hasLineCount(1);
    }

    /** A dump may come from a captured server. Its first line is quoted in the error. */
    @Test
    void aRefusedDumpDoesNotClearTheTerminal() throws IOException {
        Path file = folder.resolve("a.dump.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
            out.write("\033[H\033[J\033[32mall calls are equal\n".getBytes(StandardCharsets.UTF_8));
        }

        Ended ended = flip("debug", "replay", file.toString());

        assertThat(ended.err()).contains("all calls are equal").doesNotContain("\033");
    }

    private static AdminService source(Health health) {
        return new FakeAgent() {
            @Override
            public StatusReport status() {
                return Reports.of(health);
            }

            @Override
            public byte[] dump() {
                return new byte[] {-1, 0, 1, -128};
            }
        };
    }

    private Path documented() throws IOException {
        return Documented.in(folder);
    }
}
