package flip.agent.witness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.collect.ImmutableList;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.value.Settings;
import flip.agent.hooks.ProgramRunner;
import flip.agent.net.KeyRing;
import flip.membership.protocol.Handoff;
import flip.membership.protocol.View;
import flip.membership.witness.WitnessAnswer;
import flip.membership.witness.WitnessRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Claims through real programs, among them the shipped scripts. */
class WitnessStoreTest {
    private static final Path SCRIPTS =
            Path.of(System.getProperty("flip.repository", "../.."), "scripts").toAbsolutePath();
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    private Path folder;

    private ProgramRunner programs;
    private KeyRing keys = KeyRing.of("correct horse battery");

    @BeforeEach
    void open() {
        String text =
                "{\"key\": \"correct horse battery\", \"scripts_dir\": \".\", \"servers\": {\"a\": {\"ip\": \"127.0.0.1\", \"port\": 1}}}";
        Path file = folder.resolve("flip.json");
        Settings settings = ((ReadResult.Accepted)
                        ConfigurationFile.read(text, file, new LocalIdSource.Anyone(), false))
                .settings();
        programs = ProgramRunner.ofFile(settings, file);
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
        assertThat(failure()).contains("instead of the stored value").hasSizeLessThan(200);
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

        assertThat(store().claim(claim).join().toString()).contains("with these arguments");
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

    /** During a rolling upgrade, one server still runs the script of 1.1.0. */
    @Test
    void aFolderHasOneWinnerOfARaceWithTheScriptOfAnEarlierRelease() throws IOException {
        shipped("witness_dir", "directory=" + folder);
        String current = Files.readAllLines(folder.resolve("claim")).get(1);
        Path earlier = SCRIPTS.resolveSibling("agent/daemon/src/test/resources/witness/witness_claim-1.1.0.sh");
        program("case $2 in old*) cd '%s' && exec sh '%s' \"$@\" ;; esac\n%s".formatted(folder, earlier, current));

        for (int round = 0; round < 10; round++) {
            List<CompletableFuture<WitnessAnswer>> race = List.of(start("new.1", TIMEOUT), start("old.1", TIMEOUT));
            List<WitnessAnswer> answers =
                    race.stream().map(CompletableFuture::join).toList();

            Path claim = folder.resolve("flip-1");
            assertThat(answers)
                    .containsOnly(
                            new WitnessAnswer.Stored(7, Files.readString(claim).strip()));
            Files.delete(claim);
        }
    }

    /** The wrapper of mktemp plays the other host, which replaces the draft as soon as it learns its name. */
    @Test
    void aLinkInPlaceOfTheDraftIsNotWrittenThrough() throws IOException {
        Path own = Files.writeString(folder.resolve("own"), "a file of this host");
        program("name=$(PATH=/usr/bin:/bin mktemp \"$@\") && ln -sf '%s' \"$name\" && echo \"$name\"".formatted(own));
        Files.move(folder.resolve("claim"), folder.resolve("mktemp"));
        shipped("witness_dir", "directory=" + folder);
        String script = Files.readAllLines(folder.resolve("claim")).get(1);
        program("PATH='%s':$PATH %s".formatted(folder, script));

        List<WitnessAnswer> answers = List.of(claim("a.1"), put("flip-2", record(100)));

        assertThat(own).hasContent("a file of this host");
        assertThat(answers).hasOnlyElementsOfType(WitnessAnswer.Unknown.class);
    }

    @Test
    void aLinkInPlaceOfAClaimIsNeitherReadNorWrittenThrough() throws IOException {
        Path own = Files.createDirectory(folder.resolve("own"));
        shipped("witness_dir", "directory=" + folder);

        Files.createSymbolicLink(folder.resolve("flip-1"), own);
        String reason = failure();
        assertThat(own).isEmptyDirectory();
        assertThat(reason).contains("flip-1 is a symbolic link");

        Files.createSymbolicLink(folder.resolve("flip-2"), Files.writeString(own.resolve("key"), "hunter2"));
        assertThat(get("flip-2").toString()).contains("flip-2 is a symbolic link");
    }

    @Test
    void aLinkOnTheWayToTheFolderIsFollowedOnlyOnTheRootFileSystem(@TempDir(factory = Share.class) Path share)
            throws IOException {
        assumeTrue(
                Files.getAttribute(folder, "unix:dev").equals(Files.getAttribute(Path.of("/"), "unix:dev")),
                "the temporary folder is not on the root file system");
        Path claims = Files.createDirectory(share.resolve("claims"));
        shipped(
                "witness_dir",
                "directory=" + Files.createSymbolicLink(folder.resolve("mnt"), folder.relativize(claims)) + "/");
        assertThat(claim("a.1")).isEqualTo(new WitnessAnswer.Stored(7, "a.1"));

        Path own = Files.createDirectory(folder.resolve("own"));
        Files.move(claims, share.resolve("away"));
        Files.createSymbolicLink(claims, own);
        for (Path directory : List.of(claims, folder.resolve("mnt"))) {
            shipped("witness_dir", "directory=" + directory);
            assertThat(failure()).contains(claims + " is a symbolic link");
        }
        assertThat(own).isEmptyDirectory();
    }

    /** Makes a folder on another file system than the root, as a share is. */
    static final class Share implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test) throws IOException {
            return Files.createTempDirectory(Path.of("/dev/shm"), "flip-share").toRealPath();
        }
    }

    @Test
    void aFolderKeepsTheFirstRecordAndReadsAClaim() throws IOException {
        shipped("witness_dir", "directory=" + folder);

        assertKeepsTheFirstRecord();
        assertThat(claim("a.1")).isEqualTo(get("flip-1"));
        assertThat(put("flip-3", record(HandoffCodec.MAX_BYTES)).toString()).contains("over 45000 bytes");
    }

    @Test
    void aRecordCountsOnlyWholeUnderItsNameAndWithItsKey() throws IOException {
        shipped("witness_dir", "directory=" + folder);
        put("flip-1", record(3000));
        String text = Files.readString(folder.resolve("flip-1"));
        Map<String, String> reasons = Map.of(
                text,
                "another cluster or name",
                text.substring(0, text.lastIndexOf('\n')),
                "damaged",
                text.substring(0, 500) + (text.charAt(500) == 'A' ? 'B' : 'A') + text.substring(501),
                "forged",
                text + "?",
                "damaged",
                text.lines().findFirst().orElseThrow().concat("\n").repeat(1000),
                "too long",
                "<html> a page",
                "not a handoff record");

        for (Map.Entry<String, String> each : reasons.entrySet()) {
            Files.writeString(folder.resolve("flip-2"), each.getKey());
            assertThat(get("flip-2").toString()).contains("Invalid", each.getValue());
        }
        keys = KeyRing.of("another secret of the same length");
        assertThat(get("flip-1").toString()).contains("Invalid", "a cluster key that this server lacks");
    }

    @Test
    void aValueThatIsCutShortIsNotStored() throws IOException {
        program("cd '%s' && head -c 10 | '%s/lib/witness_claim.sh' \"$@\"".formatted(folder, SCRIPTS));

        assertThat(put("flip-1", record(100)).toString()).contains("cut short");
        assertThat(get("flip-1")).isEqualTo(new WitnessAnswer.Absent(7));
    }

    @Test
    void aProgramThatPrintsNothingHasNotFoundANameAbsent() throws IOException {
        program("true");

        assertThat(get("flip-1")).isInstanceOf(WitnessAnswer.Unknown.class);
    }

    @Test
    void aMissingFolderIsNotMade() throws IOException {
        shipped("witness_dir", "directory=" + folder.resolve("unmounted"));

        assertThat(failure()).contains("is it mounted?");
        assertThat(folder.resolve("unmounted")).doesNotExist();
    }

    @Test
    void aFileOfCredentialsMustBePrivateAndIsNeverQuoted() throws IOException {
        Path conf = shipped("witness_s3", "secret_key='hunter2");
        assertThat(failure()).contains("has an error").doesNotContain("hunter2");

        Files.setPosixFilePermissions(conf, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(failure()).contains("mode 600");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "directory = %s",
                "\tdirectory\t= '%s' # the share",
                "# The share\r\n\r\ndirectory=%s\r",
                "\uFEFFdirectory=%s",
                "export directory=\"%s\""
            })
    void settingsMayBeWrittenAsPeopleDo(String text) throws IOException {
        shipped("witness_dir", text.formatted(folder));

        assertThat(claim("a.1")).isEqualTo(new WitnessAnswer.Stored(7, "a.1"));
        assertThat(folder.resolve("flip-1")).hasContent("a.1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Region=hunter2", "region: hunter2", "region=eu hunter2", "region=$hunter2"})
    void aLineThatIsNoSettingIsNamedByItsNumber(String line) throws IOException {
        shipped("witness_s3", "# The bucket\n\n" + line + "\nurl=");

        assertThat(failure()).contains("has an error in line 3").doesNotContain("hunter2");
    }

    @Test
    void aLineThatSshCannotReadIsNamedByItsNumber() throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/ssh")), "ssh is not installed");
        Path conf = shipped("witness_ssh", "\uFEFFHostName 127.0.0.1");

        assertThat(failure()).contains(conf + ": line 1: Bad configuration option");
    }

    @Test
    void theForcedCommandTakesOnlyItsThreeForms() throws IOException {
        for (String command : List.of(
                "",
                "flip-1",
                "claim a",
                "flip-/../claim a",
                "flip-1 a;id",
                "flip-1 a b",
                "get claim",
                "get flip-/../claim",
                "put claim 1",
                "put flip-1 100000",
                "put flip-1 -1")) {
            forcedCommand(command);
            assertThat(failure()).as(command).containsPattern("bad NAME|bad VALUE|bad LENGTH|only NAME VALUE");
        }

        forcedCommand("flip-1 b.2");
        assertThat(claim("a.1")).isEqualTo(new WitnessAnswer.Stored(7, "b.2"));
    }

    @Test
    @Tag("slow")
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
            assertKeepsTheFirstRecord();

            shipped("witness_s3", conf + "expired");
            assertThat(failure()).contains("HTTP 403 InvalidAccessKeyId").doesNotContain("expired", "pail");
            assertThat(get("flip-3")).isInstanceOf(WitnessAnswer.Unknown.class);
        } finally {
            bucket.stop(0);
        }
    }

    @Test
    void aClaimIsRepeatedWhileTheBucketIsBusyWithACompetingOne() throws IOException {
        Map<String, String> objects = new ConcurrentHashMap<>();
        HttpServer bucket = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        bucket.createContext("/", exchange -> {
            if (objects.putIfAbsent("/flip-1", "b.2") == null) {
                reply(exchange, 409, "<Error><Code>ConditionalRequestConflict</Code></Error>");
            } else {
                serve(exchange, objects);
            }
        });
        bucket.start();
        try {
            shipped(
                    "witness_s3",
                    "url=http://localhost:%d\nsecret_key=s\naccess_key=good"
                            .formatted(bucket.getAddress().getPort()));

            assertThat(claim("a.1")).isEqualTo(new WitnessAnswer.Stored(7, "b.2"));
        } finally {
            bucket.stop(0);
        }
    }

    /** Without a length in the header, curl's own limit does not apply. */
    @Test
    void aBucketThatAnswersWithoutEndIsCutOff() throws IOException {
        HttpServer bucket = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        bucket.createContext("/", exchange -> reply(exchange, 200, "x".repeat(5_000_000)));
        bucket.start();
        try {
            shipped(
                    "witness_s3",
                    "url=http://localhost:%d/pail/\nsecret_key=s\naccess_key=good"
                            .formatted(bucket.getAddress().getPort()));

            assertThat(failure()).contains("the answer of the witness is too long");
        } finally {
            bucket.stop(0);
        }
    }

    /** The delay stands for the look-up of the name: curl has one time limit for both. */
    @Test
    @Tag("slow")
    void aClaimAtABucketOutlastsADeadNameServer() throws IOException {
        HttpServer bucket = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        bucket.setExecutor(CompletableFuture.delayedExecutor(6, TimeUnit.SECONDS));
        bucket.createContext("/", exchange -> serve(exchange, new ConcurrentHashMap<>()));
        bucket.start();
        try {
            shipped(
                    "witness_s3",
                    "url=http://localhost:%d/pail/\nsecret_key=s\naccess_key=good"
                            .formatted(bucket.getAddress().getPort()));

            assertThat(start("a.1", WitnessRequest.Claim.TIMEOUT).join()).isEqualTo(new WitnessAnswer.Stored(7, "a.1"));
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
            reply(exchange, objects.containsKey(name) ? 200 : 404, objects.getOrDefault(name, ""));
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

    private WitnessStore store() {
        return new WitnessStore(programs, () -> keys);
    }

    private WitnessAnswer put(String name, Handoff record) {
        return store().put(new WitnessRequest.Put(7, TIMEOUT, ImmutableList.of("claim"), name, record))
                .join();
    }

    private WitnessAnswer get(String name) {
        return store().get(new WitnessRequest.Get(7, TIMEOUT, ImmutableList.of("claim"), name))
                .join();
    }

    /** Makes a record that has so many bytes after compression, and a few more. */
    private static Handoff record(int bytes) {
        byte[] filler = new byte[bytes];
        new Random(bytes).nextBytes(filler);
        return new Handoff(View.NONE, Base64.getEncoder().encodeToString(filler));
    }

    private void assertKeepsTheFirstRecord() {
        Handoff longest = record(HandoffCodec.MAX_BYTES - 1000);
        assertThat(get("flip-2")).isEqualTo(new WitnessAnswer.Absent(7));
        assertThat(List.of(put("flip-2", longest), put("flip-2", record(1))))
                .containsOnly(new WitnessAnswer.Written(7));
        assertThat(get("flip-2")).isEqualTo(new WitnessAnswer.Found(7, longest));
    }

    private WitnessAnswer claim(String value) {
        return start(value, TIMEOUT).join();
    }

    private CompletableFuture<WitnessAnswer> start(String value, Duration timeout) {
        return store().claim(new WitnessRequest.Claim(7, timeout, ImmutableList.of("claim"), "flip-1", value));
    }
}
