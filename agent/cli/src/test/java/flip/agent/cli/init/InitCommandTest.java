package flip.agent.cli.init;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The configuration of a new cluster: how an operator asks for it, and what is written. */
class InitCommandTest {
    private static final String SERVERS = "web1=10.0.0.1 web2=10.0.0.2 arbiter=10.0.0.3";
    private static final String PAIR = "web1=10.0.0.1 web2=10.0.0.2";
    private static final String REST = " --address 10.0.0.50 --interface eth0";

    @TempDir
    private Path folder;

    private record Ended(int code, String out, String failure) {}

    private Path file() {
        return folder.resolve("flip.json");
    }

    private Ended init(String line) {
        return init(line, Optional.empty());
    }

    /** Runs the command, on a terminal where there are answers. */
    private Ended init(String line, Optional<String> answers) {
        byte[] typed = answers.orElse("").getBytes(StandardCharsets.UTF_8);
        StringWriter out = new StringWriter();
        StringWriter failure = new StringWriter();
        List<String> arguments = new ArrayList<>(List.of("-o", file().toString()));
        arguments.addAll(List.of(line.split(" ")));
        arguments.removeIf(String::isEmpty);
        int code = new CommandLine(new InitCommand(new ByteArrayInputStream(typed), answers::isPresent))
                .setOverwrittenOptionsAllowed(true)
                .setOut(new PrintWriter(out))
                .setExecutionExceptionHandler((thrown, command, all) -> {
                    failure.write(String.valueOf(thrown.getMessage()));
                    return ((CliException) thrown).exitCode();
                })
                .execute(arguments.toArray(String[]::new));
        return new Ended(code, out.toString(), failure.toString());
    }

    private String written() throws IOException {
        return Files.readString(file());
    }

    @Test
    void aProfileIsTheOnlyTimingInTheFile() throws IOException {
        assertThat(init(PAIR + " --witness ssh --profile slow" + REST).failure())
                .contains("profile", "vm");

        assertThat(init(PAIR + " --witness ssh --profile vm" + REST).code()).isZero();

        assertThat(written()).contains("\"profile\": \"vm\"").doesNotContain("ping_timeout");
    }

    @Test
    void mailNeedsAServerASenderAndARecipient() throws IOException {
        String line = PAIR + " --witness ssh" + REST + " --mail-to ann@example.com,bob@example.com";
        assertThat(init(line).failure()).contains("--mail-server");
        assertThat(init(line + " --mail-server mail.example.com:x").failure()).contains("not a mail server");

        assertThat(init(line + " --mail-server mail.example.com:587").code()).isZero();

        assertThat(written())
                .contains(
                        "\"alert\": \"alert_mail smtp://mail.example.com:587 flip@example.com ann@example.com bob@example.com\"");
    }

    @Test
    void aUnitNeedsNoAddress() throws IOException {
        Ended ended = init(SERVERS + " --unit worker.service");

        assertThat(ended.out())
                .contains("One of web1 and web2 runs worker.service.", "systemctl disable worker.service");
        assertThat(written())
                .contains("\"systems\": [\"service\"]", "\"unit\": \"worker.service\"")
                .doesNotContain("ip_driver");
    }

    @Test
    void aUnitKeepsItsAddressesTogether() throws IOException {
        init(SERVERS + REST + " --address 10.0.0.51 --unit app.service");

        assertThat(written()).contains("\"type\": \"singleton\"", "ip_driver", "\"unit\": \"app.service\"");
    }

    @Test
    void aUnitIsRefusedWhereItCannotWork() {
        assertThat(init(SERVERS + " --unit worker").failure()).contains("full name");
        assertThat(init(SERVERS + " --unit a.service --check http://127.0.0.1/").failure())
                .contains("every standby", "\"check\": {\"http\": ");
        assertThat(init(PAIR + " --unit a.service --witness gateway=10.0.0.254").failure())
                .contains("storage witness");
    }

    @Test
    void severalAddressesKeepTheirFailback() throws IOException {
        assertThat(init(PAIR + " --witness ssh" + REST + " --address 10.0.0.51").code())
                .isZero();

        assertThat(written()).doesNotContain("failback");
    }

