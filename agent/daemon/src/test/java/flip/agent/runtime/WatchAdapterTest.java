package flip.agent.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ImmutableSortedMap;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.value.Settings;
import flip.agent.host.FakeWatch;
import flip.membership.protocol.Moment;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests to the address watch that follow from runs, views and leases of a node. */
class WatchAdapterTest {
    private static final String ON_ETH0 = "{\"interface\":\"eth0\"}";
    private static final ImmutableSortedMap<String, String> ETH0 =
            ImmutableSortedMap.of("FLIP_CONFIG_interface", "eth0");

    @TempDir
    private Path folder = Path.of("");

    private FakeWatch fake;
    private long nanos = 5_000_000_000L;
    private Moment lease = Moment.NEVER;
    private long runs;
    private WatchAdapter watchAdapter;

    @BeforeEach
    void make() throws IOException {
        fake = new FakeWatch(folder);
        watchAdapter = watching(settings("shard", "eth0"));
    }

    @AfterEach
    void close() {
        fake.close();
    }

    private WatchAdapter watching(Settings settings) {
        return new WatchAdapter(
                fake.watch,
                settings,
                new AgentClock(() -> nanos, () -> nanos, Path.of("/dev/null")),
                () -> lease,
                event -> {},
                Runnable::run);
    }

    private ClusterSpec clusterSpec(String type, String place) {
        return settings(type, place).clusterSpec();
    }

    private Settings settings(String type, String place) {
        return settings(type, place, "");
    }

    private Settings settings(String type, String place, String keys) {
        String text = """
                {"id": "a", "key": "a key of sixteen or more",
                 "servers": {
                  "a": {"ip": "10.0.0.1", "port": 1, "systems": ["ip"]},
                  "b": {"ip": "10.0.0.2", "port": 1},
                  "c": {"ip": "10.0.0.3", "port": 1}},
                 "cluster": {"system": {"ip": {
                  "alive": "u", "down": "d", "type": "%s",
                  "config": {"interface": "%s"}, "data": ["10.0.0.1"]%s}}}}
                """.formatted(type, place, keys);
        ReadResult readResult =
                ConfigurationFile.read(text, folder.resolve("flip.json"), new LocalIdSource.Named("a"), false);
        return ((ReadResult.Accepted) readResult).settings();
    }

    private Run run(Verb verb, String datum, ImmutableSortedMap<String, String> environment) {
        return run(verb, datum, environment, new ResourceAgent.Scripts("u", "d"));
    }

    private Run run(Verb verb, String datum, ImmutableSortedMap<String, String> environment, ResourceAgent tool) {
        return new Run(
                ++runs,
                "ip",
                datum,
                verb,
                tool,
                ON_ETH0,
                environment,
                Duration.ofSeconds(1),
                Duration.ofSeconds(1),
                Supervision.NONE);
    }

    private void raises(String datum, ImmutableSortedMap<String, String> environment) {
        Run run = run(Verb.ALIVE, datum, environment);
        watchAdapter.runStarted(run);
        watchAdapter.runEnded(run.id(), new RunOutcome.Succeeded(Duration.ZERO));
    }

    /** Asks for an answer that comes after all earlier requests were read. */
    private List<String> heard() {
        fake.watch.defend("mark", "mark");
        fake.awaitHeard(lines -> lines.contains("defend mark mark"));
        return fake.heard().stream()
                .filter(line -> !line.startsWith("defend mark"))
                .toList();
    }

    /** Waits until the watch is ready. Before that it gets no requests. */
    private void isReady() {
        raises("10.0.0.99", ETH0);
        fake.awaitHeard(lines -> lines.contains("watch ip 10.0.0.99 " + ON_ETH0));
        watchAdapter.runStarted(run(Verb.DOWN, "10.0.0.99", ETH0));
        fake.awaitHeard(lines -> lines.contains("unwatch ip 10.0.0.99"));
    }

