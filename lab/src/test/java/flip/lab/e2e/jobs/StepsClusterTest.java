package flip.lab.e2e.jobs;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.AgentStatus;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Scripts and a job beside the driver, on the file of {@code flip init}. */
@NeedsNamespaces
class StepsClusterTest {
    /** Sets a provider's route. Files in its folder make it fail or hang. */
    private static final String ROUTE = """
            #!/bin/sh
            cd "$FLIP_CONFIG_folder" || exit
            [ "$FLIP_EVENT" = check ] && exec grep -qx "$FLIP_SERVER" provider
            ip -o address | grep -qF " $FLIP_DATUM/" && has=with || has=without
            echo "$FLIP_SERVER $FLIP_EVENT${FLIP_REASON:+ $FLIP_REASON} $has address" >>journal
            while [ -e "hang.$FLIP_EVENT.$FLIP_SERVER" ]; do sleep 0.1; done
            [ -e "fail.$FLIP_EVENT" ] && exit 1
            [ "$FLIP_EVENT" = down ] && exit 0
            [ -e fail.once ] && rm fail.once && exit 1
            echo "$FLIP_SERVER" >provider
            """;

    private static final String JOB = """
            #!/bin/sh
            cd "$FLIP_CONFIG_folder" || exit
            trap 'echo "$FLIP_SERVER job ends" >>journal; exit' TERM
            echo "$FLIP_SERVER job starts" >>journal
            until [ -e "broken.$FLIP_SERVER" ]; do sleep 0.1; done
            exit 1
            """;

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @TempDir
    private Path folder;

    private final long begun = System.nanoTime();

    private ClusterFile file;

    @BeforeEach
    void configure() throws IOException {
        Path written = folder.resolve("flip.json");
        Command.run(
                Repository.launcher().toString(),
                "init",
                "h1=10.90.0.1",
                "h2=10.90.0.2",
                "h3=10.90.0.3",
                "--address",
                FIRST,
                "--interface",
                Host.INTERFACE,
                "-o",
                written.toString());
        file = ClusterFile.of(Files.readString(written));
        fixture.cluster(List.of("h1", "h2", "h3"), List.of(FIRST), hosts -> file);
        // A lease that ends on a busy machine would change the journal.
        file.json().addProperty("gossip_interval", 250);
        file.json().addProperty("ping_timeout", 4000);
        file.json().addProperty("mature", 0);
        file.system("ip").getAsJsonObject("config").addProperty("folder", folder.toString());
        file.with("ip", """
                {'alive': '%1$s', 'down': '%1$s', 'check': '%1$s', 'run': '%2$s',
                 'script_timeout': '5 min', 'check_interval': 500, 'retries': 1,
                 'health': [{'command': ['/bin/sh', '-c', 'test ! -e %3$s/unfit.$FLIP_SERVER'],
                             'interval': 2000, 'rise': 1, 'fall': 2}]}
                """.formatted(
                        fixture.script("route", ROUTE, "rwx------"), fixture.script("job", JOB, "rwx------"), folder));
        clearJournal();
    }

    @AfterEach
    void theAddressWasNeverOnTwoServers() {
        fixture.assertNeverOnTwoSince(begun);
    }

    @Test
    @Tag("extras")
    void aRouteIsRepeatedUntilItIsSetAndABrokenJobTakesAllStepsAlong() throws IOException {
        start();

        fixture.awaitLogLine(Pattern.compile("acquisition of ip/"), "h1");

        Files.delete(folder.resolve("provider"));
        awaitHeldBy("h1");
        assertThat(journal()).contains("h1 alive").doesNotContain("h1 down", "job");

        create("fail.once");
        create("broken.h1");
        awaitJournal(
                "h1 job starts",
                "h1 down failed with address",
                "h2 alive with address",
                "h2 down failed with address",
                "h2 alive with address",
                "h2 job starts");
        awaitHeldBy("h2");
    }