    @Test
    void aRefusedClusterLeavesNoFolder() {
        Ended ended = init("a=10.0.0.1" + REST + " -o " + folder.resolve("new/flip.json"));

        assertThat(ended.code()).isNotZero();
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void theWholeConfigurationIsSafe() throws IOException {
        Ended ended = init(SERVERS + REST);

        assertThat(ended.code()).isZero();
        assertThat(JsonParser.parseString(written().replaceFirst("\"key\": \"[\\w-]{43}\"", "\"key\": \"K\"")))
                .isEqualTo(JsonParser.parseString("""
                                {"key": "K", "admin": {"http": {"ip": "127.0.0.1", "port": 2280}},
                                 "servers": {
                                   "web1": {"ip": "10.0.0.1", "port": 2200, "systems": ["ip"]},
                                   "web2": {"ip": "10.0.0.2", "port": 2200, "systems": ["ip"]},
                                   "arbiter": {"ip": "10.0.0.3", "port": 2200}},
                                 "cluster": {"system": {"ip": {
                                   "data": ["10.0.0.50"],
                                   "config": {"interface": "eth0"},
                                   "failback": "manual",
                                   "driver": "ip_driver",
                                   "kernel_lease": true,
                                   "no_quorum_policy": "stop"}}}}
                                """));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
                .isEqualTo("rw-------");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                SERVERS + REST,
                SERVERS + " --elections-only",
                PAIR + " --witness ssh" + REST,
                PAIR + " --witness dir --elections-only",
                PAIR + " --witness gateway=10.0.0.254" + REST,
                "a=10.0.0.1,10.1.0.1 b=10.0.0.2,10.1.0.2 --witness gateway=10.0.0.254 --check http://localhost/" + REST,
                "a=10.0.0.1,10.1.0.1 b=10.0.0.2,10.1.0.2 --witness gateway=fe80::1" + REST,
                "a=a.example b=b.example c=c.example --no-arbiter --port 1" + REST,
                "a=fd00::1 b=fd00::2 c=fd00::3 d=fd00::4 --address fd00::50/64,10.0.0.9/24" + " --interface bond0.7",
                "\"=10.0.0.1 \\=10.0.0.2 \u00e9=10.0.0.3" + REST
            })
    void validateFindsNothingToSay(String line) {
        assertThat(init(line).code()).isZero();

        ReadResult reading = ConfigurationFile.read(file(), new LocalIdSource.Anyone(), true);

        assertThat(reading).isInstanceOf(ReadResult.Accepted.class);
        assertThat(reading.problems()).isEmpty();
    }

    @Test
    void aPairWithAStoreHasTimeForASlowClaim() throws IOException {
        Ended ended = init(PAIR + " --witness s3" + REST);

        assertThat(written())
                .contains("\"witness\": {\"program\": \"witness_s3\"}", "\"ping_timeout\": 1500")
                .contains("\"10.0.0.2\", \"port\": 2200, \"systems\": [\"ip\"]}");
        assertThat(ended.out()).contains("/etc/flip/witness_s3.conf").doesNotContain("only votes");
    }

    @Test
    void twoServersOnATerminalLeadToTheChoiceOfAWitness() throws IOException {
        Ended ended = init(PAIR + REST, Optional.of("gateway\ngateway=10.0.0.254\n"));

        assertThat(ended.out())
                .containsSubsequence(
                        "split brain is possible", "name the address of the gateway", "is written", "Weaker guarantee");
        assertThat(written()).contains("{\"gateway\": \"10.0.0.254\", \"accept_two_owners\": true}");
    }

    @Test
    void theAnswerMayAlsoBeAnArbiter() throws IOException {
        Ended ended = init(PAIR + REST, Optional.of("arbiter=10.0.0.3\n"));

        assertThat(ended.out()).contains("arbiter only votes");
        assertThat(written()).doesNotContain("witness");
    }

    @Test
    void aClusterForElectionsHasNoSystem() throws IOException {
        Ended ended = init("--elections-only", Optional.of(SERVERS + "\n"));

        assertThat(ended.out()).contains("flip elect").doesNotContain("address", "only votes");
        assertThat(written()).contains("10.0.0.3").doesNotContain("system");
    }

    @Test
    void eachClusterHasItsOwnKey() throws IOException {
        init(SERVERS + REST);
        String first = written();

        assertThat(init(SERVERS + REST + " --force").code()).isZero();

        assertThat(written()).isNotEqualTo(first).hasSameSizeAs(first);
    }