    @Test
    void anAddressIsWatchedFromTheEndOfItsAliveToTheBeginOfItsDown() {
        isReady();
        Run alive = run(Verb.ALIVE, "10.0.0.1/24", ETH0);
        watchAdapter.runStarted(alive);
        watchAdapter.runEnded(alive.id(), new RunOutcome.Succeeded(Duration.ZERO));
        fake.watch.defend("ip", "10.0.0.1/24");
        watchAdapter.runStarted(run(Verb.DOWN, "10.0.0.1/24", ETH0));

        assertThat(heard())
                .endsWith("watch ip 10.0.0.1/24 " + ON_ETH0, "defend ip 10.0.0.1/24", "unwatch ip 10.0.0.1/24");
    }

    @Test
    void anAddressWhoseAliveFailedIsNotWatched() {
        isReady();
        Run alive = run(Verb.ALIVE, "10.0.0.1", ETH0);
        watchAdapter.runStarted(alive);
        watchAdapter.runEnded(alive.id(), new RunOutcome.Failed(Duration.ZERO, "exit code 1"));

        assertThat(heard()).last().isEqualTo("unwatch ip 10.0.0.99");
    }

    @Test
    void aWatchThatOffersItAnnouncesForScripts() throws IOException {
        fake.close();
        fake = new FakeWatch(Files.createDirectory(folder.resolve("new"))).with("version", "1 expect");
        watchAdapter = watching(settings("shard", "eth0"));
        isReady();
        Run alive = run(Verb.ALIVE, "10.0.0.1", ETH0);

        assertThat(isAnnounced(run(Verb.DOWN, "10.0.0.1", ETH0))).isFalse();
        assertThat(isAnnounced(run(Verb.ALIVE, "a job", ETH0))).isFalse();
        assertThat(isAnnounced(alive)).isTrue();
        watchAdapter.runEnded(alive.id(), new RunOutcome.Failed(Duration.ZERO, "exit code 1"));
        assertThat(heard()).endsWith("expect ip 10.0.0.1 " + ON_ETH0, "unwatch ip 10.0.0.1");

        fake.with("broken", "");
        raises("10.0.0.9", ETH0); // It ends, and cannot start again.
        await().atMost(FakeWatch.TIMEOUT).until(() -> fake.watch.problem().isPresent());
        assertThat(isAnnounced(alive)).isFalse();
    }

    @Test
    void anyOtherWatchHearsNothingOfScripts() {
        isReady();
        Run alive = run(Verb.ALIVE, "10.0.0.1", ETH0);

        assertThat(isAnnounced(alive)).isFalse();
        watchAdapter.runEnded(alive.id(), new RunOutcome.Failed(Duration.ZERO, "exit code 1"));

        assertThat(heard()).last().isEqualTo("unwatch ip 10.0.0.99");
    }

    private boolean isAnnounced(Run run) {
        watchAdapter.runStarted(run);
        return "1".equals(watchAdapter.beforeScript(run).environment().get("FLIP_ANNOUNCED"));
    }

    private void startWatchThatYields() throws IOException {
        fake.close();
        fake = new FakeWatch(Files.createDirectory(folder.resolve("new"))).with("version", "1 yield");
        watchAdapter = watching(settings("shard", "eth0"));
        isReady();
    }

    private void raisesWith(String datum, ResourceAgent tool) {
        Run run = run(Verb.ALIVE, datum, ETH0, tool);
        watchAdapter.runStarted(run);
        watchAdapter.runEnded(run.id(), new RunOutcome.Succeeded(Duration.ZERO));
    }

