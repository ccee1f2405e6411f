package flip.lab.e2e.monitoring;

import static flip.lab.e2e.fixture.ClusterExtension.FLIP_HAS_BOTH;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.AgentStatus;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The hook {@code alert}, with the shipped scripts. */
@NeedsNamespaces
class AlertTest {
    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    /** The position in the mail server's log up to which a test has read. */
    private int mailsRead;

    @Test
    @Tag("long")
    void aMailServerHearsOfACrashOfADeadServiceAndOfTheRecovery() throws IOException {
        ClusterFile file = drivenCluster();
        Host client = fixture.lab().hosts().client();
        Path dead = fixture.agents().folder().resolve("dead");
        file.with("ip", "{health: [{file: '%s', exists: false}]}".formatted(dead));
        file.json()
                .addProperty(
                        "alert",
                        "alert_mail smtp://%s flip@example.com ann@example.com bob@example.com".formatted(client.ip()));
        Daemon mail = startMailServer(client);
        fixture.agents().startAll();
        fixture.awaitAllUp();

        String doctor = Command.attempt(
                        "",
                        TIMEOUT,
                        "ip",
                        "netns",
                        "exec",
                        fixture.host("flip").namespace().name(),
                        Repository.launcher().toString(),
                        "doctor",
                        "--test-alert",
                        "-n",
                        "flip",
                        "-c",
                        fixture.agents().folder().resolve("flip.json").toString())
                .output();
        assertThat(doctor).contains("has sent a test");
        awaitMail(mail, "flip on flip: a test");

        fixture.crash("flip1");
        awaitMail(mail, "flip on flip: ip/192.168.0.1 moved from flip1 to flip, because flip1 is down");
        await().untilAsserted(() -> assertThat(mail.lines())
                .contains("To: ann@example.com, bob@example.com")
                .anyMatch(it -> it.startsWith("SYSTEM ")));
        fixture.bootAndStart("flip1");
        fixture.awaitAllUp();

        Files.createFile(dead);
        awaitMail(mail, "flip on flip2: critical: address 192.168.0.1 is not served");
        Files.delete(dead);
        awaitMail(mail, "flip on flip2: healthy again");
        fixture.awaitAllUp();

        // The first crash leaves a run of the hook hanging on flip.
        mail.signal(Daemon.STOP);
        fixture.crash("flip1");
        fixture.awaitTable(FLIP_HAS_BOTH);
        fixture.bootAndStart("flip1");
        fixture.awaitAllUp();
        fixture.crash("flip1");
        fixture.awaitTable(FLIP_HAS_BOTH);
        assertThat(fixture.agents().agent("flip").lines(Pattern.compile("the alert could not be sent")))
                .isEmpty();
        fixture.awaitLogLine(Pattern.compile("the alert could not be sent, and flip will try again"), "flip");
        fixture.awaitStatus("flip", status -> status.warnings().toString().contains("the last alert was not sent"));
    }

