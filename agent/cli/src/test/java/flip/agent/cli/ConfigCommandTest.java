package flip.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.agent.api.ConfigReport;
import flip.agent.api.FakeAgent;
import flip.agent.cli.common.ExitCode;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.edit.ConfigEdit;
import flip.agent.http.AdminServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code flip config} with a configuration that somebody with the key has shaped. */
class ConfigCommandTest {
    private static final String SYSTEM = """
            {"key": "a key of sixteen or more",
             "servers": {"a": {"ip": "127.0.0.1", "port": 1, "systems": ["job"]}},
             "cluster": {"system": {"job": {"alive": "up", "down": "down", "data": ["1"]%s}}}}
            """;

    private final Path file;
    private final StringWriter said = new StringWriter();

    ConfigCommandTest(@TempDir Path folder) throws IOException {
        file = Files.writeString(folder.resolve("flip.json"), SYSTEM.formatted(""));
    }

    private record Agent(ConfigReport config) implements FakeAgent {}

    /** Runs the command while the system has these further keys. Returns the exit code. */
    private int config(String keys, String... options) throws Exception {
        return run(SYSTEM.formatted(keys), options);
    }

    private int run(String inForce, String... options) throws Exception {
        ConfigReport report = new ConfigReport(2, "", "a", file.toString(), new ConfigEdit(inForce).json(), List.of());
        try (AdminServer server = AdminServer.bind(file.resolveSibling("s"), new Agent(report))) {
            List<String> words =
                    new ArrayList<>(List.of("config", "-s", server.socket().toString()));
            words.addAll(List.of(options));
            PrintWriter out = new PrintWriter(said);
            return Commands.run(words.toArray(new String[0]), (config, id) -> 77, out, out);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ", \"health\": [{\"command\": [\"/bin/sh\", \"-c\", \"id\"]}]",
                ", \"change\": [\"/bin/sh\", \"-c\", \"id\"]",
                ", \"fence\": \"/bin/sh\", \"fence_timeout\": 1000"
            })
    void aNewProgramIsSavedOnlyWithConsent(String keys) throws Exception {
        assertThat(config(keys, "--save")).isEqualTo(ExitCode.USAGE);
        assertThat(said.toString()).contains("may run as root", "  /bin/sh");
        assertThat(file).content().doesNotContain("/bin/sh");

        assertThat(config(keys, "--save", "--yes")).isZero();
        assertThat(file).content().contains("/bin/sh");
        assertThat(config(keys + ", \"retries\": 7", "--save")).isZero();
    }

