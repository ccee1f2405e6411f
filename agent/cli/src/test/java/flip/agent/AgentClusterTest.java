package flip.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.agent.api.Problem;
import flip.agent.api.StatusReport;
import flip.agent.cli.Commands;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.control.file.StartSettings;
import flip.agent.election.LineClient;
import flip.agent.net.FreePort;
import flip.agent.net.KeyRing;
import flip.systems.diagnosis.ProblemCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three agents in this process, with real sockets and disks, and scripts that leave a mark. */
@Tag("slow")
class AgentClusterTest {
    private static final String TWO = "\"192.168.0.2\", \"192.168.0.1\"";
    private static final String THREE = TWO + ", \"192.168.0.3\"";
    private static final Duration BOUND = Duration.ofSeconds(30);

    @TempDir
    private Path folder;

    private final Map<String, Running> agents = new TreeMap<>();
    private final Map<String, Integer> ports = new TreeMap<>();

    /** True if the files have a fourth server, which does not vote. */
    private boolean fourth;

    /** A new cluster elects nobody for so long. */
    private String maxTtl = "2s";

    private record Running(Agent agent, CompletableFuture<Integer> exit) {}

    @BeforeEach
    void prepare() throws IOException {
        Files.createDirectories(folder.resolve("held"));
        script("up", "touch '" + folder + "/held/'\"$FLIP_SERVER-$1\"");
        script("down", "rm -f '" + folder + "/held/'\"$FLIP_SERVER-$1\"");
        for (String id : List.of("flip", "flip1", "flip2", "flip3")) {
            ports.put(id, FreePort.onLoopback());
        }
    }

    @AfterEach
    void end() {
        agents.values().forEach(running -> running.agent().leave());
        agents.values().forEach(running -> running.agent().leave());
        agents.values().forEach(running -> running.exit().join());
    }

    @Test
    void dataAreWhereTheDocumentationSaysAndAStopHandsThemOver() {
        startAll();
        awaitHeld("flip-192.168.0.2", "flip1-192.168.0.1");
        awaitHealthy("flip", "flip1", "flip2");

        int exit = stop("flip1");

        assertThat(exit).isEqualTo(Agent.LEFT);
        assertThat(folder.resolve("flip1/flip.sock")).doesNotExist();
        awaitHeld("flip-192.168.0.1", "flip-192.168.0.2");
        assertThat(report("flip").servers())
                .hasEntrySatisfying(
                        "flip1", server -> assertThat(server.state()).isEqualTo("out"));

        start("flip1");

        awaitHeld("flip-192.168.0.2", "flip1-192.168.0.1");
    }

    @Test
    void aServerWithADamagedStateFileJoinsAsANewOne() throws IOException {
        startAll();
        awaitHealthy("flip", "flip1", "flip2");
        String before = report("flip2").identity();
        stop("flip2");
        Path promise = folder.resolve("flip2/data/promise");
        byte[] bytes = Files.readAllBytes(promise);
        bytes[100] ^= 1; // The end of the file is only reserved room.
        Files.write(promise, bytes);

        start("flip2");

        awaitHealthy("flip", "flip1", "flip2");
        assertThat(report("flip2").identity()).isNotEqualTo(before);
        assertThat(folder.resolve("flip2/data/promise.aside-1")).exists();
    }

    @Test
    void aServerOfAnotherClusterStartsAnewInThisOne() throws IOException {
        startAll();
        awaitHealthy("flip", "flip1", "flip2");
        String former = report("flip2").clusterId();
        List.of("flip", "flip1", "flip2").forEach(this::stop);
        Path promise = folder.resolve("flip2/data/promise");
        byte[] old = Files.readAllBytes(promise);
        for (String id : List.of("flip", "flip1", "flip2")) {
            Files.delete(folder.resolve(id).resolve("data/promise"));
        }
        startAll();
        awaitHealthy("flip", "flip1", "flip2");
        stop("flip2");
        Files.write(promise, old);

        start("flip2");

        awaitHealthy("flip", "flip1", "flip2");
        assertThat(report("flip2").clusterId())
                .isNotEqualTo(former)
                .isEqualTo(report("flip").clusterId());
        assertThat(folder.resolve("flip2/data").toFile().list())
                .anyMatch(name -> !name.equals("promise") && name.startsWith("promise."));
    }

    @Test
    void twoAgentsCannotShareADataDir() {
        start("flip2");
        await().atMost(BOUND).until(() -> Files.exists(folder.resolve("flip2/flip.sock")));

        int exit = new Agent(file("flip2"), settings("flip2"), Object::toString).run();

        assertThat(exit).isEqualTo(Agent.CANNOT_START);
        assertThat(folder.resolve("flip2/flip.sock")).exists();
    }