    @Test
    void aFileThatExistsIsNotReplacedUnasked() throws IOException {
        Files.writeString(file(), "mine");

        Ended ended = init(SERVERS + REST);

        assertThat(ended.code()).isEqualTo(ExitCode.FAILED);
        assertThat(ended.failure()).contains(file().toString(), "--force");
        assertThat(file()).hasContent("mine");
    }

    @Test
    void aReplacedFileBecomesPrivate() throws IOException {
        Files.writeString(file(), "mine");
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-r--r--"));

        assertThat(init("--force " + SERVERS + REST).code()).isZero();

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
                .isEqualTo("rw-------");
        assertThat(folder).isDirectoryNotContaining(path -> path.toString().endsWith(".new"));
    }

    @Test
    void withoutATerminalNothingIsAsked() {
        Ended ended = init(SERVERS + " --address 10.0.0.50");

        assertThat(ended.code()).isEqualTo(ExitCode.USAGE);
        assertThat(ended.failure()).contains("no terminal", "--interface", "flip init web1=");
        assertThat(ended.out()).isEmpty();
        assertThat(file()).doesNotExist();
    }

    @Test
    void aTerminalIsAskedForWhatIsMissingUntilItFits() throws IOException {
        Ended ended = init(
                "--interface eth0", Optional.of("web1=10.0.0.1\n" + SERVERS + "\n10.0.0.1\n10.0.0.50, 10.0.0.51\n"));

        assertThat(ended.code()).isZero();
        assertThat(ended.out())
                .containsSubsequence(
                        "Which servers",
                        "at least two servers, not 1",
                        "Which servers",
                        "Which floating IPs",
                        "is the ip of server web1",
                        "Which floating IPs",
                        "is written")
                .doesNotContain("Which network interface");
        assertThat(written()).contains("[\"10.0.0.50\", \"10.0.0.51\"]");
    }

