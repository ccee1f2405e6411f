package flip.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.api.FakeAgent;
import flip.agent.api.Problem;
import flip.agent.api.Reports;
import flip.agent.api.StatusReport;
import flip.agent.api.StatusReport.Health;
import flip.agent.api.Tokens;
import flip.agent.cli.Commands;
import flip.agent.config.value.HttpSettings;
import flip.agent.config.value.SharedSecrets;
import flip.agent.net.FreePort;
import flip.agent.os.IpAddress;
import flip.systems.diagnosis.ProblemCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The listener with real ports and files, and the commands as its client. */
class HttpListenerTest {
    private static final String EC = "ecparam -name prime256v1 -genkey";

    @TempDir
    private Path folder;

    private final List<HttpListener> listeners = new ArrayList<>();

    private record Healthy() implements FakeAgent {
        @Override
        public StatusReport status() {
            return Reports.of(Health.HEALTHY);
        }
    }

    @AfterEach
    void close() {
        listeners.forEach(HttpListener::close);
    }

    @Test
    void aTakenPortIsAProblemUntilItIsFree() throws IOException {
        HttpListener listener;
        try (ServerSocket other = new ServerSocket(FreePort.onLoopback(), 1, InetAddress.getLoopbackAddress())) {
            listener = listen(other.getLocalPort(), Optional.empty(), Optional.empty());
            assertThat(listener.problems()).extracting(Problem::code).containsExactly(ProblemCode.HTTP_UNAVAILABLE);
        }

        listener.refresh(Instant.now());

        assertThat(listener.problems()).isEmpty();
        assertThat(flip("-u " + url("http", listener) + " status")).startsWith("0 ");
    }

    @Test
    void theAgentsOwnTokenIsPrivateAndLastsUntilItIsDeleted() throws IOException {
        Tokens first = listen(0, Optional.empty(), Optional.empty()).tokens();
        Path file = folder.resolve("admin.token");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");

        Files.delete(file);
        Tokens second = listen(0, Optional.empty(), Optional.empty()).tokens();

        assertThat(second.admin()).hasSize(43).isNotEqualTo(first.admin());
        assertThat(second.read()).hasSize(43).isEqualTo(first.read());
    }

    @Test
    void aNewTokenReplacesTheOldAndAnUnsafeOneIsRevoked() throws IOException {
        Path file = Files.writeString(Files.createTempFile(folder, "", ""), SharedSecrets.random());
        Path old = Files.copy(file, folder.resolve("old"));
        HttpListener listener = listen(0, Optional.of(file), Optional.empty());
        String status = "status -u " + url("http", listener) + " --token-file ";

        Files.writeString(file, SharedSecrets.random() + "\r\n");
        listener.refresh(Instant.now());
        assertThat(flip(status + file)).startsWith("0 ");
        assertThat(flip(status + old)).startsWith("3 ").contains("the token is wrong");
        assertThat(listener.wrongTokens()).isEqualTo(1);
        assertThat(flip(status.replace("status", "wait --healthy") + old))
                .startsWith("3 ")
                .doesNotContain("gave up");

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        listener.refresh(Instant.now());
        assertThat(flip(status + file)).startsWith("3 ");
        assertThat(listener.problems().get(0).message()).endsWith("all users can read " + file);
    }

    @ParameterizedTest
    @ValueSource(strings = {EC, "genrsa -traditional", "genpkey -algorithm RSA", "genpkey -algorithm ed25519"})
    void tlsTakesTheUsualKeys(String generate) throws Exception {
        openssl(generate + " -out key.pem");
        Path ca = certify();

        HttpListener listener = listenWithTls();

        assertThat(listener.problems()).isEmpty();
        assertThat(flip("status -u " + url("https", listener) + " --ca-file " + ca))
                .startsWith("0 ");
    }

    @Test
    void aRenewalCountsOnceBothFilesAreThere() throws Exception {
        HttpListener listener = listenWithTls();
        assertThat(listener.port()).isEmpty();
        openssl(EC + " -out key.pem");
        Path old = Files.copy(certify(), folder.resolve("old.pem"));
        listener.refresh(Instant.now());
        String status = "status -u " + url("https", listener) + " --ca-file ";

        openssl(EC + " -out key.pem");
        listener.refresh(Instant.now());
        assertThat(listener.problems().get(0).message()).contains("is not the key");
        assertThat(flip(status + old)).startsWith("0 ");

        Path renewed = certify();
        listener.refresh(Instant.now());
        assertThat(listener.problems()).isEmpty();
        assertThat(flip(status + renewed)).startsWith("0 ");
        assertThat(flip(status + old)).startsWith("3 ").contains("is not trusted");
        assertThat(flip(status.replace("127.0.0.1", "localhost") + renewed)).contains("is not trusted");
    }