    @Test
    void aHigherVersionOfTheFileIsAgreed() throws IOException {
        startAll();
        awaitHealthy("flip", "flip1", "flip2");

        write("flip", 7, "\"192.168.0.1\", \"192.168.0.2\", \"192.168.0.3\"");
        running("flip").agent().reload();

        awaitHeld("flip-192.168.0.2", "flip1-192.168.0.1", "flip1-192.168.0.3");
        assertThat(report("flip2").configurationVersion()).isEqualTo(7);
    }

    /** No address watch can tell the removed server of its data. Only the other servers can. */
    @Test
    void aServerRemovedFromTheFileReleasesItsDataAndAcquiresThemWhenItIsBack() {
        fourth = true;
        startAll();
        start("flip3");
        write("flip", 1, "\"192.168.0.1\", \"192.168.0.2\", \"192.168.0.3\"");
        running("flip").agent().reload();
        awaitHeld("flip-192.168.0.2", "flip1-192.168.0.1", "flip3-192.168.0.3");

        fourth = false;
        write("flip", 2, "\"192.168.0.1\", \"192.168.0.2\", \"192.168.0.3\"");
        running("flip").agent().reload();

        awaitHeld("flip-192.168.0.2", "flip1-192.168.0.1", "flip1-192.168.0.3");
        await().atMost(BOUND).until(() -> report("flip3").configurationVersion() == 2);

        fourth = true;
        write("flip", 3, "\"192.168.0.1\", \"192.168.0.2\", \"192.168.0.3\"");
        running("flip").agent().reload();

        awaitHeld("flip-192.168.0.2", "flip1-192.168.0.1", "flip3-192.168.0.3");
    }

    /** The others never had its address. Only its own messages tell where it is. */
    @Test
    void aServerThatIsInNoFileGetsAnswers() {
        fourth = true;
        startAll();
        start("flip3");
        awaitHealthy("flip", "flip1", "flip2", "flip3");
        fourth = false;
        write("flip", 1, "\"192.168.0.1\", \"192.168.0.2\"");
        running("flip").agent().reload();
        await().atMost(BOUND).until(() -> report("flip3").configurationVersion() == 1);
        awaitHeld("flip-192.168.0.2", "flip1-192.168.0.1");

        for (String id : List.of("flip", "flip1", "flip2")) {
            stop(id);
            write(id, 1, "\"192.168.0.1\", \"192.168.0.2\"");
            start(id);
        }
        stop("flip3");
        start("flip3");

        awaitHealthy("flip", "flip1", "flip2");
        await().atMost(BOUND).until(() -> report("flip3").quorum().have() == 3);
        assertThat(report("flip3").problems()).extracting(Problem::message).anyMatch(it -> it.contains("was removed"));
    }

    /** Until then its messages have no effect. */
    @Test
    void aServerStartedTooEarlyJoinsWithTheFileThatNamesIt() {
        startAll();
        awaitHeld("flip-192.168.0.2", "flip1-192.168.0.1");

        fourth = true;
        write("flip3", 1, "\"192.168.0.1\", \"192.168.0.2\", \"192.168.0.3\"");
        start("flip3");
        write("flip", 1, "\"192.168.0.1\", \"192.168.0.2\", \"192.168.0.3\"");
        running("flip").agent().reload();

        awaitHeld("flip-192.168.0.2", "flip1-192.168.0.1", "flip3-192.168.0.3");
    }

    @Test
    void aFileWithAnotherQuorumComesIntoForce() throws IOException {
        startAll();
        awaitHealthy("flip", "flip1", "flip2");

        write("flip", 7, "\"192.168.0.1\"");
        Files.writeString(file("flip"), Files.readString(file("flip")).replace("\"quorum\": 2", "\"quorum\": 3"));
        running("flip").agent().reload();

        awaitHeld("flip1-192.168.0.1");
        await().atMost(BOUND).until(() -> report("flip2").quorum().need() == 3);
        assertThat(order(0, "why 192.168.0.1")).startsWith("ip/192.168.0.1 is assigned to flip1");
        assertThat(order(0, "why ip/192.168.0.1 --json")).contains("\"placement\"", "\"datum\": \"192.168.0.1\"");
        assertThat(order(1, "why 192.168.0.2")).contains("no address or job 192.168.0.2");
    }

