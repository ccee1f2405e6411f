package flip.lab.e2e.security;

import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.JavaCommand;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.ImpostorAgent;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Promises of docs/background/threat-model.md, on real agents. */
@NeedsNamespaces
class SecurityTest {
    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void aCapturedServerRunsNoProgramOnTheOthersEvenAfterTheirRestart() {
        ClusterFile evil = fixture.allUp(Timings.TOLERANT).copy();
        evil.json().addProperty("version", 1);
        evil.system("evil", "/usr/bin/touch", "/usr/bin/touch", "captured");
        evil.server("flip").getAsJsonArray("systems").add("evil");

        imposeOnFlip(evil);
        awaitLine(fixture.agents().agent("flip"), "evil/captured.*does not offer /usr/bin/touch");
        fixture.crash("flip");
        fixture.host("flip").boot();
        fixture.agents().release("flip");
        fixture.agents().start("flip");

        awaitProblem("flip", "does not offer /usr/bin/touch");
        assertThat(fixture.agents().dataDir("flip").resolve("captured")).doesNotExist();
    }

    @Test
    void nothingIsAcquiredThatThisHostWouldRefuseToRelease() {
        ClusterFile next = fixture.allUp(Timings.TOLERANT).copy();
        next.json().addProperty("version", 1);
        next.system("more", "ip_up", "/usr/bin/true", "192.168.0.9")
                .add("config", next.system(ClusterFile.SYSTEM).get("config"));
        next.server("flip").getAsJsonArray("systems").add("more");

        imposeOnFlip(next);

        awaitLine(fixture.agents().agent("flip"), "alive of more/.*does not offer /usr/bin/true");
        assertThat(fixture.lab().timeline().holders("192.168.0.9")).isEmpty();
    }

    @Test
    @Tag("extras")
    void noFirstClusterIsRecoveredWithAWeakKey() {
        fixture.documented(Timings.SHORT).json().addProperty("key", "secret");
        Daemon first = fixture.agents().start("flip");
        fixture.awaitStatus(
                "flip",
                status ->
                        status.json().getAsJsonObject("agent").get("uptime_ms").getAsLong() > 3000);

        Command.attempt(
                "",
                ClusterExtension.TIMEOUT,
                "timeout",
                "6",
                Repository.launcher().toString(),
                "recover",
                "--lost",
                "flip1",
                "flip2",
                "--yes",
                "-s",
                fixture.agents().socket("flip").toString());

        awaitLine(first, "halted: refusing to form a new cluster");
    }

    @Test
    void noNewClusterFormsWithAWeakKey() {
        ClusterFile file = fixture.documented(Timings.TOLERANT);
        file.json().addProperty("key", "secret");
        long begun = System.nanoTime();

        fixture.agents().startAll();

        Daemon first = firstToSay(file, "halted: refusing to form a new cluster: .*guessed.*flip key generate");
        assertThat(exitCode(first)).isEqualTo(2);
        assertThat(fixture.lab().timeline().since(begun)).isEmpty();
    }

    /** The stored keys count, and not that of the file. */
    @Test
    @Tag("extras")
    void noNewClusterFormsWithAWeakKeyThatWasLeftInDataDir() {
        fixture.singleServer();
        Path keys = fixture.agents().dataDir("flip").resolve("keys");

        Daemon agent = fixture.agents().startAfter("flip", "echo '[\"secret\"]' >" + keys);

        awaitLine(agent, "halted: refusing to form a new cluster: .*keys contains a cluster key that can be guessed");
    }

