package flip.agent.health;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableList;
import flip.agent.os.Threads;
import flip.systems.catalog.HttpOptions;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class HttpsChecksTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final String PASSWORD = "password";

    @TempDir
    private static Path folder;

    private final HttpsChecks checks = checks(Map.of("javax.net.ssl.trustStorePassword", PASSWORD));

    private Path serverKeys = store();
    private HttpOptions options = HttpOptions.DEFAULT;

    private static Path store() {
        return folder.resolve("store.p12");
    }

    /** Makes checks for an agent that trusts the store, and has these further properties. */
    private static HttpsChecks checks(Map<String, String> more, String... wrapper) {
        Properties properties = new Properties();
        properties.put("javax.net.ssl.trustStore", store().toString());
        properties.putAll(more);
        List<String> launcher = new ArrayList<>(List.of(wrapper));
        launcher.addAll(List.of(System.getProperty("flip.repository", "../..") + "/bin/flip", "helper", "https"));
        return new HttpsChecks(
                launcher,
                Map.of(
                        "FLIP_JAVA",
                        System.getProperty("java.home") + "/bin/java",
                        "FLIP_JAR",
                        folder.resolve("flip.jar").toString()),
                properties);
    }

    /** The real jar is built later. This one only names the class path of the tests. */
    @BeforeAll
    static void makeAJar() throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes()
                .putValue(
                        "Class-Path",
                        Splitter.on(':')
                                .omitEmptyStrings()
                                .splitToStream(System.getProperty("java.class.path"))
                                .map(it -> Path.of(it).toUri().toString())
                                .collect(Collectors.joining(" ")));
        new JarOutputStream(Files.newOutputStream(folder.resolve("flip.jar")), manifest).close();
    }

    @BeforeAll
    static void makeACertificateForOneAddress() throws IOException, InterruptedException {
        Process keytool = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/keytool",
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=test",
                        "-ext",
                        "san=ip:127.0.0.1",
                        "-keystore",
                        store().toString(),
                        "-storepass",
                        PASSWORD)
                .start();
        assertThat(keytool.waitFor()).isZero();
    }

    @AfterEach
    void noProcessIsLeft() {
        checks.close();
        await().atMost(LONG).until(() -> workers().isEmpty());
    }

    @Test
    void theCertificateMustBeTrustedForTheNameAndTheStatusCounts() throws Exception {
        assertThat(failure("127.0.0.1", "200")).isEmpty();
        assertThat(failure("127.0.0.1", "503")).contains("status 503");
        assertThat(failure("127.0.0.2", "200").orElseThrow()).contains("127.0.0.2");
    }

    @Test
    void aTargetThatIsSilentHoldsUpNoOtherAndEndsWithItsTimeout() throws Exception {
        try (ServerSocket silent = new ServerSocket(0)) {
            CompletableFuture<Optional<String>> waiting = ask("127.0.0.1", silent, LONG);

            assertThat(failure("127.0.0.1", "200")).isEmpty();
            assertThat(ask("127.0.0.1", silent, Duration.ofMillis(50)).join()).isPresent();
            assertThat(waiting).isNotDone();
        }
    }

    @Test
    void aKilledProcessFailsItsTriesAndIsStartedAgain() throws Exception {
        try (ServerSocket silent = new ServerSocket(0)) {
            CompletableFuture<Optional<String>> waiting = ask("127.0.0.1", silent, LONG);
            try (Socket asked = silent.accept()) {
                assertThat(asked.getInputStream().read()).isNotNegative();
                workers().forEach(ProcessHandle::destroyForcibly);

                assertThat(waiting.join().orElseThrow()).startsWith("the process for https has ended");
            }
        }

        assertThat(failure("127.0.0.1", "200")).isEmpty();
    }

    @Test
    void aStoreThatCannotBeReadIsTheReasonOfEachTry() {
        try (HttpsChecks locked = checks(Map.of("javax.net.ssl.trustStorePassword", "wrong"))) {
            assertThat(List.of(locked.prepare(), locked.prepare(), locked.prepare()))
                    .allSatisfy(it ->
                            assertThat(it.orElseThrow()).contains("exit code 1: Java cannot read its certificates"));
        }
    }

    @Test
    void thePortOfTheAgentsJmxIsNotAskedForAgain() throws IOException {
        try (ServerSocket taken = new ServerSocket(0);
                HttpsChecks beside =
                        checks(Map.of("com.sun.management.jmxremote.port", String.valueOf(taken.getLocalPort())))) {
            assertThat(beside.prepare()).isEmpty();
        }
    }

    @Test
    void noPasswordIsOnTheCommandLine() {
        assertThat(checks.prepare()).isEmpty();

        assertThat(workers())
                .singleElement()
                .extracting(it -> it.info().commandLine().orElseThrow())
                .asString()
                .doesNotContain(PASSWORD);
    }

    @Test
    void oneFailedStartCostsOneTry(@TempDir Path marks) {
        String failsOnce = "mkdir \"$0\" 2>/dev/null && exit 9; exec \"$@\"";
        try (HttpsChecks unlucky = checks(Map.of(), "sh", "-c", failsOnce, marks + "/failed")) {
            assertThat(unlucky.prepare()).contains("the process for https has ended, with exit code 9");
            assertThat(unlucky.prepare()).isEmpty();
        }
    }

    @Test
    void noTryWaitsAfterTheEnd() {
        checks.close();

        assertThat(checks.prepare()).contains("the process for https was stopped");
        assertThat(checks.failure("https://127.0.0.1:1", options, LONG)).isPresent();
    }

    @Test
    void aCaFileIsReadAtEachTry() throws Exception {
        Path file = folder.resolve("our ca.pem");
        options = new HttpOptions(ImmutableList.of(), file.toString(), false);
        String first = serveUnderNewCa("first");

        assertThat(failure("127.0.0.1", "200")).contains("ca_file " + file + " is missing, or cannot be read");
        for (String text : List.of("", "a secret")) {
            Files.writeString(file, text);
            assertThat(failure("127.0.0.1", "200"))
                    .contains("ca_file " + file + " must hold only certificates, in PEM format");
        }
        Files.writeString(file, first);
        assertThat(failure("127.0.0.1", "200")).isEmpty();
        assertThat(failure("127.0.0.2", "200").orElseThrow()).contains("127.0.0.2");

        String second = serveUnderNewCa("second");
        assertThat(failure("127.0.0.1", "200").orElseThrow()).contains("is not trusted");
        Files.writeString(file, first + "# The next one.\n" + second);
        assertThat(failure("127.0.0.1", "200")).isEmpty();
    }

    @Test
    void anInsecureCheckTakesAnyCertificateButOnlyItsStatuses() throws Exception {
        serveUnderNewCa("unknown");
        assertThat(failure("127.0.0.1", "200").orElseThrow()).contains("is not trusted");

        options = new HttpOptions(ImmutableList.of(204, 429), "", true);

        assertThat(failure("127.0.0.2", "429")).isEmpty();
        assertThat(failure("127.0.0.2", "200")).contains("status 200");
    }

    /** Gives the server a certificate from a new CA. Returns that of the CA, in PEM format. */
    private String serveUnderNewCa(String name) throws IOException, InterruptedException {
        String script = """
                new='openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256'
                $new -subj "/CN=$0" -keyout ca.key -out ca.pem
                $new -subj /CN=web -keyout web.key -out web.pem -CA ca.pem -CAkey ca.key \
                  -addext subjectAltName=IP:127.0.0.1
                openssl pkcs12 -export -in web.pem -inkey web.key -out web.p12 -passout "pass:$1"
                """;
        Process openssl = new ProcessBuilder("sh", "-ec", script, name, PASSWORD)
                .directory(folder.toFile())
                .start();
        String errors = new String(openssl.getErrorStream().readAllBytes(), US_ASCII);
        assertThat(openssl.waitFor()).as(errors).isZero();
        serverKeys = folder.resolve("web.p12");
        return Files.readString(folder.resolve("ca.pem"));
    }

    private static List<ProcessHandle> workers() {
        return ProcessHandle.current()
                .children()
                .filter(it -> it.info().commandLine().orElse("").contains(folder.toString()))
                .toList();
    }

    private CompletableFuture<Optional<String>> ask(String host, ServerSocket server, Duration timeout) {
        assertThat(checks.prepare()).isEmpty();
        return Threads.supplyAsync(
                () -> checks.failure("https://" + host + ":" + server.getLocalPort(), options, timeout));
    }

    private Optional<String> failure(String host, String status) throws IOException, GeneralSecurityException {
        char[] password = PASSWORD.toCharArray();
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(KeyStore.getInstance(serverKeys.toFile(), password), password);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        try (ServerSocket server = context.getServerSocketFactory().createServerSocket(0)) {
            CompletableFuture<Optional<String>> failure = ask(host, server, LONG);
            try (Socket asked = server.accept()) {
                asked.getOutputStream().write(("HTTP/1.1 " + status).getBytes(US_ASCII));
                return failure.join();
            } catch (IOException refusedByTheCheck) {
                return failure.join();
            }
        }
    }
}
