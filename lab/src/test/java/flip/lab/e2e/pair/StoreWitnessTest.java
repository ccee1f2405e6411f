package flip.lab.e2e.pair;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterables;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RivalHost;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A pair whose witness is a shared folder. The server a is preferred. */
@NeedsNamespaces
class StoreWitnessTest {
    private static final List<String> PAIR = List.of("a", "b");

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    private final long begin = System.nanoTime();

    @Test
    void aCrashFailsOverAndPlannedStopsNeedNoWitness() throws IOException {
        fixture.cluster(PAIR, List.of(FIRST), hosts -> withWitness(pair(hosts)));
        Path claims = share();
        PAIR.forEach(this::start);
        awaitReady();
        awaitOwner("a");

        fixture.crash("a");
        awaitOwner("b");
        fixture.awaitStatus("b", status -> status.warnings().toString().contains("b has the casting vote"));
        fixture.host("a").boot();
        start("a");
        awaitReady();
        awaitOwner("a");

        Files.move(claims, claims.resolveSibling("away"));
        stop("a");
        awaitOwner("b");
        start("a");
        awaitOwner("a");
        stop("b");
        fixture.assertNothingMoves();
        start("b");
        PAIR.forEach(it -> fixture.awaitProblem(it, "is it mounted?"));
        fixture.awaitAnswer(FIRST, "a");
        fixture.assertNeverOnTwoSince(begin);
    }

    @Test
    @Tag("extras")
    void theLoserAloneNamesTheWinnerAndServesAfterARecovery() throws IOException {
        fixture.cluster(PAIR, List.of(FIRST), hosts -> withWitness(pair(hosts)));
        share();
        PAIR.forEach(this::start);
        awaitReady();
        assertThat(fixture.ask("a", "plan", "--down", "a")).doesNotContain("no quorum");
        assertThat(fixture.refused("a", "data", "add", Hosts.NET + "255")).contains("broadcast address");
        assertThat(fixture.refused("a", "server", "add", "c", "10.90.0.99")).contains("exactly two voters");
        fixture.crash("a");
        awaitOwner("b");
        assertThat(fixture.ask("b", "plan", "--down", "b", "--up", "a")).contains("no quorum");
        // Its exit code says that a server has not answered.
        String added =
                Command.attempt("", TIMEOUT, fixture.command("b", "key", "add")).output();
        String newKey = added.replaceFirst("(?s).*?key (\\w{8}) is added.*", "$1");
        assertThat(fixture.ask("b", "key", "use", newKey, "--without", "a")).contains("is in use");

        fixture.crash("b");
        fixture.host("a").boot();
        start("a");
        fixture.awaitProblem("a", "b has the casting vote, but is unreachable");
        fixture.awaitTable(Map.of(FIRST, ""));

        await().atMost(TIMEOUT).until(() -> fixture.agents().recover("a", "b") == 0);
        awaitOwner("a");
    }

    @Test
    void aServerThatReturnsAfterARecoveryDoesNotUseItsOldVote() throws IOException {
        fixture.cluster(PAIR, List.of(FIRST), hosts -> withWitness(pair(hosts)));
        share();
        PAIR.forEach(this::start);
        awaitReady();
        fixture.crash("b");
        fixture.awaitStatus("a", status -> status.stateOf("b").equals("down"));
        fixture.crash("a");
        fixture.host("b").boot();
        start("b");
        fixture.awaitProblem("b", "a has the casting vote, but is unreachable");
        assertThat(fixture.ask("b", "recover", "--lost", "a", "--yes")).contains("recorded at the witness");
        awaitOwner("b");

        fixture.host("a").boot();
        fixture.segment().partition(List.of(fixture.host("a"), fixture.host("b")));
        start("a");

        fixture.awaitProblem("a", "`flip recover` has formed a new cluster without a");
        fixture.awaitLogLine(Pattern.compile(".*waiting: the witness has a record.*"), "a");
        fixture.awaitTable(Map.of(FIRST, "b"));
        fixture.segment().healCuts();
        awaitReady();
        awaitOwner("a");
        fixture.assertNeverOnTwoSince(begin);
    }