    /** Nodes start with a state file and without one, and a new configuration is agreed in between. */
    @Test
    void aReplayOfEachNodeMakesTheSameCalls() {
        startAll();
        awaitHealthy("flip", "flip1", "flip2");
        stop("flip1");
        start("flip1");
        awaitHealthy("flip", "flip1", "flip2");
        write("flip", 7, "\"192.168.0.1\", \"192.168.0.2\", \"192.168.0.3\"");
        running("flip").agent().reload();
        awaitHeld("flip-192.168.0.2", "flip1-192.168.0.1", "flip1-192.168.0.3");

        for (String id : List.of("flip", "flip1", "flip2")) {
            String file = folder.resolve(id + ".dump.gz").toString();
            assertThat(flip("debug", "dump", "-s", socket(id), "-o", file).code())
                    .isZero();

            Ended replay = flip("debug", "replay", file);

            assertThat(replay.code()).as(replay.out()).isZero();
            assertThat(replay.out())
                    .contains("server " + id + ", flip ", "lease held: enough voters answer", "all calls are equal");
        }
        assertThat(flip("debug", "replay", folder.resolve("flip1.dump.gz").toString())
                        .out())
                .contains("run Run[", "192.168.0.3");
    }

    @Test
    void aBadFileChangesNothing() throws IOException {
        startAll();
        awaitHealthy("flip", "flip1", "flip2");

        Files.writeString(file("flip"), "{ \"servers\": 3 ");
        running("flip").agent().reload();

        assertThat(report("flip").problems())
                .extracting(Problem::message)
                .singleElement()
                .asString()
                .contains("has errors, and is refused");
        assertThat(report("flip").configurationVersion()).isZero();
    }

    @Test
    void aMisspeltFileChangesNothingAtAReloadOrARestart() throws IOException {
        startAll();
        awaitHealthy("flip", "flip1", "flip2");
        write("flip1", 7, "\"192.168.0.1\", \"192.168.0.2\", \"192.168.0.3\"");
        String correct = Files.readString(file("flip1"));

        // The first key has a default. Without the second one, the file describes no system.
        for (String key : List.of("type", "alive")) {
            Files.writeString(file("flip1"), correct.replace('"' + key + '"', '"' + key + "x\""));
            running("flip1").agent().reload();
            assertThat(report("flip1").problems()).extracting(Problem::message).anyMatch(it -> it.contains(key + "x"));

            stop("flip1");
            start("flip1");

            awaitHeld("flip-192.168.0.2", "flip1-192.168.0.1");
            assertThat(report("flip1").problems()).extracting(Problem::message).anyMatch(it -> it.contains(key + "x"));
            assertThat(report("flip1").configurationVersion()).isZero();
        }
        Files.writeString(file("flip1"), correct);
        running("flip1").agent().reload();
        awaitHeld("flip-192.168.0.2", "flip1-192.168.0.1", "flip1-192.168.0.3");
        awaitHealthy("flip1");
    }

    @Test
    void aMemberRestartsWithAFileThatIsNoJson() throws IOException {
        startAll();
        awaitHealthy("flip", "flip1", "flip2");
        stop("flip1");
        Files.writeString(file("flip1"), Files.readString(file("flip1")).replace("2,", "2"));

        start("flip1");

        awaitHeld("flip-192.168.0.2", "flip1-192.168.0.1");
        assertThat(report("flip1").problems())
                .extracting(Problem::message)
                .anyMatch(it -> it.contains("a comma is missing"));

        // Whoever deletes the file means it.
        stop("flip1");
        Files.delete(file("flip1"));
        assertThat(StartSettings.read(file("flip1"), new LocalIdSource.Named("flip1")))
                .isInstanceOf(ReadResult.Refused.class);
    }

    @Test
    void aNewServerDoesNotStartWithAMisspeltFile() throws IOException {
        write("flip", 0, "");
        Files.writeString(file("flip"), Files.readString(file("flip")).replace("guard", "gaurd"));

        assertThat(StartSettings.read(file("flip"), new LocalIdSource.Named("flip")))
                .isInstanceOf(ReadResult.Refused.class);
    }

    @Test
    void aReloadTellsItsOutcome() throws IOException {
        startAll();
        awaitHealthy("flip", "flip1", "flip2");
        assertThat(order(0, "reload")).startsWith("nothing to do");

        write("flip2", 1, THREE);
        edit("\"alive\": \"up\"", "\"alive\": \"missing\"");
        assertThat(order(1, "reload")).contains("is refused by flip", "missing");
        edit("\"type\"", "\"typo\"");
        assertThat(order(1, "reload")).contains("has errors", "typo");

        write("flip2", 1, THREE);
        edit("\"quorum\"", "\"log_level\": \"error\", \"quorum\"");
        assertThat(order(0, "reload --dry-run")).contains("+ cluster.system.ip.data[192.168.0.3]");
        assertThat(report("flip2").configurationVersion()).isZero();
        assertThat(order(0, "reload")).contains("is active", "restart this agent to apply the new log_level");
        assertThat(folder.resolve("held/flip1-192.168.0.3")).exists();
        awaitHealthy("flip2");
    }