    @Test
    @Tag("long")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void noAlertIsLostToASecondFaultAnAbsentRelayOrARestart() throws IOException {
        ClusterFile file = drivenCluster();
        Host client = fixture.lab().hosts().client();
        Path dead = fixture.agents().folder().resolve("dead");
        file.with("ip", "{health: [{file: '%s', exists: false, then: avoid}]}".formatted(dead));
        fixture.agents().startAll();
        fixture.awaitAllUp();
        file.json()
                .addProperty("alert", "alert_mail smtp://%s flip@example.com ann@example.com".formatted(client.ip()));
        fixture.agents().reload("flip", file);

        // The relay is away for longer than the three tries of 1.0.0 took.
        fixture.crash("flip1");
        await().atMost(Duration.ofMinutes(2))
                .until(() -> fixture.agents()
                                .agent("flip")
                                .lines(Pattern.compile("the alert could not be sent"))
                                .size()
                        >= 4);
        Daemon mail = startMailServer(client);
        await().atMost(Duration.ofMinutes(2)).until(() -> subjects(mail).size() == 1);
        assertThat(subjects(mail).get(0)).contains("flip on flip: degraded: flip1 is down", "moved from flip1 to flip");

        Files.createFile(dead);
        awaitMail(mail, "flip on flip: degraded: flip is deprioritized");

        fixture.agents().agent("flip").signal(Daemon.TERM);
        assertThat(fixture.agents().agent("flip").awaitEnd(TIMEOUT)).isTrue();
        Files.delete(dead);
        fixture.bootAndStart("flip1");
        fixture.agents().start("flip");
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() ->
                        assertThat(subjects(mail)).hasSize(3).last().asString().endsWith("healthy again"));
    }

    @Test
    @Tag("long")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void aMailBeginsWithWhatHappenedAndAUsersScriptGetsTheStatus() throws IOException {
        ClusterFile file = drivenCluster();
        Host client = fixture.lab().hosts().client();
        Path dead = fixture.agents().folder().resolve("dead");
        Path heard = fixture.agents().folder().resolve("heard");
        file.with("ip", "{health: [{file: '%s', exists: false}]}".formatted(dead));
        ClusterFile ofArbiter = file.copy();
        String script = "#!/bin/sh\n{ echo \"$FLIP_SUBJECT\"; cat; } >>" + heard + "\n";
        ofArbiter.json().addProperty("alert", fixture.script("alert_mail", script, "rwx------"));
        file.json()
                .addProperty("alert", "alert_mail smtp://%s flip@example.com ann@example.com".formatted(client.ip()));
        Daemon mail = startMailServer(client);
        fixture.agents().start("flip");
        fixture.agents().start("flip1");
        fixture.agents().start("flip2", "flip2", ofArbiter);
        fixture.awaitAllUp();
        // A mail counts an outage that directly precedes the crash, and so would include the first start.
        fixture.assertNothingMovesFor(Duration.ofSeconds(10));

        fixture.crash("flip1");
        assertThat(awaitBody(mail, "ip/192.168.0.1 moved from flip1 to flip"))
                .startsWith("What happened: ip/192.168.0.1 moved from flip1 to flip, because flip1 is down.")
                .containsPattern("When: 2.*\nDowntime: up to [0-9.]+ s\nAction needed: soon");
        fixture.bootAndStart("flip1");
        assertThat(awaitBody(mail, "healthy again"))
                .containsSubsequence("flip1 is down", "When: from ", "Downtime: up to ", "Action needed: no");

        Files.createFile(dead);
        assertThat(awaitBody(mail, "critical: address 192.168.0.1 is not served"))
                .containsSubsequence("When: since ", "so far, and still going on", "Action needed: NOW");
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() ->
                        assertThat(Files.readString(heard)).containsPattern("flip on flip2: critical.*\nflip2: crit"));
        Files.delete(dead);
        assertThat(awaitBody(mail, "healthy again")).containsPattern("Downtime: about [0-9]+ s without service\n");

        fixture.crash("flip2");
        fixture.awaitProblem("flip", "flip2 is down");
        fixture.crash("flip1");
        assertThat(awaitBody(mail, "critical: .*no quorum.*flip2 and flip1 are down or do not answer"))
                .containsSubsequence("Downtime: possibly about ", "Action needed: NOW");
    }

    @Test
    @Tag("long")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void aServiceThatKeepsDyingGetsOneAlertAndOneAllClear() throws IOException {
        ClusterFile file = drivenCluster();
        Path dead = fixture.agents().folder().resolve("dead");
        file.with("ip", "{health: [{file: '%s', exists: false}]}".formatted(dead));
        Daemon mail = startWithAlerts(file);

        for (int round = 0; round < 5; round++) {
            Files.createFile(dead);
            fixture.assertNothingMovesFor(Duration.ofSeconds(20));
            Files.delete(dead);
            fixture.assertNothingMovesFor(Duration.ofSeconds(5));
        }

        await().atMost(Duration.ofMinutes(3)).until(() -> subjects(mail).size() > 1);
        assertThat(subjects(mail))
                .satisfiesExactly(
                        it -> assertThat(it).contains("critical: address 192.168.0."),
                        it -> assertThat(it).contains("healthy again"));
    }

    @Test
    @Tag("long")
    void anAliveThatFailsEverywhereIsCriticalThroughoutAndGetsOneAlert() {
        ClusterFile file = drivenCluster();
        file.system("work", "/usr/bin/false", "/usr/bin/true", "item");
        List.of("flip", "flip1")
                .forEach(it -> file.server(it).getAsJsonArray("systems").add("work"));
        Daemon mail = startWithAlerts(file);
        awaitMail(mail, "flip on flip: critical: ");

        // That is long enough for each server's failure_timeout to end, so that it tries again.
        await().during(Duration.ofSeconds(100))
                .atMost(Duration.ofSeconds(110))
                .pollInterval(Duration.ofMillis(500))
                .until(() -> AgentStatus.ask(fixture.agents().socket("flip")).verdict(), "critical"::equals);

        assertThat(subjects(mail)).hasSize(1);
    }

    @Test
    void aPasswordInTheQueryOfACheckIsRepeatedNowhere() {
        ClusterFile file = fixture.documented(Timings.TOLERANT);
        file.with("ip", "{health: [{http: 'http://127.0.0.1:1/ok?password=SECRET', fall: 1}]}");
        fixture.agents().startAll();
        fixture.awaitProblem("flip2", "http http://127.0.0.1:1/ok: ");

        // The status shows a failure as soon as a server reports it, but the event waits until the cluster has agreed.
        String events = await().atMost(TIMEOUT)
                .until(
                        () -> fixture.ask("flip2", "events", "--details", "--json"),
                        it -> it.contains("127.0.0.1:1/ok"));
        assertThat(events).doesNotContain("SECRET");
        fixture.awaitStatus("flip", status -> !status.json().toString().contains("SECRET"));
        assertThat(fixture.agents().agent("flip").lines()).noneMatch(it -> it.contains("SECRET"));
    }

    private ClusterFile drivenCluster() {
        return fixture.documented(Timings.TOLERANT).driver("ip_driver").policy("stop");
    }

    /** Starts a mail server and the agents, and returns the mail server when the addresses are up. */
    private Daemon startWithAlerts(ClusterFile file) {
        Host client = fixture.lab().hosts().client();
        file.json()
                .addProperty("alert", "alert_mail smtp://%s flip@example.com ann@example.com".formatted(client.ip()));
        Daemon mail = startMailServer(client);
        fixture.agents().startAll();
        fixture.awaitAllUp();
        return mail;
    }

    private Daemon startMailServer(Host host) {
        return Daemon.start(
                host,
                List.of("/usr/bin/python3", "-u", "-m", "aiosmtpd", "--nosetuid", "--listen", host.ip() + ":25"),
                Map.of(),
                fixture.agents().folder().resolve("mail.log"));
    }

    /** The subjects of the mails from the server flip. */
    private static List<String> subjects(Daemon server) {
        return server.lines().stream()
                .filter(it -> it.startsWith("Subject: flip on flip: "))
                .toList();
    }

    /** Waits for a further mail from the server flip whose subject begins with that pattern, and returns its body. */
    private String awaitBody(Daemon server, String subject) {
        Pattern pattern = Pattern.compile("Subject: flip on flip: " + subject + "(?s:.*?)\n\n((?s:.*?))-+ END MESSAGE");
        Matcher found = await(subject)
                .atMost(Duration.ofMinutes(3))
                .until(() -> pattern.matcher(String.join("\n", server.lines())), it -> it.find(mailsRead));
        mailsRead = found.end();
        return found.group(1);
    }

    private static void awaitMail(Daemon server, String subject) {
        assertThat(server.awaitLine(Pattern.compile("Subject: " + Pattern.quote(subject)), TIMEOUT))
                .as("%s in %s", subject, server.lines())
                .isTrue();
    }
}