    @Test
    @Tag("extras")
    void previewsKnowOfHealthThePauseAndTheWitness() throws IOException {
        ClusterFile file = fixture.cluster(PAIR, List.of(FIRST), hosts -> withWitness(pair(hosts)));
        Path folder = fixture.agents().folder();
        Path dead = folder.resolve("dead-b");
        fixture.script("check", "#!/bin/sh\n[ ! -e " + folder + "/dead-$FLIP_SERVER ]\n", "rwx------");
        file.withScripts(folder).with("ip", "{health: [{command: 'check'}]}");
        Path claims = share();
        PAIR.forEach(this::start);
        awaitReady();
        awaitOwner("a");
        SoftAssertions previews = new SoftAssertions();

        Files.createFile(dead);
        fixture.awaitProblem("a", "b fails its health check");
        previews.assertThat(fixture.ask("a", "plan", "--down", "a")).contains("not served: b is unhealthy");
        Files.delete(dead);
        awaitReady();

        fixture.ask("a", "pause");
        previews.assertThat(fixture.ask("b", "plan", "--down", "a")).contains("not served: flip is paused");
        fixture.crash("a");
        fixture.awaitStatus("b", it -> it.stateOf("a").equals("down"));
        previews.assertThat(fixture.ask("b", "why", FIRST))
                .contains("has no owner: flip is paused", "it stays there while flip is paused");
        previews.assertThat(fixture.ask("b", "resume", "--dry-run")).contains(FIRST + " would go to b");
        fixture.ask("b", "resume");
        awaitOwner("b");

        Files.move(claims, claims.resolveSibling("away"));
        fixture.host("a").boot();
        start("a");
        awaitOwner("a");
        PAIR.forEach(it -> fixture.awaitProblem(it, "is it mounted?"));
        previews.assertThat(fixture.ask("a", "why", FIRST))
                .containsIgnoringWhitespaces("to no server if a fails, because there would be no quorum");
        previews.assertAll();
    }

    @Test
    @Tag("extras")
    void theFirstToStopServesAloneWithTheOrdersOfTheOther() throws IOException {
        fixture.cluster(PAIR, List.of(FIRST), hosts -> withWitness(pair(hosts)));
        Path claims = share();
        PAIR.forEach(this::start);
        awaitReady();
        stop("a");
        awaitOwner("b");
        fixture.ask("b", "move", "ip", FIRST, "b", "--reason", "made alone");
        stop("b");
        Path record;
        try (DirectoryStream<Path> records = Files.newDirectoryStream(claims, "*[0-9]-handoff")) {
            record = Iterables.getOnlyElement(records);
        }
        String whole = Files.readString(record);
        Files.writeString(record, whole.substring(0, whole.length() - 8));

        start("a");
        fixture.awaitProblem("a", "its handoff record is ignored, because it is damaged");
        Files.writeString(record, whole);

        awaitOwner("a");
        fixture.awaitStatus("a", status -> status.json().toString().contains("made alone"));
        fixture.assertNeverOnTwoSince(begin);
    }