    @Test
    void thePreviousFileIsAppliedWithoutCountingAndGetsOneAnswerUntilThen() throws IOException {
        startAll();
        awaitHealthy("flip", "flip1", "flip2");
        write("flip2", 5, THREE);
        order(0, "reload");
        assertThat(order(0, "config --diff")).contains("matches the active configuration");

        write("flip2", 0, TWO);
        assertThat(order(2, "reload")).contains("`version` is not above 5", "flip apply");
        stop("flip2");
        start("flip2");
        order(0, "wait --healthy");
        assertThat(report("flip2").warnings()).extracting(Problem::code).containsOnlyOnce(ProblemCode.CONFIG_DRIFT);
        assertThat(order(1, "config --diff")).contains("- cluster.system.ip.data[192.168.0.3]");
        assertThat(order(1, "apply --yes")).contains("removes 192.168.0.3", "--force");
        assertThat(order(0, "apply --dry-run")).contains("warning: this change removes 192.168.0.3");

        order(0, "apply --force");

        awaitHeld("flip-192.168.0.2", "flip1-192.168.0.1");
        awaitHealthy("flip", "flip1", "flip2");
        order(0, "config --diff");
        assertThat(order(0, "apply --yes " + file("flip2"))).startsWith("nothing to do");
        Files.writeString(file("flip2"), "{");
        order(2, "config --diff");
    }

    @Test
    void aReloadRemovesWhatAStartLeaves() throws IOException {
        startAll();
        awaitHealthy("flip", "flip1", "flip2");
        order(0, "data add 192.168.0.3");

        stop("flip2");
        write("flip2", 9, TWO);
        start("flip2");
        await().atMost(BOUND)
                .until(() -> Files.readString(folder.resolve("flip2/data/events"))
                        .contains("An agent does not apply such a change when it starts"));
        awaitHealthy("flip2");
        assertThat(folder.resolve("held/flip1-192.168.0.3")).exists();

        assertThat(order(0, "reload")).contains("warning: this change removes 192.168.0.3");
        awaitHeld("flip-192.168.0.2", "flip1-192.168.0.1");

        stop("flip2");
        write("flip2", 10, THREE);
        start("flip2");
        awaitHeld("flip-192.168.0.2", "flip1-192.168.0.1", "flip1-192.168.0.3");
    }

    @Test
    void aReloadRefusesAWeakerProtectionButMayRemoveACheck() throws IOException {
        startAll();
        awaitHealthy("flip", "flip1", "flip2");
        write("flip2", 1, THREE);
        edit("\"type\"", "\"health\": [{\"file\": \"/usr\"}], \"type\"");
        order(0, "reload");

        write("flip2", 2, TWO);
        edit("shard", "replicate");
        for (String command : List.of("reload --dry-run", "reload")) {
            assertThat(order(1, command))
                    .contains("weakens the protection of system ip", "flip apply")
                    .doesNotContain("removes");
        }
        assertThat(report("flip2").configurationVersion()).isEqualTo(1);

        write("flip2", 2, TWO);
        assertThat(order(0, "reload")).contains("removes the health check `file /usr`");
    }

    @Test
    void noReportShowsThePasswordOfACheck() throws IOException {
        startAll();
        awaitHealthy("flip", "flip1", "flip2");
        edit("\"type\"", """
                "health": [{"process": "db --password hunter2"}, {"process": "PASSWORD=hunter2 db"},
                           {"plugin": "db hunter2"}], "type"
                """);

        String preview = order(0, "apply --dry-run");

        assertThat(preview).contains("db ***").doesNotContain("hunter2");
        edit("{\"plugin\": \"db hunter2\"}", "{\"file\": \"/usr\"}");
        order(0, "apply --force");
        await().atMost(BOUND).until(() -> report("flip2").problems().toString().contains("no such process"));
        assertThat(report("flip2").toString()).contains("target=db ***").doesNotContain("hunter2");
        assertThat(folder.resolve("flip2/data/events")).content().doesNotContain("hunter2");
    }