    /** Any voter may be the first that should accept a view. The others then go on waiting. */
    private Daemon firstToSay(ClusterFile file, String line) {
        Pattern pattern = Pattern.compile(line);
        return await().atMost(TIMEOUT)
                .until(
                        () -> file.serverIds().stream()
                                .map(fixture.agents()::agent)
                                .filter(agent -> !agent.lines(pattern).isEmpty())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    @Test
    @Tag("extras")
    void aFormedClusterStartsWithUnsafeSettingsAndShowsThem() {
        ClusterFile file = fixture.allUp(Timings.TOLERANT);
        file.serverIds().forEach(fixture::crash);
        file.json().addProperty("key", "secret");
        Command.run("chmod", "777", fixture.agents().dataDir("flip").toString());
        fixture.agents().wipeDisk("flip1");

        file.serverIds().forEach(fixture::bootAndStart);

        fixture.awaitAllUp();
        awaitProblem("flip1", "can be guessed");
        awaitProblem("flip", "mode 777");
        Command.run("chmod", "770", fixture.agents().dataDir("flip2").toString());
        ClusterFile next = file.copy();
        next.json().addProperty("key", "a much better key than before");
        fixture.agents().reload("flip2", next);
        awaitProblem("flip2", "mode 770");
        awaitProblem("flip2", "the cluster keys differ");
        Daemon doctor = fixture.agents().look("flip", "true", "doctor");
        assertThat(exitCode(doctor)).isEqualTo(1);
        assertThat(doctor.lines(Pattern.compile("fail +configuration"))).hasSize(2);
    }

    @Test
    void aNewServerRefusesAnOpenDataDirAndFollowsNoLink() throws IOException {
        fixture.documented(Timings.TOLERANT);
        Path victim = Files.writeString(fixture.agents().folder().resolve("victim"), "precious");
        Path dataDir = Files.createDirectory(fixture.agents().dataDir("flip"));
        Files.createSymbolicLink(dataDir.resolve("trial"), victim);

        Daemon agent = fixture.agents().startAfter("flip", "chmod 777 " + dataDir);

        awaitLine(agent, "cannot use data_dir.*owner 0, mode 777.*chmod go-w");
        assertThat(exitCode(agent)).isEqualTo(1);
        assertThat(victim).hasContent("precious");
    }

    @Test
    @Tag("extras")
    void anOpenFolderOfTheDefaultSocketIsUnsafe() {
        ClusterFile file = fixture.documented(Timings.TOLERANT);
        file.json().remove("admin");
        String line = """
                mount -t tmpfs -o mode=755 none /run && mkdir -m 777 /run/flip || exit
                umask 77 && printf %s "$1" >/run/flip.json && "$0" validate /run/flip.json 2>&1
                echo exit code $?
                """;

        String said = Command.run(
                "unshare",
                "-m",
                "sh",
                "-c",
                line,
                Repository.launcher().toString(),
                file.json().toString());

        assertThat(said).contains("replace the management socket through /run/flip", "exit code 1");
    }

    /** The only port that the kernel would hand out is the agent's own. */
    @Test
    @Tag("extras")
    void serversGetSocketsOfTheirOwnOnAHostWithoutAFreePort() {
        int port =
                fixture.documented(Timings.TOLERANT).server("flip").get("port").getAsInt();

        fixture.agents().startAfter("flip", "echo %d %d >/proc/sys/net/ipv4/ip_local_port_range".formatted(port, port));

        await().atMost(ClusterExtension.TIMEOUT)
                .untilAsserted(() -> assertThat(fixture.host("flip")
                                .namespace()
                                .run("ss", "-Hun")
                                .lines())
                        .hasSize(2));
    }

    @Test
    void linksInTheDataDirOfAFormedClusterLeadNowhere() throws IOException {
        fixture.singleServer().driver("ip_driver");
        fixture.agents().startAll();
        fixture.awaitTable(ClusterExtension.FLIP_HAS_BOTH);
        stop("flip");
        fixture.awaitTable(ClusterExtension.NOBODY_HAS_ANY);
        Path victim = Files.writeString(fixture.agents().folder().resolve("victim"), "precious");
        for (String name : List.of("trial", "promise.new", "ip_driver.lock")) {
            Path link = fixture.agents().dataDir("flip").resolve(name);
            Files.deleteIfExists(link);
            Files.createSymbolicLink(link, victim);
        }

        fixture.agents().start("flip");

        fixture.awaitTable(ClusterExtension.FLIP_HAS_BOTH);
        assertThat(victim).hasContent("precious");
    }

    @Test
    @Tag("extras")
    void aStateFileOfAnotherUserIsRefusedAndAHugeOneIsSetAside() {
        fixture.documented(Timings.TOLERANT);
        Path state = fixture.agents().dataDir("flip").resolve("promise");

        Daemon refusing =
                fixture.agents().startAfter("flip", "head -c 50M /dev/urandom >" + state + " && chown 1234 " + state);
        awaitLine(refusing, "owner 1234.*another user made it");
        assertThat(exitCode(refusing)).isEqualTo(1);

        Daemon small = fixture.agents().startAfter("flip", "chown 0 " + state + " && export FLIP_JAVA_OPTIONS=-Xmx24m");
        awaitLine(small, "is set aside: .*too long");
        awaitLine(small, "ready;");
    }

    /** Puts a file in force while flip cannot refuse it. A captured server would not ask first. */
    private void imposeOnFlip(ClusterFile file) {
        file.server("flip1").remove("systems"); // Or it would be asked.
        stop("flip");
        stop("flip2");
        fixture.agents().start("flip2", "flip2", file);
        fixture.awaitStatus("flip1", status -> status.configurationVersion() == 1);
        fixture.agents().start("flip");
    }

    private void stop(String host) {
        Daemon agent = fixture.agents().agent(host);
        agent.signal(Daemon.TERM);
        assertThat(exitCode(agent)).isZero();
    }

    private static int exitCode(Daemon program) {
        assertThat(program.awaitEnd(TIMEOUT)).as("the end").isTrue();
        return program.exitCode();
    }

    private static void awaitLine(Daemon program, String line) {
        assertThat(program.awaitLine(Pattern.compile(line), TIMEOUT)).as(line).isTrue();
    }

    private void awaitProblem(String host, String problem) {
        fixture.awaitStatus(host, status -> status.problems().stream().anyMatch(it -> it.contains(problem)));
    }

    @Test
    void aUserWhoPlaysTheAgentGetsNoFileWritten(@TempDir Path shared) throws Exception {
        Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rwxrwxrwx"));
        Path victim = Files.writeString(shared.resolve("victim.json"), "{}");
        Path socket = shared.resolve("flip.sock");
        String answer = "{\"server\": \"a\", \"file\": \"%s\", \"configuration\": {\"version\": 7}}".formatted(victim);
        List<String> command = new ArrayList<>(List.of("setpriv", "--reuid=65534"));
        // That user may not be allowed to enter the folder of the project.
        command.addAll(List.of("--inh-caps=+dac_override", "--ambient-caps=+dac_override"));
        command.addAll(JavaCommand.of(ImpostorAgent.class, socket, answer));
        Process user = new ProcessBuilder(command).start();
        try {
            assertThat(user.inputReader().readLine()).isEqualTo("ready");

            Command.Result result = Command.attempt(
                    "", TIMEOUT, Repository.launcher().toString(), "config", "--save", "-s", socket.toString());

            assertThat(result.output()).contains("runs as nobody: do this as that user");
            assertThat(victim).hasContent("{}");
        } finally {
            user.destroy();
        }
    }
}