    @Test
    @Tag("extras")
    void anArbiterIsExchangedForAWitnessAndBackWithoutAMove() throws IOException {
        ClusterFile withArbiter = fixture.cluster(List.of("a", "b", "c"), List.of(FIRST), hosts -> {
            ClusterFile file = pair(hosts);
            file.server(hosts.server("c"), false);
            return file;
        });
        Path claims = share();
        List.of("a", "b", "c").forEach(this::start);
        awaitReady();
        awaitOwner("a");
        long settled = System.nanoTime();

        Files.delete(claims);
        String next = fixture.script(
                "next.json", withWitness(pair(fixture.lab().hosts())).json().toString(), "rw-------");
        assertThat(fixture.refused("c", "apply", next, "--force")).contains("cannot use", "is it mounted?");
        Files.createDirectory(claims);
        apply(withWitness(pair(fixture.lab().hosts())));
        fixture.awaitStatus("a", status -> !status.json().get("witness").isJsonNull());
        awaitReady();
        stop("c");
        fixture.agents().wipeDisk("c");

        apply(withArbiter);
        start("c");
        fixture.awaitStatus("a", status -> status.json().get("witness").isJsonNull());
        awaitReady();

        assertThat(fixture.lab().timeline().since(settled)).isEmpty();
    }