    @Test
    void aReloadTakesInTheKeyAndThePrograms() throws IOException {
        startAll();
        awaitHealthy("flip", "flip1", "flip2");
        List<String> all = List.of("flip2", "flip1", "flip");
        for (String id : all) {
            Files.writeString(
                    file(id),
                    Files.readString(file(id))
                            .replace(
                                    "\"a key of sixteen or more\"",
                                    "\"another key, just as long\", \"programs\": [\"/bin/true\"]")
                            .replace("\"type\"", "\"change\": \"/bin/true\", \"type\""));
        }
        assertThat(order(1, "apply --yes")).contains("uses /bin/true", "flip reload");

        assertThat(order(2, "reload")).contains("flip apply", "now uses the new `key` and `programs`");
        for (String id : all) {
            await().atMost(BOUND).until(() -> report(id).problems().toString().contains("the cluster keys differ"));
        }
        order("flip1", 2, "reload", new StringWriter());
        order("flip", 2, "reload", new StringWriter());
        awaitHealthy("flip", "flip1", "flip2");

        assertThat(order(0, "apply --yes")).contains("+ cluster.system.ip.change");
        awaitHeld("flip-192.168.0.2", "flip1-192.168.0.1");
    }

    /** Neither its name nor its addresses tell which server this host is, as while the network comes up. */
    @Test
    void aMemberKeepsItsIdWhateverAddressesItsHostHas() throws IOException {
        startAll();
        awaitHealthy("flip2");
        stop("flip2");
        edit("\"id\": \"flip2\", ", "");

        ReadResult read = StartSettings.read(file("flip2"), new LocalIdSource.OfHost("localhost"));

        assertThat(read).isInstanceOfSatisfying(ReadResult.Accepted.class, it -> {
            assertThat(it.settings().self().value()).isEqualTo("flip2");
            assertThat(it.settings().fileErrors()).isEmpty();
        });
    }

    @Test
    void theStatusTellsOfTheFileAsItIsNow() throws IOException {
        startAll();
        awaitHealthy("flip", "flip1", "flip2");

        write("flip2", 0, THREE);
        assertThat(order(0, "status")).contains("healthy", "[config_drift]");
        assertThat(order("flip", 0, "status", new StringWriter())).doesNotContain("config_drift");

        edit("\"type\"", "\"typo\"");
        assertThat(order(1, "status")).contains("degraded", "[config_refused]");

        write("flip2", 0, TWO);
        assertThat(order(0, "status")).doesNotContain("config_drift");
    }

    @Test
    void aClusterThatIsManagedByFileTakesOnlyOrdersAndItsOwnFile() throws IOException {
        startAll();
        awaitHealthy("flip", "flip1", "flip2");
        edit("\"quorum\"", "\"managed_by_file\": true, \"quorum\"");
        order(0, "apply --yes " + file("flip2"));
        write("elsewhere", 0, THREE);

        for (String command : List.of(
                "data add ip 192.168.0.3", "server remove flip --yes", "apply --yes --force " + file("elsewhere"))) {
            assertThat(order(1, command)).contains("managed_by_file");
        }
        order(0, "move 192.168.0.1 flip");
        order(0, "drain flip2");
        assertThat(order(2, "wait --ready --timeout 0s")).contains("flip2 is drained");

        write("flip2", 0, THREE);
        order(0, "apply --yes " + file("flip2"));
        order(0, "data remove ip 192.168.0.3");
    }

    @Test
    void theNextKeyComesFromAFile() throws IOException {
        String secret = "the next key, from a vault";
        Path key = Files.writeString(folder.resolve("next.key"), "short\n");
        startAll();
        awaitHealthy("flip", "flip1", "flip2");
        assertThat(order(1, "key add --key-file " + key)).contains("can be guessed");
        Files.writeString(key, secret + " \n");
        assertThat(order(1, "key add --key-file " + key)).contains("ends with a space");

        Files.writeString(key, secret + "\n");

        assertThat(order(0, "key add --key-file " + key))
                .contains(KeyRing.id(secret))
                .doesNotContain(secret);
        assertThat(folder.resolve("flip/data/keys")).content().contains('"' + secret + '"');
        assertThat(order(0, "key add --key-file " + key)).startsWith("nothing to do");
    }

    @Test
    void aServerIsNotReadyWhileItCannotAcquireItsData() throws IOException {
        startAll();
        awaitHeld("flip-192.168.0.2", "flip1-192.168.0.1");
        stop("flip1");
        assertThat(order(0, "wait --ready")).contains("flip2 is ready");
        assertThat(order(0, "plan --down flip --up flip1")).doesNotContain("no quorum");
        assertThat(order(0, "plan --down flip --down flip1")).contains("no quorum");
        edit("\"type\"", "\"retries\": 1, \"type\"");
        assertThat(order(0, "apply --yes " + file("flip2"))).contains("Not checked on flip1");
        edit("\"port\": " + ports.get("flip2"), "\"port\": " + ports.get("flip3"));
        assertThat(order(1, "apply --force")).contains("would leave no quorum. First start or remove flip1");
        script("up", "test $FLIP_SERVER = flip && touch '" + folder + "/held/flip-'$1");
        start("flip1");

        await().atMost(BOUND)
                .until(() -> report("flip").problems().stream().anyMatch(it -> it.code() == ProblemCode.EXCLUDED));

        assertThat(order("flip1", 2, "wait --ready --timeout 0s", new StringWriter()))
                .contains("192.168.0.1");
    }