    @Test
    void withoutAnAnswerNothingIsWritten() {
        Ended ended = init("", Optional.of(SERVERS + "\n"));

        assertThat(ended.code()).isEqualTo(ExitCode.FAILED);
        assertThat(ended.failure()).contains("nothing was written");
        assertThat(folder).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a=10.0.0.1 b=10.0.0.2 --address 10.0.0.50 | two servers need a tiebreaker",
                "a=10.0.0.1 b=10.0.0.2 --witness nfs --address 10.0.0.50 | is not a kind of witness: write ssh, s3",
                "a=10.0.0.1 b=10.0.0.2 --witness gateway --address 10.0.0.50 | as in gateway=10.0.0.254",
                "a=10.0.0.1 b=10.0.0.2 --witness gateway=10.0.0.2 --address 10.0.0.50 | cannot be the gateway",
                "a=10.0.0.1 b=10.0.0.2 --witness gateway=10.0.0.50 --address 10.0.0.50 | a server or a"
                        + " floating IP",
                "a=10.0.0.1 b=10.0.0.2 c=10.0.0.3 --witness s3 --address 10.0.0.50 | leave --witness out",
                "a=10.0.0.1 b c=10.0.0.3 --address 10.0.0.50 | \"b\" is not a server: write NAME=IP",
                "a=10.0.0.1 =10.0.0.2 c=10.0.0.3 --address 10.0.0.50 | id has 1 to 64 bytes",
                "a=10.0.0.1 b= c=10.0.0.3 --address 10.0.0.50 | ip must be a string",
                "a=10.0.0.1 b=10.0.0.300 c=10.0.0.3 --address 10.0.0.50 | \"10.0.0.300\" is not an" + " address",
                "a=10.0.0.1 b=10.0.0.2:99 c=10.0.0.3 --address 10.0.0.50 | is not an address",
                "a=10.0.0.1 a=10.0.0.2 c=10.0.0.3 --address 10.0.0.50 | have the name a",
                "a=10.0.0.1 b=10.0.0.1 c=10.0.0.3 --address 10.0.0.50 | has the same ip and port",
                "a=10.0.0.1 b=10.0.0.2 c=10.0.0.3 --address 10.0.0.2/24 | is the ip of server b",
                "a=10.0.0.1 b=10.0.0.2 c=10.0.0.3 --address 10.0.0 | is not an IPv4 or IPv6 address",
                "a=10.0.0.1 b=10.0.0.2 c=10.0.0.3 --address web | is not an IPv4 or IPv6 address",
                "a=10.0.0.1 b=10.0.0.2 c=10.0.0.3 --address 10.0.0.5/33 | is not a prefix length",
                "a=10.0.0.1 b=10.0.0.2 c=10.0.0.3 --address 10.0.0.5,10.0.0.5/24 | is the same",
                "a=10.0.0.1 b=10.0.0.2 c=10.0.0.3 --address 127.0.0.2 | cannot move",
                "a=10.0.0.1 b=10.0.0.2 c=10.0.0.3 --elections-only | cannot be combined with --address,"
                        + " --interface or --check",
                "a=10.0.0.1 b=10.0.0.2 c=10.0.0.3 --address 10.0.0.5 --interface e:1 | not the name of" + " a network",
                "a=10.0.0.1 b=10.0.0.2 c=10.0.0.3 --address 10.0.0.5 --interface e,f | not the name of" + " a network",
                "a=10.0.0.1 b=10.0.0.2 c=10.0.0.3 --address 10.0.0.5 --port 0 | 1 to 65535, not 0"
            })
    void badInputIsRefusedInOneSentence(String line, String sentence) {
        Ended ended = init((line.contains("--interface") ? "" : "--interface eth0 ") + line);

        assertThat(ended.code()).isEqualTo(ExitCode.USAGE);
        assertThat(ended.failure()).contains(sentence).hasLineCount(1);
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aPlaceWhereNothingCanBeWrittenIsRefusedBeforeTheQuestions() {
        Ended ended = init("-o " + folder.resolve("no/such/flip.json"), Optional.of(""));

        assertThat(ended.code()).isEqualTo(ExitCode.FAILED);
        assertThat(ended.failure()).contains("cannot be written", "-o");
        assertThat(ended.out()).isEmpty();
    }

    @Test
    void aFolderIsNotReplaced() {
        Ended ended = init("--force -o " + folder, Optional.of(""));

        assertThat(ended.failure()).contains("is a directory");
    }

    @Test
    void aServerMayHaveSeveralAddresses() throws IOException {
        Ended ended = init(REST, Optional.of("a=10.0.0.1,10.1.0.1,b=10.0.0.2,10.1.0.2, c=10.0.0.3\n"));

        assertThat(ended.failure()).isEmpty();
        assertThat(written()).contains("\"ip\": [\"10.0.0.2\", \"10.1.0.2\"]", "\"ip\": \"10.0.0.3\"");
        assertThat(ended.out()).contains("root@10.0.0.2:");
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1, listed twice",
        "10.0.0.2, same ip and port",
        "10.0.0.50, the ip of server a",
        "fd00::1, mixes IPv4 and IPv6",
        "a.example, only addresses"
    })
    void aSecondAddressIsCheckedToo(String second, String error) {
        Ended ended = init("a=10.0.0.1," + second + " b=10.0.0.2 c=10.0.0.3" + REST);

        assertThat(ended.failure()).contains(error);
    }

    @Test
    void aCheckIsWrittenAndAWrongOneIsRefused() throws IOException {
        assertThat(init(SERVERS + REST + " --check localhost:80").failure()).contains("--check", "http://127.0.0.1/");
        assertThat(file()).doesNotExist();

        assertThat(init(SERVERS + REST + " --check http://127.0.0.1:8404/health")
                        .code())
                .isZero();
        assertThat(written()).contains("\"health\": [{\"http\": \"http://127.0.0.1:8404/health\"}],");
    }

    @ParameterizedTest
    @CsvSource({"7, 0, 3", "8, 3, 2"})
    void aLargeClusterHasFiveVoters(int servers, int withoutVote, int spare) throws IOException {
        Ended ended = init(IntStream.rangeClosed(1, servers)
                        .mapToObj(it -> "s" + it + "=10.0.0." + it)
                        .collect(Collectors.joining(" "))
                + REST);

        assertThat(written().lines().filter(it -> it.contains("\"voter\": false")))
                .hasSize(withoutVote)
                .allMatch(it -> it.contains("systems"));
        assertThat(ended.out().replace('\n', ' ')).contains("Any " + spare + " servers may fail");
    }
}
