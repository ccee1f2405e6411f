package flip.lab.e2e.scripts;

import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpServer;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code alert_mail} and {@code alert_webhook} with real curl, on a host that also runs their servers. */
@NeedsNamespaces
class AlertScriptsTest {
    private static final String MAIL = "alert_mail.sh smtp://127.0.0.1 flip@example.com ann@example.com";
    private static final String LOGIN = "user = \"flip:SECRET\"\n";
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    /** The host has a short name, and its own /etc/hosts. */
    private static final String AS_WEB1 =
            "hostname web1; mount --bind \"$HOSTS\" /etc/hosts; PATH=\"$SCRIPTS:$PATH\"; exec env $0";

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    private String hostsFile = "127.0.1.1 web1.lab.example web1\n";

    @BeforeEach
    void makeHosts() {
        fixture.documented(Timings.TOLERANT);
    }

    @Test
    void theWebhookGetsJsonOnlySuccessCountsAndItsSecretStaysOnTheHost() {
        List<Integer> answers = List.of(204, 403, 302, 200);
        List<String> bodies = new CopyOnWriteArrayList<>();
        HttpServer server = host().namespace()
                .call(() -> HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 80), 0));
        server.createContext("/SECRET", exchange -> {
            bodies.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.getResponseHeaders().add("Location", "http://127.0.0.1/");
            exchange.sendResponseHeaders(answers.get(bodies.size() - 1), -1);
            exchange.close();
        });
        server.start();
        String conf = "url = \"http://127.0.0.1/SECRET\"\n";
        try {
            assertSent(run("alert_webhook.sh", conf));
            assertFailed(run("alert_webhook.sh", conf), "403");
            assertFailed(run("alert_webhook.sh", conf), "302");
            assertFailed(run("FLIP_EVENT=health alert_webhook.sh", conf), "only as the hook alert");
            assertSent(run("alert_webhook.sh", BYTE_ORDER_MARK + conf.replace("\n", "\r\n")));
        } finally {
            server.stop(0);
        }

        assertThat(bodies).hasSameSizeAs(answers);
        assertThat(JsonParser.parseString(bodies.get(0))
                        .getAsJsonObject()
                        .get("text")
                        .getAsString())
                .isEqualTo("a subject\n\nsay \"C:\\\"\n  twice\n");
    }

    @Test
    void aLoginGoesToAServerWithoutTlsOnlyIfTheFileSaysSo() {
        Daemon server = startMailServer();

        for (String conf : List.of(LOGIN, "ssl_reqd\n" + LOGIN, "ssl\n" + LOGIN, "  -u flip:SECRET\r\n")) {
            assertFailed(run(MAIL, conf), "no-ssl-reqd");
        }
        assertFailed(run(MAIL.replace("//", "//flip:SECRET@"), ""), "no-ssl-reqd");
        assertSent(run(MAIL, "# " + LOGIN + "connect-timeout = 5\n"));
        assertThat(server.lines()).noneMatch(it -> it.contains("SECRET"));

        assertSent(run(MAIL, "no-ssl-reqd\n" + LOGIN));
        assertThat(server.lines()).contains("password SECRET in clear text");
    }

    @Test
    void aLoginUsesTlsWithoutBeingTold() {
        Path folder = fixture.agents().folder();
        String request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=mail"
                + " -addext subjectAltName=IP:127.0.0.1 -keyout %1$s/tls.key -out %1$s/tls.pem";
        Command.run(request.formatted(folder).split(" ", -1));
        Daemon server = startMailServer(folder + "/tls.pem", folder + "/tls.key");

        assertSent(run(MAIL, BYTE_ORDER_MARK + LOGIN + "cacert = " + folder + "/tls.pem\n"));

        assertThat(server.lines(Pattern.compile("SECRET"))).containsExactly("password SECRET with TLS");
    }

    @Test
    void anUnknownRecipientCostsTheOthersNoMailButFailsATest() {
        Daemon server = startMailServer();
        String command = MAIL + " unknown@example.com bob@example.com";

        assertSent(run(command, ""));
        assertFailed(run("FLIP_TEST=1 " + command, ""), "unknown@example.com: 550");
        assertFailed(run(MAIL.replace("ann", "unknown"), ""), "550");

        assertThat(server.lines(Pattern.compile("^mail ")))
                .hasSize(2)
                .allMatch(it -> it.endsWith(" to ann@example.com bob@example.com"));
    }

    @Test
    void theGreetingHasAFullName() {
        Daemon server = startMailServer();

        assertSent(run(MAIL, ""));
        assertSent(run(MAIL.replace("127.0.0.1", "127.0.0.1:25/chosen.example"), ""));
        hostsFile = "127.0.1.1 web1\n";
        assertSent(run(MAIL.replace("127.0.0.1", "127.0.0.1/"), ""));

        assertThat(server.lines(Pattern.compile("^mail ")))
                .map(it -> it.split(" ", -1)[2])
                .containsExactly("web1.lab.example", "chosen.example", "web1.example.com");
    }

    private Host host() {
        return fixture.lab().hosts().client();
    }

    private Daemon startMailServer(String... certificateAndKey) {
        Path script = Repository.root().resolve("lab/src/test/py/mail_server.py");
        List<String> command = new ArrayList<>(List.of("/usr/bin/python3", "-u", script.toString()));
        command.addAll(List.of(certificateAndKey));
        Daemon server = Daemon.start(
                host(), command, Map.of(), fixture.agents().folder().resolve("mail.log"));
        assertThat(server.awaitLine(Pattern.compile("^ready"), TIMEOUT))
                .as("%s", server.lines())
                .isTrue();
        return server;
    }

    /** Runs a command line as the hook. An empty {@code conf} stands for a missing file. */
    private Command.Result run(String command, String conf) {
        List<String> words = List.of(
                "env",
                "no_proxy=*",
                "FLIP_EVENT=alert",
                "FLIP_SUBJECT=a subject",
                "SCRIPTS=" + Repository.root().resolve("scripts"),
                "HOSTS=" + fixture.script("hosts", hostsFile, "rw-r--r--"),
                "ALERT_CONF=" + (conf.isEmpty() ? "/nonexistent" : fixture.script("conf", conf, "rw-------")),
                "unshare",
                "--uts",
                "--mount",
                "sh",
                "-ec",
                AS_WEB1,
                command);
        return Command.attempt(
                "say \"C:\\\"\n  twice\n",
                TIMEOUT,
                host().namespace().inside(words).toArray(String[]::new));
    }

    private static void assertSent(Command.Result result) {
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private static void assertFailed(Command.Result result, String cause) {
        assertThat(result.exitCode()).as(result.output()).isNotZero();
        assertThat(result.output()).contains(cause).doesNotContain("SECRET").hasLineCount(1);
    }
}
