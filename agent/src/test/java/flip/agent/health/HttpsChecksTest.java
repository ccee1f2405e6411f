package flip.agent.health;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.agent.os.Threads;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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

    @TempDir private static Path folder;

    private final HttpsChecks checks =
            new HttpsChecks(
                    "-Xmx1m -Djavax.net.ssl.trustStore="
                            + store()
                            + "\n-Djavax.net.ssl.trustStorePassword="
                            + PASSWORD);

    private static Path store() {
        return folder.resolve("store.p12");
    }

    @BeforeAll
    static void makeACertificateForOneAddress() throws IOException, InterruptedException {
        Process keytool =
                new ProcessBuilder(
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
        checks.stop();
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

                assertThat(waiting.join().orElseThrow())
                        .startsWith("the process for https has ended");
            }
        }

        assertThat(failure("127.0.0.1", "200")).isEmpty();
    }

    @Test
    void aStoreThatCannotBeReadIsTheReason() {
        HttpsChecks locked =
                new HttpsChecks(
                        "-Djavax.net.ssl.trustStore="
                                + store()
                                + " -Djavax.net.ssl.trustStorePassword=wrong");

        Optional<String> failure = locked.prepare();
        locked.stop();

        assertThat(failure.orElseThrow()).startsWith("Java cannot read its certificates");
    }

    private static List<ProcessHandle> workers() {
        return ProcessHandle.current()
                .children()
                .filter(it -> it.info().commandLine().orElse("").contains(store().toString()))
                .toList();
    }

    private CompletableFuture<Optional<String>> ask(
            String host, ServerSocket server, Duration timeout) {
        assertThat(checks.prepare()).isEmpty();
        return Threads.supplyAsync(
                () -> checks.failure("https://" + host + ":" + server.getLocalPort(), timeout));
    }

    private Optional<String> failure(String host, String status)
            throws IOException, GeneralSecurityException {
        char[] password = PASSWORD.toCharArray();
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(KeyStore.getInstance(store().toFile(), password), password);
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