    /** Only a higher version makes a start propose the file. Until then, none of these keys may have an effect. */
    @Test
    @Tag("extras")
    void aFileThatWasEditedButNeverAppliedChangesNothingAtARestart() throws IOException {
        ClusterFile file = fixture.cluster(PAIR, List.of(FIRST), hosts -> withWitness(pair(hosts)));
        Path journal = fixture.agents().folder().resolve("journal");
        String note = fixture.script(
                "note", "#!/bin/sh\necho $1 >>" + journal + "\n[ $1 != job ] || exec sleep 600\n", "rwx------");
        file.json()
                .getAsJsonObject("witness")
                .addProperty("program", "/usr/bin/env A=1 " + Repository.root().resolve("scripts/witness_dir.sh"));
        file.with("ip", "{health: [{command: '%1$s health'}], notify: '%1$s notify', run: '%1$s job'}".formatted(note));
        share();
        PAIR.forEach(this::start);
        awaitReady();
        awaitOwner("a");
        PAIR.forEach(this::stop);
        Files.delete(journal);

        JsonObject edited = JsonParser.parseString("""
                {profile: fast, managed_by_file: true, witness: {program: '/bin/false edited'}, gossip_interval: 20,
                 ping_per_interval: 1, ping_timeout: 60, guard: 10, mature: '1 h', max_ttl: '100 s',
                 servers: {a: {ip: '192.0.2.1', port: 9, systems: [other], priority: 9, weight: 2},
                           b: {ip: '192.0.2.2', port: 9, systems: [other], priority: 1}},
                 cluster: {config: {interface: lo}, system: {other: {alive: ip_up, down: ip_down, data: ['192.0.2.50'],
                           health: [{command: '/bin/false edited'}]}}}}
                """).getAsJsonObject();
        edited.asMap().forEach(file.json()::add);
        PAIR.forEach(this::start);

        awaitReady();
        awaitOwner("a");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(journal).content().contains("health", "notify", "job"));
        fixture.crash("a");
        awaitOwner("b");
    }

    @Test
    @Tag("extras")
    void theSurvivorServesWhenTheCableOfTheHeartbeatsDiesWithTheOwner() throws IOException {
        ClusterFile file = fixture.cluster(PAIR, List.of(FIRST), hosts -> withWitness(pair(hosts)));
        JsonObject second = file.system(ClusterFile.SYSTEM).deepCopy();
        second.add("data", JsonParser.parseString("['10.99.0.50']"));
        second.add("config", JsonParser.parseString("{interface: 'cable'}"));
        file.json().getAsJsonObject("cluster").getAsJsonObject("system").add("direct", second);
        Netns owner = fixture.host("a").namespace();
        owner.ip(("link add cable up type veth peer cable netns "
                        + fixture.host("b").namespace().name())
                .split(" ", -1));
        for (String server : PAIR) {
            String ip = "10.99.0." + (PAIR.indexOf(server) + 1);
            fixture.host(server).namespace().ip("link", "set", "cable", "up");
            fixture.host(server).namespace().ip("address", "add", ip + "/24", "dev", "cable");
            file.server(server).addProperty("ip", ip);
            file.server(server).getAsJsonArray("systems").add("direct");
        }
        share();
        PAIR.forEach(this::start);
        awaitReady();
        awaitOwner("a");

        owner.ip("link", "set", "cable", "down");
        fixture.crash("a");

        awaitOwner("b");
    }

    @Test
    void afterAPowerCutTheStandbyServesAlthoughTheSwitchAnswersForTheFormerOwner() throws IOException {
        cutThePowerOfBoth();
        fixture.segment().cacheArp(FIRST, fixture.host("a"), RivalHost.hardware(fixture.host("a")));

        fixture.host("b").boot();
        start("b");

        fixture.awaitTable(Map.of(FIRST, "b"));
        fixture.awaitLogLine(Pattern.compile(".*comes from the cache of a switch.*"), "b");
        fixture.assertNeverOnTwoSince(begin);
    }

    @Test
    @Tag("extras")
    void afterAPowerCutAnAddressThatWasAddedByHandStaysWhereItIs() throws IOException {
        cutThePowerOfBoth();
        fixture.host("a").boot();
        // A real boot would also end the kernel lease of the dead driver, which keeps the address silent.
        fixture.host("a").namespace().run("nft", "flush", "ruleset");
        fixture.host("a").namespace().ip("address", "add", FIRST + "/32", "dev", Host.INTERFACE);

        fixture.host("b").boot();
        start("b");

        fixture.awaitProblem("b", "another machine has this address");
        fixture.assertNeverOnTwoSince(begin);
    }

    private void cutThePowerOfBoth() throws IOException {
        fixture.cluster(PAIR, List.of(FIRST), hosts -> {
            ClusterFile file = withWitness(pair(hosts));
            file.system(ClusterFile.SYSTEM).addProperty("retries", 0);
            return file;
        });
        Path claims = share();
        PAIR.forEach(this::start);
        awaitReady();
        awaitOwner("a");
        await().atMost(TIMEOUT)
                .until(() -> Files.exists(fixture.agents().dataDir("b").resolve("served-addresses")));
        // The hosts die one after the other here, and the second must not win the casting vote in between.
        Path away = Files.move(claims, claims.resolveSibling("away"));
        fixture.crash("b");
        fixture.crash("a");
        Files.move(away, claims);
    }

    private static ClusterFile pair(Hosts hosts) {
        ClusterFile file = ClusterFile.bare(Timings.TOLERANT);
        PAIR.forEach(id -> file.server(hosts.server(id), true));
        file.addresses().add("data", JsonParser.parseString("[{id: '" + FIRST + "', prefer: a}]"));
        return file.driver("ip_driver").policy("stop");
    }

    private static ClusterFile withWitness(ClusterFile file) {
        JsonObject witness = new JsonObject();
        witness.addProperty("program", "witness_dir");
        file.json().add("witness", witness);
        return file;
    }

    /** Makes the folder for claims, and the file that names it. */
    private Path share() throws IOException {
        Path claims = Files.createDirectory(fixture.agents().folder().resolve("claims"));
        fixture.script("witness.conf", "directory=" + claims + "\n", "rw-------");
        return claims;
    }

    private void start(String server) {
        fixture.agents()
                .startAfter(
                        server,
                        "export WITNESS_CONF=" + fixture.agents().folder().resolve("witness.conf"));
    }

    private void stop(String server) {
        Daemon agent = fixture.agents().agent(server);
        agent.signal(Daemon.TERM);
        assertThat(agent.awaitEnd(TIMEOUT)).isTrue();
    }

    private void apply(ClusterFile file) {
        fixture.ask("a", "apply", fixture.script("next.json", file.json().toString(), "rw-------"), "--yes", "--force");
    }

    private void awaitReady() {
        PAIR.forEach(it -> fixture.awaitStatus(it, status -> status.failuresTolerated() == 1));
    }

    private void awaitOwner(String server) {
        fixture.awaitTable(Map.of(FIRST, server));
        fixture.awaitAnswer(FIRST, server);
    }
}
