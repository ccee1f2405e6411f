package flip.agent.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.value.Settings;
import flip.agent.driver.FakeDriver;
import flip.membership.protocol.Moment;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Event;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Leases that a driver gets, and events that it sends to the node. The clock moves only when the test says so. */
class DriverAdapterTest {
    private static final Duration LEASE = Duration.ofMillis(1500);

    @TempDir
    private Path folder = Path.of("");

    private FakeDriver fake;

    /** Ahead of the real clock, so that no lease ends just because the test is slow. */
    private long nanos = System.nanoTime() + Duration.ofMinutes(10).toNanos();

    private Moment lease = Moment.NEVER;
    private final Queue<Event> events = new ConcurrentLinkedQueue<>();

    @BeforeEach
    void make() throws IOException {
        fake = new FakeDriver(folder, FakeDriver.TIMEOUT);
    }

    @AfterEach
    void close() {
        fake.close();
    }

    private DriverAdapter driving(String policy) {
        return driving(policy, "a");
    }

    private DriverAdapter driving(String policy, String self) {
        return new DriverAdapter(
                fake.drivers,
                settings(policy, self),
                new AgentClock(() -> nanos, () -> nanos, Path.of("/dev/null")),
                () -> lease,
                name -> false,
                event -> {});
    }

    private ClusterSpec clusterSpec(String policy) {
        return settings(policy, "a").clusterSpec();
    }

    private Settings settings(String policy, String self) {
        String text = """
                {"id": "a", "key": "a key of sixteen or more", "gossip_interval": 1000,
                 "servers": {
                  "a": {"ip": "10.0.0.1", "port": 1, "systems": ["ip"]},
                  "b": {"ip": "10.0.0.2", "port": 1},
                  "c": {"ip": "10.0.0.3", "port": 1}},
                 "cluster": {"system": {"ip": {
                  "driver": "fake", "no_quorum_policy": "%s", "data": ["1"]}}}}
                """.formatted(policy);
        ReadResult readResult =
                ConfigurationFile.read(text, folder.resolve("flip.json"), new LocalIdSource.Named(self), false);
        return ((ReadResult.Accepted) readResult).settings();
    }

    private void passes(Duration time) {
        nanos += time.toNanos();
    }

    /** Time until the next renewal is due. */
    private Duration pause(DriverAdapter driverAdapter) {
        return driverAdapter.wakeAt().since(new Moment(nanos));
    }

    private void runs(DriverAdapter driverAdapter, Verb verb, String datum) {
        driverAdapter.run(
                fake.asked(verb, "ip", datum, FakeDriver.TIMEOUT),
                (run, runOutcome) -> events.add(new Event.RunEnded(run, runOutcome)),
                events::add);
    }

    /** Asks for an answer that comes after all earlier requests were read. */
    private List<String> heard(DriverAdapter driverAdapter) {
        int before = events.size();
        runs(driverAdapter, Verb.DOWN, "mark");
        await().atMost(FakeDriver.TIMEOUT).until(() -> events.size() > before);
        return fake.heard().stream().filter(line -> !line.contains(" mark ")).toList();
    }

    private List<Long> renewals(DriverAdapter driverAdapter) {
        return heard(driverAdapter).stream()
                .filter(line -> line.startsWith("renew ip "))
                .map(line -> Long.valueOf(line.substring("renew ip ".length())))
                .toList();
    }

    @Test
    void underFreezeTheAgentRenewsLeasesWithoutTheQuorum() {
        DriverAdapter driverAdapter = driving("freeze");
        runs(driverAdapter, Verb.ALIVE, "1");
        assertThat(heard(driverAdapter))
                .extracting(line -> line.replaceFirst(" .*", ""))
                .containsSubsequence("renew", "alive");

        driverAdapter.renew();
        assertThat(pause(driverAdapter)).isEqualTo(LEASE.dividedBy(3));
        passes(pause(driverAdapter).minusMillis(10));
        driverAdapter.renew();
        assertThat(renewals(driverAdapter)).as("too early").hasSize(1);
        passes(Duration.ofMillis(10));
        driverAdapter.renew();
        assertThat(renewals(driverAdapter)).hasSize(2);
        assertThat(pause(driverAdapter)).isEqualTo(LEASE.dividedBy(3));
    }