    @Test
    void onlyAddressesOfIpUpAndIpDownMayBeYielded() throws IOException {
        startWatchThatYields();

        raisesWith("10.0.1.1", new ResourceAgent.Scripts("ip_up", "ip_down"));
        raisesWith("10.0.1.2", new ResourceAgent.Scripts("ip_up", "my_down"));
        raisesWith("10.0.1.3", new ResourceAgent.Scripts("my_up", "ip_down"));
        raisesWith("10.0.1.4", new ResourceAgent.Driver("ip_driver"));

        assertThat(heard())
                .endsWith(
                        "yield ip 10.0.1.1 " + ON_ETH0,
                        "watch ip 10.0.1.2 " + ON_ETH0,
                        "watch ip 10.0.1.3 " + ON_ETH0,
                        "watch ip 10.0.1.4 " + ON_ETH0);
    }

    @Test
    void aChangeOfConflictReachesTheWatchWhileTheAddressIsHeld() throws IOException {
        startWatchThatYields();
        raisesWith("10.0.0.1", new ResourceAgent.Scripts("ip_up", "ip_down"));

        for (String conflict : List.of("defend", "report", "yield")) {
            watchAdapter.use(settings("shard", "eth0", ", \"conflict\": \"" + conflict + "\"")
                    .clusterSpec());
        }

        assertThat(heard())
                .endsWith(
                        "yield ip 10.0.0.1 " + ON_ETH0, "watch ip 10.0.0.1 " + ON_ETH0, "yield ip 10.0.0.1 " + ON_ETH0);
    }

    @Test
    void dataThatOtherHostsCannotHearAreNotWatched() {
        isReady();
        raises("a job", ETH0);
        raises("10.0.0.1.5", ETH0);
        raises("10.0.0.2", ImmutableSortedMap.of());
        raises("10.0.0.3", ImmutableSortedMap.of("FLIP_CONFIG_interface", "lo"));
        raises("10.0.0.4", ImmutableSortedMap.of("FLIP_CONFIG_interface", "lo0"));
        raises("2001:db8::1", ETH0);

        assertThat(heard()).endsWith("unwatch ip 10.0.0.99", "watch ip 2001:db8::1 " + ON_ETH0);
    }

    @Test
    void replicatedAddressesAreNotWatched() {
        isReady();
        watchAdapter.use(clusterSpec("replicate", "eth0"));
        watchAdapter.use(clusterSpec("shard", "eth0"));
        raises("10.0.0.1", ETH0);
        watchAdapter.use(clusterSpec("replicate", "eth0"));
        raises("10.0.0.2", ETH0);
        watchAdapter.use(clusterSpec("shard", "eth0"));

        fake.awaitHeard(lines -> lines.contains("watch ip 10.0.0.1 " + ON_ETH0));
        assertThat(fake.heard()).doesNotContain("watch ip 10.0.0.2 " + ON_ETH0);
    }

    @Test
    void thePermissionToAnnounceEndsWithTheLease() {
        isReady();
        lease = new Moment(nanos).plus(Duration.ofSeconds(1));
        watchAdapter.renew(); // Nothing is held yet.
        watchAdapter.runStarted(run(Verb.ALIVE, "10.0.0.1", ETH0));
        lease = new Moment(nanos).plus(Duration.ofMillis(1200));
        watchAdapter.renew();
        nanos += Duration.ofSeconds(5).toNanos();
        watchAdapter.renew();

        assertThat(heard()).endsWith("unwatch ip 10.0.0.99", "renew 1200");
    }

    @Test
    void aLaterStepDoesNotChangeWhatIsWatched() {
        watchAdapter.use(settings("shard", "eth0", ", \"run\": \"job\"").clusterSpec());
        isReady();
        raises("10.0.0.1", ETH0);

        for (Verb verb : Verb.values()) {
            Run job = run(verb, "10.0.0.1", ETH0, new ResourceAgent.Driver(ResourceAgent.JOBS));
            watchAdapter.runStarted(job);
            watchAdapter.runEnded(job.id(), new RunOutcome.Succeeded(Duration.ZERO));
        }

        assertThat(heard()).endsWith("unwatch ip 10.0.0.99", "watch ip 10.0.0.1 " + ON_ETH0);
    }
}