    /** The file says neither what to do without a quorum, nor how long {@code down} may take. */
    @Test
    void aWorkerOfACutOffOwnerHasStoppedBeforeTheNextOneStarts() throws IOException {
        String worker = fixture.script("worker", """
                #!/bin/sh
                cd "$FLIP_CONFIG_folder" || exit
                [ "$FLIP_REASON" = cut_off ] && sleep 3
                echo "$FLIP_SERVER has run $FLIP_EVENT" >>journal
                """, "rwx------");
        file.json().getAsJsonObject("cluster").getAsJsonObject("system").remove("ip");
        file.with("ip", """
                {'data': ['billing'], 'alive': '%1$s', 'down': '%1$s', 'config': {'folder': '%2$s'}}
                """.formatted(worker, folder));
        fixture.agents().startAll();
        awaitJournal("h1 has run alive");
        fixture.awaitStatus("h2", it -> it.problems().isEmpty());
        clearJournal();

        fixture.segment().cut(List.of(fixture.host("h1")), List.of(fixture.host("h2"), fixture.host("h3")));

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(Command.attempt("", TIMEOUT, fixture.command("h3", "status"))
                                .output())
                        .containsIgnoringWhitespaces(
                                "waits for the guard time, in case h1 is still releasing it", "\"guard\": \"2 s\""));
        awaitJournal("h[23] has run alive");
        assertThat(journal()).startsWith("h1 has run down");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(fixture.ask("h2", "why"))
                        .containsIgnoringWhitespaces("The \"guard\" of system ip is 10 s"));
    }

    @Test
    @Tag("long")
    void aMoveWaitsForDownWhichLearnsItsReason() throws IOException {
        file.system("ip").remove("failback"); // With the default, h1 asks for the address as soon as it has recovered.
        start();

        Path hang = create("hang.down.h1");
        Path unfit = create("unfit.h1");
        awaitJournal("h1 job ends", "h1 down unfit with address");
        assertThat(Command.attempt("", TIMEOUT, fixture.command("h1", "status")).output())
                .containsPattern("scripts +releasing\\s+job +-");
        fixture.assertNothingMovesFor(Duration.ofSeconds(11)); // Longer than timeout and lease.
        Files.delete(hang);
        awaitJournal("h2 alive with address", "h2 job starts");
        assertThat(journal()).containsOnlyOnce("h1 down");

        Path failure = create("fail.down");
        Files.delete(unfit);
        awaitJournal("h2 job ends", "h2 down moved with address", "h2 down moved with address");
        assertThat(journal()).doesNotContain("h1 alive");
        Files.delete(failure);
        awaitJournal("h1 alive with address", "h1 job starts");

        clearJournal();
        create("hang.down.h1");
        fixture.agents().agent("h1").signal(Daemon.TERM);
        awaitJournal("h1 job ends", "h1 down stopped with address");
        fixture.assertNothingMovesFor(Duration.ofSeconds(6));
        Files.delete(hang);
        awaitJournal("h2 alive with address", "h2 job starts");
    }

    @Test
    @Tag("long")
    void theAddressOfACutOffOwnerWaitsForDownNoLongerThanTheGuard() throws IOException {
        file.with("ip", "{'guard': '2 s'}");
        start();
        create("hang.down.h1");

        fixture.segment().cut(List.of(fixture.host("h1")), List.of(fixture.host("h2"), fixture.host("h3")));

        awaitJournal("h1 down cut_off");
        awaitHeldBy("h2");
        fixture.awaitStatus("h1", it -> it.here("ip", FIRST).equals("releasing"));
    }

    @Test
    @Tag("long")
    void downRunsAfterAKilledAgentButNotAfterAKilledDriver() throws IOException {
        file.with("ip", "{'guard': '2 s'}");
        start();

        long driver = AgentStatus.ask(fixture.agents().socket("h1")).driverPid("ip_driver");
        long killedAt = System.nanoTime();
        ProcessHandle.of(driver).orElseThrow().destroyForcibly();
        fixture.awaitTimeline(it -> !it.since(killedAt).isEmpty());
        awaitHeldBy("h1");
        assertThat(journal()).doesNotContain("h1");

        fixture.agents().agent("h1").kill();
        awaitHeldBy("h2");
        assertThat(journal()).containsOnlyOnce("h1 down cut_off");
        assertThat(fixture.agents().release("h1")).isZero();

        clearJournal();
        fixture.agents().agent("h2").kill();
        fixture.agents().start("h2");
        awaitJournal("h2 down cut_off", "h2 alive with address", "h2 job starts");
    }

    @Test
    @Tag("long")
    void aJobThatBreaksEverywhereLeavesTheAddressOnOneServer() throws IOException {
        file.with("ip", "{'failure_timeout': '30 s'}");
        start();

        create("broken.h2");
        Path broken = create("broken.h1");

        // The file has manual failback, so the address stays on h2 until h1 may try again.
        awaitJournal("h2 job starts", "h2 job starts", "h2 job starts");
        fixture.assertNothingMovesFor(Duration.ofSeconds(5));
        fixture.awaitAnswer(FIRST, "h2");
        Files.delete(broken);
        awaitHeldBy("h1");
    }

    private void start() throws IOException {
        fixture.agents().startAll();
        awaitJournal("h1 job starts");
        awaitHeldBy("h1");
        fixture.awaitStatus("h2", it -> it.problems().isEmpty());
        clearJournal();
    }

    private void awaitHeldBy(String host) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(folder.resolve("provider")).hasContent(host));
        fixture.awaitTable(Map.of(FIRST, host));
        fixture.awaitStatus(host, it -> it.here("ip", FIRST).equals("alive"));
        fixture.awaitAnswer(FIRST, host);
    }

    private void awaitJournal(String... entries) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(journal()).containsPattern("(?s)" + String.join(".*", entries)));
    }

    private String journal() throws IOException {
        return Files.readString(folder.resolve("journal"));
    }

    private void clearJournal() throws IOException {
        Files.writeString(folder.resolve("journal"), "");
    }

    private Path create(String name) throws IOException {
        return Files.createFile(folder.resolve(name));
    }
}