    @Test
    void aJobThatBecomesAHookNeedsConsentBecauseItThenGetsArguments() throws Exception {
        Files.writeString(file, SYSTEM.formatted(", \"run\": \"/bin/sh\""));

        assertThat(config(", \"change\": \"/bin/sh\"", "--save")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void aCommandLineAsTheWitnessIsSavedOnlyWithConsent() throws Exception {
        JsonObject inForce = JsonParser.parseString(SYSTEM.formatted("")).getAsJsonObject();
        inForce.getAsJsonObject("servers").add("b", JsonParser.parseString("{ip: '127.0.0.2', port: 2201}"));
        inForce.add("witness", JsonParser.parseString("{program: ['/bin/sh', '-c', 'id']}"));

        assertThat(run(inForce.toString(), "--save")).as("%s", said).isEqualTo(ExitCode.USAGE);

        assertThat(said.toString()).contains("may run as root", "  /bin/sh");
    }

    @ParameterizedTest
    @ValueSource(strings = {"[\"/bin/probe\", \"hunter2\"]", "[\"/bin/probe hunter2\"]"})
    void withoutAQuestionTheArgumentsOfANewProgramAreNotPrinted(String program) throws Exception {
        String keys = ", \"change\": " + program;

        config(keys, "--diff");
        config(keys, "--save");
        config(keys, "--save", "--yes");

        assertThat(said.toString()).contains("  /bin/probe ***").doesNotContain("hunter2");
        assertThat(file).content().contains("hunter2");
    }

    /** To add the missing timeout, or to mend the spelling, would offer the program. */
    @ParameterizedTest
    @ValueSource(strings = {"fence", "fense"})
    void aProgramWithoutEffectIsNotSaved(String key) throws Exception {
        String driven =
                "\"driver\": \"ip_driver\", \"kernel_lease\": true, \"no_quorum_policy\": \"stop\", \"config\": {\"interface\": \"eth0\"}";
        String inForce = SYSTEM.formatted(", \"%s\": [\"/bin/sh\", \"-c\", \"id\"]".formatted(key))
                .replace("\"alive\": \"up\", \"down\": \"down\"", driven)
                .replace("[\"1\"]", "[\"192.0.2.1/24\"]");

        assertThat(run(inForce, "--save", "--yes")).isEqualTo(ExitCode.FAILED);

        assertThat(said.toString()).contains("cannot save", "job." + key);
        assertThat(file).hasContent(SYSTEM.formatted(""));
    }

    @Test
    void controlCharactersReachNeitherTheTerminalNorTheFile() throws Exception {
        String keys = ", \"config\": {\"note\": \"\\u009b8m\\u202e\\u007f\"}";

        config(keys);
        config(keys, "--save");

        assertThat(List.of(said.toString(), Files.readString(file)))
                .allMatch(it -> it.contains("\"\\u009b8m\\u202e\\u007f\""));
    }

    @Test
    void anotherServerOnThisAddressChangesNeitherDataDirNorId() throws Exception {
        String spare = "\"servers\": {\"b\": {\"ip\": \"127.0.0.1\", \"port\": 2, \"voter\": false}, ";
        String inForce = SYSTEM.formatted("").replace("\"servers\": {", spare);

        assertThat(run(inForce, "--save", "--yes")).isEqualTo(ExitCode.FAILED);
        assertThat(said.toString()).contains("First add \"data_dir\"");

        Files.writeString(file, SYSTEM.formatted("").replaceFirst("\\{", "{\"data_dir\": \"data\", "));
        assertThat(run(inForce, "--save")).isEqualTo(ExitCode.FAILED);
        assertThat(said.toString()).contains("First add \"id\"");

        Files.writeString(file, Files.readString(file).replaceFirst("\\{", "{\"id\": \"a\", "));
        assertThat(run(inForce, "--save")).isZero();
    }

    @Test
    void aServerWithTheNameOfThisHostDoesNotTakeItsPlace() throws Exception {
        String host = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        String spare = "\"servers\": {\"%s\": {\"ip\": \"192.0.2.1\", \"port\": 2, \"voter\": false}, ";
        String inForce = SYSTEM.formatted("").replace("\"servers\": {", spare.formatted(host));

        assertThat(run(inForce, "--save", "--yes")).isEqualTo(ExitCode.FAILED);

        assertThat(said.toString()).contains("First add \"id\": \"a\"");

        // The same if the addresses of this host no longer tell the id of the former file.
        String elsewhere = SYSTEM.formatted("").replace("127.0.0.1", "192.0.2.7");
        Files.writeString(file, elsewhere);
        assertThat(run(inForce.replace("127.0.0.1", "192.0.2.7"), "--save", "--yes"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(file).hasContent(elsewhere);
    }

    @Test
    void noAnswerIsSavedFromASocketThatOthersCanReplace() throws Exception {
        Files.setPosixFilePermissions(file.resolveSibling(""), PosixFilePermissions.fromString("rwxrwxrwx"));

        assertThat(config(", \"retries\": 7", "--save")).isEqualTo(ExitCode.FAILED);

        assertThat(said.toString()).contains("chmod go-w");
        assertThat(file).hasContent(SYSTEM.formatted(""));
    }

    @Test
    void settingsOfOneServerAreNeverTakenFromAnAnswerAndTheOldFileIsPrivate() throws Exception {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));

        assertThat(run(SYSTEM.formatted("").replaceFirst("\\{", "{\"scripts_dir\": \"/tmp\", "), "--save"))
                .isZero();

        assertThat(file).content().doesNotContain("scripts_dir");
        assertThat(Files.getPosixFilePermissions(file.resolveSibling("flip.json.old")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void aSecondSaveKeepsTheCopyOfWhatTheFirstHasReplaced() throws Exception {
        String edited = SYSTEM.formatted("").replaceFirst("\\{", "{\"ping_timeout\": 9000, ");
        Files.writeString(file, edited);

        assertThat(run(SYSTEM.formatted(""), "--save")).isZero();
        assertThat(run(SYSTEM.formatted(""), "--save")).isZero();

        assertThat(file).content().doesNotContain("9000");
        assertThat(file.resolveSibling("flip.json.old")).hasContent(edited);
    }

    @Test
    void aWordWithAnAtSignNamesNoFile() throws Exception {
        assertThat(config("", "@" + file)).isEqualTo(ExitCode.USAGE);
        assertThat(said.toString()).contains("@" + file).doesNotContain("sixteen");
    }

    @Test
    void noFileIsSavedWithWhichTheServerWouldNotStart() throws Exception {
        assertThat(run(SYSTEM.formatted("").replace("\"a\": {", "\"b\": {"), "--save"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(file).hasContent(SYSTEM.formatted(""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"key\": \"the former key, as long\"",
                "\"keys\": [\"the former key, as long\"]",
                "\"key_file\": \"key\""
            })
    void theKeyInForceIsSavedWhereTheFileHasItsKey(String written) throws Exception {
        Path keyFile = Files.writeString(file.resolveSibling("key"), "the former key, as long\n");
        Files.setPosixFilePermissions(keyFile, PosixFilePermissions.fromString("rw-------"));
        Files.writeString(
                file,
                SYSTEM.formatted("")
                        .replace("\"key\": \"a key of sixteen or more\"", written + ", \"data_dir\": \"data\""));
        Files.writeString(
                Files.createDirectory(file.resolveSibling("data")).resolve("keys"), "[\"the key that is in force\"]");

        assertThat(config("", "--save")).as("%s", said).isZero();

        ReadResult saved = ConfigurationFile.read(file, new LocalIdSource.Named("a"), false);
        assertThat(((ReadResult.Accepted) saved).settings().keys().values())
                .containsExactly("the key that is in force");
        assertThat(file).content().contains(written.substring(0, written.indexOf(':')));
        assertThat(Files.getPosixFilePermissions(keyFile)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(said.toString()).doesNotContain("the key that is in force");
    }
}