    @Test
    void aCertificateWarnsBeforeItExpires() throws Exception {
        openssl(EC + " -out key.pem");
        certify();
        HttpListener listener = listenWithTls();

        listener.refresh(Instant.now().plus(Duration.ofDays(85)));
        assertThat(listener.problems()).extracting(Problem::code).containsExactly(ProblemCode.CERTIFICATE_EXPIRING);
        listener.refresh(Instant.now().plus(Duration.ofDays(91)));
        assertThat(listener.problems()).extracting(Problem::code).containsExactly(ProblemCode.CERTIFICATE_EXPIRED);
    }

    @Test
    void aKeyThatAllCanReadIsUsedWithAWarning() throws Exception {
        openssl(EC + " -out key.pem");
        certify();
        Path key =
                Files.setPosixFilePermissions(folder.resolve("key.pem"), PosixFilePermissions.fromString("rw-r--r--"));

        HttpListener listener = listenWithTls();
        assertThat(listener.port()).isPresent();
        assertThat(listener.problems()).extracting(Problem::code).containsExactly(ProblemCode.CONFIG_WARNING);
        assertThat(listener.problems().get(0).message()).endsWith("the TLS key in " + key);

        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r-----"));
        listener.refresh(Instant.now());
        assertThat(listener.problems()).isEmpty();
    }

    @Test
    void onlyTheSocketTellsTheTokens() throws IOException {
        HttpListener listener = listen(0, Optional.empty(), Optional.empty());
        try (AdminServer server = AdminServer.bind(List.of(folder.resolve("s")), new Healthy(), listener::tokens)) {
            assertThat(flip("-s " + server.socket() + " token"))
                    .isEqualTo("0 " + listener.tokens().admin());
            assertThat(flip("--socket=" + server.socket() + " token --read"))
                    .isEqualTo("0 " + listener.tokens().read());
            assertThat(flip("token -u " + url("http", listener))).contains("only the management socket");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "-u web1:2280, must look like",
        "-u http://192.0.2.1 --token-file t, unencrypted",
        "-u https://a --token-file /missing, cannot read /missing",
        "-u https://a --token-file /dev/null, one line with a token",
        "-u https://a --ca-file /dev/null, must contain certificates",
        "-u https://a -s s, not both",
        "--token-file t, need -u"
    })
    void wrongOptionsAreRefusedBeforeAnyRequest(String options, String error) {
        assertThat(flip(options + " status")).contains(error);
    }

    private HttpListener listenWithTls() {
        return listen(
                0,
                Optional.empty(),
                Optional.of(new HttpSettings.Tls(folder.resolve("cert.pem"), folder.resolve("key.pem"))));
    }

    private HttpListener listen(int port, Optional<Path> tokenFile, Optional<HttpSettings.Tls> tls) {
        IpAddress ip = IpAddress.parse("127.0.0.1").orElseThrow();
        HttpListener listener =
                new HttpListener(new HttpSettings(ip, port, tokenFile, Optional.empty(), tls), folder, new Healthy());
        listeners.add(listener);
        listener.refresh(Instant.now());
        return listener;
    }

    private static String url(String scheme, HttpListener listener) {
        return scheme + "://127.0.0.1:" + listener.port().orElseThrow();
    }

    private Path certify() throws Exception {
        openssl("req -x509 -key key.pem -out cert.pem -days 90 -subj /CN=flip -addext subjectAltName=IP:127.0.0.1");
        return folder.resolve("cert.pem");
    }

    private void openssl(String arguments) throws Exception {
        Process process = new ProcessBuilder(("openssl " + arguments).split(" ", -1))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    /** Runs a command, and returns its exit code and output. */
    private static String flip(String arguments) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        int code = Commands.run(arguments.split(" ", -1), (config, id) -> 0, out, out);
        return code + " " + text.toString().strip();
    }
}
