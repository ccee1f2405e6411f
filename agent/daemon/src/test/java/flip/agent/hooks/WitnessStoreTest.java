package flip.agent.hooks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.Settings;
import flip.agent.script.ScriptResolver;
import flip.membership.WitnessAnswer;
import flip.membership.WitnessRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Claims through real programs, among them the shipped scripts. */
class WitnessStoreTest {
    private static final Path SCRIPTS =
            Path.of(System.getProperty("flip.repository", "../.."), "scripts").toAbsolutePath();
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    private Path folder;

    private ProgramRunner programs;

    @BeforeEach
    void open() {
        String text =
                "{\"key\": \"correct horse battery\", \"scripts_dir\": \".\", \"servers\": {\"a\": {\"ip\": \"127.0.0.1\", \"port\": 1}}}";
        Path file = folder.resolve("flip.json");
        Settings settings = ((ReadResult.Accepted)
                        ConfigurationFile.read(text, file, new LocalIdSource.Anyone(), false))
                .settings();
        programs = new ProgramRunner(new ScriptResolver(List.of(folder)), settings, file);
    }

    @AfterEach
    void close() {
        programs.close();
    }

    @Test
    void theLastLineIsTheAnswer() throws IOException {
        program("echo 'a warning' >&2; echo \"$1=$2\"; echo");

        assertThat(claim("a.1")).isEqualTo(new WitnessAnswer.Stored(7, "flip-1=a.1"));
    }

    @Test
    void aFailureOrNonsenseIsUnknown() throws IOException {
        program("echo \"$2\"; exit 3");
        assertThat(failure()).contains("exit code 3");

        program("true");
        assertThat(failure()).contains("printed nothing");

        program("yes '<html> a page' | head -n 100000");
        assertThat(failure()).contains("in place of the stored value").hasSizeLessThan(200);
    }

    @Test
    void aProgramThatHangsIsUnknownAfterTheTimeout() throws IOException {
        program("echo \"$2\"; exec sleep 600");

        assertThat(start("a.1", Duration.ofMillis(200)).join())
                .isInstanceOfSatisfying(
                        WitnessAnswer.Unknown.class,
                        it -> assertThat(it.reason()).contains("within 200 ms"));
    }

    @Test
    void argumentsThatTheOwnFileLacksAreRefused() throws IOException {
        program("echo \"$3\"");
        WitnessRequest.Claim claim =
                new WitnessRequest.Claim(7, TIMEOUT, ImmutableList.of("claim", "--evil"), "flip-1", "a.1");

        assertThat(new WitnessStore(programs).claim(claim).join().toString()).contains("with these arguments");
    }

    @Test
    void aFolderHasOneWinnerOfARace() throws IOException {
        Path claims = Files.createDirectory(folder.resolve("claims"));
        shipped("witness_dir", "directory=" + claims);

        List<CompletableFuture<WitnessAnswer>> race =
                IntStream.range(0, 8).mapToObj(it -> start("s." + it, TIMEOUT)).toList();
        List<WitnessAnswer> answers = race.stream().map(CompletableFuture::join).toList();

        assertThat(answers)
                .containsOnly(new WitnessAnswer.Stored(
                        7, Files.readString(claims.resolve("flip-1")).strip()));
        assertThat(claims.toFile().list()).containsExactly("flip-1");
    }

    @Test
    void aMissingFolderIsNotMade() throws IOException {
        shipped("witness_dir", "directory=" + folder.resolve("unmounted"));

        assertThat(failure()).contains("is it mounted?");
        assertThat(folder.resolve("unmounted")).doesNotExist();
    }