    @Test
    void underFreezeALeaseFollowsThatOfTheQuorumUntilThatIsOverdue() {
        DriverAdapter driverAdapter = driving("freeze");
        lease = new Moment(nanos).plus(LEASE);
        runs(driverAdapter, Verb.ALIVE, "1");
        assertThat(pause(driverAdapter)).as("375 ms before its end").isEqualTo(Duration.ofMillis(1125));
        passes(Duration.ofSeconds(1));
        passes(Duration.ofMillis(124));
        driverAdapter.renew();
        assertThat(renewals(driverAdapter)).as("of the quorum's").hasSize(1);

        passes(pause(driverAdapter));
        driverAdapter.renew();
        assertThat(renewals(driverAdapter)).as("of our own").hasSize(2);
        assertThat(pause(driverAdapter)).isEqualTo(LEASE.dividedBy(3));

        lease = new Moment(nanos).plus(LEASE);
        driverAdapter.renew();
        driverAdapter.renew();
        assertThat(renewals(driverAdapter)).as("of the quorum's again").hasSize(3);
    }

    /** The driver may have paused, too. It must not serve data again that others may have by now. */
    @Test
    void aLeaseThatEndedDuringAPauseIsRenewedOnlyByTheQuorumOrAnAlive() {
        DriverAdapter driverAdapter = driving("freeze");
        lease = new Moment(nanos).plus(LEASE);
        runs(driverAdapter, Verb.ALIVE, "1");
        passes(LEASE.multipliedBy(2));
        driverAdapter.renew();
        assertThat(renewals(driverAdapter)).hasSize(1);
        assertThat(driverAdapter.wakeAt()).isEqualTo(Moment.FOREVER);

        lease = new Moment(nanos).plus(LEASE);
        driverAdapter.renew();
        assertThat(renewals(driverAdapter)).as("by the quorum").hasSize(2);
        passes(LEASE.multipliedBy(2));
        driverAdapter.renew();
        assertThat(renewals(driverAdapter)).hasSize(2);
        runs(driverAdapter, Verb.ALIVE, "1");
        assertThat(renewals(driverAdapter)).as("for an alive").hasSize(3);
    }

    @Test
    void underStopALeaseEndsWithThatOfTheQuorum() {
        DriverAdapter driverAdapter = driving("stop");
        lease = new Moment(nanos).plus(Duration.ofSeconds(10));
        runs(driverAdapter, Verb.ALIVE, "1");
        passes(LEASE);
        driverAdapter.renew();
        assertThat(renewals(driverAdapter)).hasSize(1);

        lease = lease.plus(Duration.ofSeconds(7));
        driverAdapter.renew();
        lease = Moment.NEVER;
        driverAdapter.renew();
        passes(LEASE);
        driverAdapter.renew();

        List<Long> until = renewals(driverAdapter);
        assertThat(until).hasSize(2);
        assertThat(until.get(1) - until.get(0)).isBetween(4000L, 20_000L);
    }

    @Test
    void aConfigurationThatChangesThePolicyChangesTheLease() {
        DriverAdapter driverAdapter = driving("stop");
        runs(driverAdapter, Verb.ALIVE, "1");
        assertThat(renewals(driverAdapter)).as("no lease").isEmpty();

        driverAdapter.use(clusterSpec("freeze"));
        driverAdapter.renew();
        assertThat(renewals(driverAdapter)).hasSize(1);
    }

    /** I3: the others take over after the quorum's lease, also if this agent hangs then. */
    @Test
    void aChangeToStopShortensALeaseThatTheAgentGaveByItself() {
        DriverAdapter driverAdapter = driving("freeze");
        lease = new Moment(nanos).plus(LEASE.dividedBy(5));
        runs(driverAdapter, Verb.ALIVE, "1");
        assertThat(renewals(driverAdapter)).hasSize(1);

        driverAdapter.use(clusterSpec("stop"));
        driverAdapter.renew();
        driverAdapter.renew();

        List<Long> until = renewals(driverAdapter);
        assertThat(until).hasSize(2);
        assertThat(until.get(1)).isLessThan(until.get(0));
    }

    @Test
    void aLostDatumIsReportedToTheNode() {
        DriverAdapter driverAdapter = driving("freeze");
        fake.drivers.setListener(events::add);
        runs(driverAdapter, Verb.ALIVE, "removed");

        await().atMost(FakeDriver.TIMEOUT).until(() -> events.contains(new Event.Removed("ip", "removed")));
    }

    @Test
    void aDriverIsStartedEarlyButNotOnAServerThatCarriesNoData() {
        driving("freeze", "b");
        driving("freeze", "a");

        fake.awaitHeard("clock");
        assertThat(fake.heard()).containsExactly("clock");
    }
}