    /** Edits the file of the arbiter. */
    private void edit(String old, String replacement) throws IOException {
        Files.writeString(file("flip2"), Files.readString(file("flip2")).replace(old, replacement));
    }

    @Test
    void aRemovalThatCostsRedundancyAsksFirst() {
        startAll();
        awaitHealthy("flip", "flip1", "flip2");
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);

        int code = Commands.run(
                new String[] {"server", "remove", "flip2", "-s", socket("flip")}, (config, id) -> 0, writer, writer);

        assertThat(code).isNotZero();
        assertThat(output.toString()).contains("tolerates 0 failed voters instead of 1", "--yes");
        assertThat(flip("status", "-s", socket("flip")).out()).contains("tolerates 1 more failure");
        assertThat(flip("server", "remove", "flip1", "--dry-run", "-s", socket("flip"))
                        .out())
                .contains("system ip has no standby");
        assertThat(flip("server", "remove", "flip2", "--yes", "-s", socket("flip"))
                        .code())
                .isZero();
        assertThat(flip("status", "-s", socket("flip")).out()).contains("tolerates no more failures");
    }

    @Test
    void theWarningOfASlowDownOutlastsARestart() throws IOException {
        script("down", "if rm '" + folder + "/held/'\"$FLIP_SERVER-$1\"; then sleep 0.3; fi");
        for (String id : List.of("flip", "flip1", "flip2")) {
            write(id, 0, "\"192.168.0.1\"");
            Files.writeString(
                    file(id),
                    Files.readString(file(id)).replace("\"type\": \"shard\"", "\"no_quorum_policy\": \"stop\""));
        }
        startAll();
        awaitHeld("flip1-192.168.0.1");
        awaitHealthy("flip1");

        stop("flip1");
        start("flip1");

        awaitHeld("flip1-192.168.0.1");
        assertThat(report("flip1").warnings())
                .extracting(Problem::message)
                .anyMatch(it -> it.contains("longer than the guard"));
    }

    @Test
    void aDatumOnNoServerIsCriticalEverywhere() throws IOException {
        startAll();
        awaitHealthy("flip", "flip1", "flip2");
        order(0, "drain flip");
        await().atMost(BOUND).until(() -> report("flip").failuresTolerated() == 0);

        stop("flip1");

        awaitFirstLine("critical, 192.168.0.1 and 192.168.0.2 have no owner");

        script("up", "test $1 = 192.168.0.1");
        start("flip1");

        awaitFirstLine("critical, 192.168.0.2 has no owner");
    }

    @Test
    void aDrillAndADrainFollowTheirMovesAndTakeFailedOnesBack() throws IOException {
        startAll();
        order(0, "wait --healthy --owner 192.168.0.1 flip1 --owner ip/192.168.0.2 flip");
        assertThat(order(2, "wait --owner 192.168.0.1 flip --timeout 0s")).contains("gave up");
        assertThat(order(1, "wait --owner 192.168.0.9 flip")).contains("no address or job");

        assertThat(order(0, "drill --yes"))
                .containsPattern("192.168.0.1 moved from flip1 to flip, and back, with a downtime of (about|up to) \\d")
                .contains("2 of 2");

        // This release ends only when the drain has shown its progress.
        Path gate = folder.resolve("gate");
        script(
                "down",
                "until [ -e '%s' ]; do sleep 0.1; done; rm -f '%s/held/'$FLIP_SERVER-$1".formatted(gate, folder));
        StringWriter output = new StringWriter();
        CompletableFuture<String> drain = CompletableFuture.supplyAsync(() -> order(0, "drain flip1", output));
        await().atMost(BOUND).until(() -> output.toString().contains("draining flip1, 1 to go"));
        Files.createFile(gate);
        assertThat(drain.join()).contains("flip1 is drained: 192.168.0.1 moved from flip1 to flip");
        order(0, "undrain flip1");

        script(
                "up",
                "case $FLIP_SERVER-$1 in flip-*.1|flip1-*.2) exit 1; esac; touch '%s/held/'$FLIP_SERVER-$1"
                        .formatted(folder));
        assertThat(order(2, "drill --yes")).contains("flip has failed to acquire 192.168.0.1");
        assertThat(order(2, "drain flip")).contains("flip1 has failed to acquire 192.168.0.2");
        awaitHeld("flip-192.168.0.2", "flip1-192.168.0.1");
        await().atMost(BOUND).until(() -> report("flip2").orders().isEmpty());
    }

    @Test
    @Timeout(120)
    void aDrainFromAnotherServerWaitsOnlyForTheLeader() throws IOException {
        startAll();
        awaitHealthy("flip", "flip1", "flip2");
        setMaxTtl(1, "120s");
        String join = "{'op':'join','ref':1,'path':'/db','id':'%s','ttl':120,'grace':600}";
        try (LineClient leader = new LineClient(folder.resolve("flip1/flip1.elect"));
                LineClient successor = new LineClient(folder.resolve("flip/flip.elect"))) {
            leader.send(join.formatted("old")).next("selected");
            successor.send(join.formatted("new")).next("changed");
            await().atMost(BOUND)
                    .untilAsserted(() -> assertThat(order(0, "drain flip1 --dry-run"))
                            .contains("the leader of /db on flip1 must resign"));
            assertThat(order(0, "plan --down flip1")).contains("the leader of /db on flip1 would be lost");
            assertThat(order(0, "plan --down flip")).doesNotContain("leader");
            assertThat(order(0, "plan --down flip --down flip2")).contains("no quorum", "on flip1 would be lost");

            StringWriter output = new StringWriter();
            CompletableFuture<String> drain =
                    CompletableFuture.supplyAsync(() -> order(0, "drain flip1", output), thread("drain"));
            leader.next("resign");
            await().atMost(BOUND).until(() -> output.toString().contains("waiting for the leader of /db"));
            awaitHeld("flip-192.168.0.1", "flip-192.168.0.2");
            leader.send("{'op':'leave','ref':1}");

            assertThat(drain.join()).containsIgnoringWhitespaces("/db is now led by new on flip");
        }
    }

    @Test
    @Timeout(120)
    void aLoweredMaxTtlEndsALongerLeaderAndThenTheFormerBound() throws IOException {
        startAll();
        awaitHealthy("flip", "flip1", "flip2");
        setMaxTtl(1, "120s");
        String join = "{'op':'join','ref':%d,'path':'/db','ttl':120,'grace':600}";
        try (LineClient leader = new LineClient(folder.resolve("flip1/flip1.elect"))) {
            leader.send(join.formatted(1)).next("selected");

            setMaxTtl(2, "3s");

            assertThat(leader.next("resign")).contains("'reason':'max_ttl'");
            leader.send("{'op':'leave','ref':1}");
            assertThat(leader.send(join.formatted(2)).next("error")).contains("'max_ttl':3}");
            // The agents share this process, and so one journal, which belongs to the one that has started last.
            await().atMost(BOUND)
                    .until(() -> Stream.of("flip", "flip1", "flip2")
                            .map(id -> order(id, 0, "events", new StringWriter()))
                            .anyMatch(events -> events.contains("all permits beyond max_ttl have ended")));
        }
    }

    private void setMaxTtl(int version, String value) {
        maxTtl = value;
        write("flip", version, "\"192.168.0.2\", \"192.168.0.1\"");
        // On a busy machine, the agent may ask for another reload.
        await().atMost(BOUND)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> {
                    running("flip").agent().reload();
                    return Stream.of("flip", "flip1", "flip2")
                            .allMatch(id -> report(id).configurationVersion() == version);
                });
    }

    private String order(int exitCode, String line) {
        return order(exitCode, line, new StringWriter());
    }

    /** Runs a command on the arbiter. Returns its output, with its progress and errors. */
    private String order(int exitCode, String line, StringWriter output) {
        return order("flip2", exitCode, line, output);
    }

    private String order(String server, int exitCode, String line, StringWriter output) {
        PrintWriter both = new PrintWriter(output);
        int code = Commands.run((line + " -s " + socket(server)).split(" "), (config, named) -> 0, both, both);
        assertThat(code).as("%s", output).isEqualTo(exitCode);
        return output.toString();
    }

    private void awaitFirstLine(String verdict) {
        for (String id : List.of("flip", "flip2")) {
            await().atMost(BOUND).untilAsserted(() -> {
                Ended status = flip("status", "-s", socket(id));
                assertThat(status.out()).startsWith(id + ": " + verdict);
                assertThat(status.code()).isEqualTo(2);
            });
        }
    }

    private void startAll() {
        for (String id : List.of("flip", "flip1", "flip2")) {
            start(id);
        }
    }

    private void start(String id) {
        if (!Files.exists(file(id))) {
            write(id, 0, "\"192.168.0.2\", \"192.168.0.1\"");
        }
        Agent agent = new Agent(file(id), settings(id), Object::toString);
        agents.put(id, new Running(agent, CompletableFuture.supplyAsync(agent::run, thread(id))));
    }

    private static java.util.concurrent.Executor thread(String id) {
        return task -> new Thread(task, "agent-" + id).start();
    }

    private Running running(String id) {
        return Optional.ofNullable(agents.get(id)).orElseThrow();
    }

    private int stop(String id) {
        Running running = running(id);
        running.agent().leave();
        return running.exit().join();
    }

    private flip.agent.config.value.Settings settings(String id) {
        ReadResult readResult = StartSettings.read(file(id), new LocalIdSource.Named(id));
        assertThat(readResult).as(readResult.report()).isInstanceOf(ReadResult.Accepted.class);
        return ((ReadResult.Accepted) readResult).settings();
    }

    private Path file(String id) {
        return folder.resolve(id).resolve("flip.json");
    }

    private void write(String id, int version, String data) {
        String text = """
                {"id": "%s", "key": "a key of sixteen or more", "version": %d, "quorum": 2,
                 "gossip_interval": 100, "ping_timeout": 1000, "guard": 200, "mature": 0, "max_ttl": "%s",
                 "data_dir": "%s", "scripts_dir": "%s", "admin": {"socket": "%s"},
                 "elections": {"socket": "%1$s.elect"},
                 "servers": {
                   "flip": {"ip": "127.0.0.1", "port": %d, "systems": ["ip"]},
                   "flip1": {"priority": 1, "ip": "127.0.0.1", "port": %d, "systems": ["ip"]},
                   "flip2": {"ip": "127.0.0.1", "port": %d}%s},
                 "cluster": {"system": {"ip": {
                   "type": "shard", "alive": "up", "down": "down", "guard": 200, "data": [%s]}}}}
                """.formatted(
                        id,
                        version,
                        maxTtl,
                        folder.resolve(id).resolve("data"),
                        folder.resolve("scripts"),
                        folder.resolve(id).resolve("flip.sock"),
                        ports.get("flip"),
                        ports.get("flip1"),
                        ports.get("flip2"),
                        fourth ? nonVoter() : "",
                        data);
        try {
            Files.createDirectories(folder.resolve(id));
            Files.writeString(file(id), text);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    private String nonVoter() {
        return ", \"flip3\": {\"voter\": false, \"systems\": [\"ip\"], \"ip\": \"127.0.0.1\", \"port\": %d}"
                .formatted(ports.get("flip3"));
    }

    private void script(String name, String line) throws IOException {
        Files.createDirectories(folder.resolve("scripts"));
        Path script = folder.resolve("scripts").resolve(name);
        Files.writeString(script, "#!/bin/sh\n" + line + "\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
    }

    private void awaitHeld(String... marks) {
        await().atMost(BOUND)
                .untilAsserted(
                        () -> assertThat(folder.resolve("held").toFile().list()).containsExactlyInAnyOrder(marks));
    }

    private void awaitHealthy(String... ids) {
        for (String id : ids) {
            await().atMost(BOUND).untilAsserted(() -> {
                StatusReport report = report(id);
                assertThat(report.health()).as("%s", report.problems()).isEqualTo(StatusReport.Health.HEALTHY);
            });
        }
    }

    private StatusReport report(String id) {
        return StatusReport.fromJson(flip("status", "--json", "-s", socket(id)).out());
    }

    private String socket(String id) {
        return folder.resolve(id).resolve("flip.sock").toString();
    }

    private record Ended(int code, String out) {}

    private static Ended flip(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Commands.run(arguments, (config, named) -> 0, new PrintWriter(out), new PrintWriter(err));
        assertThat(err.toString()).isEmpty();
        return new Ended(code, out.toString());
    }

    @Test
    void aServerThatHasMissedAllNewPortsFindsTheOthersByASavedFile() throws IOException {
        fourth = true;
        startAll();
        start("flip3");
        awaitHealthy("flip", "flip1", "flip2", "flip3");
        stop("flip3");
        for (String id : List.of("flip", "flip1", "flip2")) {
            Integer former = ports.put(id, FreePort.onLoopback());
            edit("\"port\": " + former, "\"port\": " + ports.get(id));
            order(0, "apply --yes");
        }

        write("flip3", 3, TWO);
        start("flip3");

        awaitHealthy("flip3", "flip");
    }
}