    @Test
    void aFileOfCredentialsMustBePrivateAndIsNeverQuoted() throws IOException {
        Path conf = shipped("witness_s3", "secret_key= hunter2");
        assertThat(failure()).contains("has an error").doesNotContain("hunter2");

        Files.setPosixFilePermissions(conf, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(failure()).contains("mode 600");
    }

    @Test
    void theForcedCommandTakesOnlyClaims() throws IOException {
        for (String command : List.of("", "flip-1", "claim a", "flip-/../claim a", "flip-1 a;id", "flip-1 a b")) {
            forcedCommand(command);
            assertThat(failure()).as(command).containsPattern("bad NAME|bad VALUE|only NAME VALUE");
        }

        forcedCommand("flip-1 b.2");
        assertThat(claim("a.1")).isEqualTo(new WitnessAnswer.Stored(7, "b.2"));
    }

    @Test
    void aBucketKeepsTheFirstValueAndARefusalNamesOnlyItsCode() throws IOException {
        Map<String, String> objects = new ConcurrentHashMap<>();
        HttpServer bucket = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        bucket.createContext("/", exchange -> serve(exchange, objects));
        bucket.start();
        try {
            String conf = "url=http://localhost:%d/pail/\nsecret_key=s\naccess_key="
                    .formatted(bucket.getAddress().getPort());
            shipped("witness_s3", conf + "good");
            assertThat(List.of(claim("a.1"), claim("b.2"))).containsOnly(new WitnessAnswer.Stored(7, "a.1"));
            assertThat(objects).containsOnlyKeys("/pail/flip-1");

            shipped("witness_s3", conf + "expired");
            assertThat(failure()).contains("HTTP 403 InvalidAccessKeyId").doesNotContain("expired", "pail");
        } finally {
            bucket.stop(0);
        }
    }

    /** Answers like S3, but checks no signature. */
    private static void serve(HttpExchange exchange, Map<String, String> objects) throws IOException {
        String name = exchange.getRequestURI().getPath();
        String signature = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
        if (!signature.startsWith("AWS4-HMAC-SHA256 Credential=good/")) {
            reply(exchange, 403, "<Error><Code>InvalidAccessKeyId</Code><Key>" + signature + "</Key></Error>");
        } else if (exchange.getRequestMethod().equals("GET")) {
            reply(exchange, 200, objects.getOrDefault(name, ""));
        } else if (objects.containsKey(name) && exchange.getRequestHeaders().containsKey("If-None-Match")) {
            reply(exchange, 412, "");
        } else {
            objects.put(name, new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            reply(exchange, 200, "");
        }
    }

    private static void reply(HttpExchange exchange, int status, String body) throws IOException {
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(body.getBytes(UTF_8));
        exchange.close();
    }

    /** Makes the program act as sshd does when a client sends this command. */
    private void forcedCommand(String command) throws IOException {
        program("cd '%s' && SSH_ORIGINAL_COMMAND='%s' exec '%s/lib/witness_claim.sh'"
                .formatted(folder, command, SCRIPTS));
    }

    /** Makes a shipped script the program, and returns its file of settings. */
    private Path shipped(String script, String settings) throws IOException {
        Path conf = Files.writeString(folder.resolve("conf"), settings + "\n");
        Files.setPosixFilePermissions(conf, PosixFilePermissions.fromString("rw-------"));
        program("no_proxy='*' WITNESS_CONF='%s' exec '%s/%s.sh' \"$@\"".formatted(conf, SCRIPTS, script));
        return conf;
    }

    private void program(String line) throws IOException {
        Path file = Files.writeString(folder.resolve("claim"), "#!/bin/sh\n" + line + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private String failure() {
        WitnessAnswer answer = claim("a.1");
        assertThat(answer).isInstanceOf(WitnessAnswer.Unknown.class);
        return ((WitnessAnswer.Unknown) answer).reason();
    }

    private WitnessAnswer claim(String value) {
        return start(value, TIMEOUT).join();
    }

    private CompletableFuture<WitnessAnswer> start(String value, Duration timeout) {
        return new WitnessStore(programs)
                .claim(new WitnessRequest.Claim(7, timeout, ImmutableList.of("claim"), "flip-1", value));
    }
}
