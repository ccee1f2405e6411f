package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.witness.WitnessStatus;
import flip.systems.event.Event;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Pairs with a witness, and with data. */
@Tag("slow")
class SimWitnessTest {
    private static SimFixture pair(String... data) {
        SimConfig config = SimFixture.simConfig(2, 2, Swarm.timing(250, 1000, 375, 0, 3), data);
        return SimFixture.with(config.witnessedBy(SimWitness.STORE));
    }

    private static SimFixture pairWithGateway() {
        SimConfig config = SimFixture.simConfig(2, 2, Swarm.timing(250, 1000, 375, 0, 3), "x");
        SimFixture pair = SimFixture.with(config.witnessedBy(SimWitness.GATEWAY));
        pair.cluster().checks().disable();
        return pair;
    }

    private static void stop(SimFixture pair, String server) {
        pair.host(server).deliver(new Event.Leave());
        pair.until(() -> !pair.host(server).isRunning());
        pair.cluster().turnOff(pair.host(server).id());
        pair.run(5000);
    }

    private static List<String> owners(SimFixture pair) {
        return pair.cluster().holds().all().stream()
                .map(it -> it.server().value())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aSeedWithAStoreKeepsAllInvariants(long seed) {
        assertThat(Seed.run(seed, Swarm.ALL.withStore().chaos(20)).violation()).isEmpty();
    }

    @ParameterizedTest
    // In 194, a server wins after it has heard of the other one's win. In 489, each gives way to the other one.
    @ValueSource(longs = {194, 489})
    void aStoredRaceOfTwoWinnersEndsWell(long seed) {
        assertThat(new GatewayTrial(seed, new Trace())
                        .withoutStandstills()
                        .run()
                        .violation())
                .isEmpty();
    }

    @ParameterizedTest
    // In 3022, the second winner hangs before it has asked for the addresses again.
    @ValueSource(longs = {1, 3022})
    void aSeedWithTheGatewayKeepsItsPromise(long seed) {
        assertThat(Seed.run(seed, Swarm.ALL.withGateway()).violation()).isEmpty();
    }

    /** In this seed, the server with the casting vote stalls for 25 s, and has a lease again as soon as it wakes. */
    @Test
    void theStallOfAWinnerCountsAsDowntime() {
        Swarm swarm = Swarm.ALL.withGateway().always(Fault.ORDERS);

        assertThat(Seed.run(107020022, swarm).violation()).isEmpty();
    }

    @Test
    void aStoreThatIgnoresTheConditionIsFoundOutBeforeAnyFailure() {
        SimFixture pair = pair("x");

        pair.cluster().witness().overwrites(true);
        pair.run(Duration.ofSeconds(70).toMillis());

        assertThat(Stream.of("a", "b")
                        .flatMap(it -> pair.host(it).status().flatMap(NodeStatus::witness).stream())
                        .map(WitnessStatus::state))
                .containsExactly(WitnessStatus.State.SPLIT, WitnessStatus.State.SPLIT);
    }

    @ParameterizedTest
    @CsvSource({"a, b", "b, a"})
    void aFormerWinnerThatReturnsGivesWayToTheOneThatServes(String former, String serving) {
        SimFixture pair = pairWithGateway();
        pair.host(serving).crash();
        pair.run(5000);
        pair.host(former).crash();
        pair.host(serving).start();
        pair.run(5000);

        pair.host(former).start();
        pair.run(5000);

        assertThat(pair.lines())
                .filteredOn(it -> it.contains("this server starts afresh"))
                .singleElement()
                .asString()
                .contains("both " + serving + " and this server");
    }

    @ParameterizedTest
    @CsvSource({"a, b", "b, a"})
    void aStrayDeviceDoesNotSpoilAWinByYield(String stopped, String other) {
        SimFixture pair = pairWithGateway();
        pair.cluster().witness().addStrayDevice();

        stop(pair, stopped);

        assertThat(owners(pair)).containsExactly(other);
    }

    /** I20. The heartbeats stay blocked. */
    @ParameterizedTest
    @CsvSource({"a, b", "b, a"})
    void aServerThatHasYieldedAndWinsLaterReleasesWhenItHearsTheOwner(String stopped, String other) {
        SimFixture pair = pairWithGateway();
        stop(pair, stopped);
        pair.part("a", "b", true);
        pair.cluster().witness().arpPasses(false);
        pair.cluster().turnOn(pair.host(stopped).id());
        pair.until(() -> owners(pair).size() == 2);

        pair.cluster().witness().arpPasses(true);
        pair.run(1000);

        assertThat(owners(pair)).containsExactly(other);
    }

    /** The two suspend each other only if their probes coincide. So b starts at each phase of the probes of a. */
    @Test
    void ofTwoWinnersThatBothStepBackOneGoesOn() {
        int races = 0;
        for (int skewMillis = 0; skewMillis < 450; skewMillis += 15) {
            SimFixture pair = pairWithGateway();
            pair.part("a", "b", true);
            pair.cluster().witness().arpPasses(false);
            List.of("a", "b").forEach(it -> pair.host(it).crash());
            pair.host("a").start();
            pair.run(skewMillis);
            pair.host("b").start();
            pair.until(() -> owners(pair).size() == 2);
            pair.run(2000);

            pair.cluster().witness().arpPasses(true);
            pair.run(2000);

            assertThat(owners(pair)).as("%d ms apart", skewMillis).hasSize(1);
            long suspensions = pair.lines().stream()
                    .filter(it -> it.contains("stops using its casting vote"))
                    .count();
            if (suspensions > 1) {
                races++;
                assertThat(suspensions).isEqualTo(2);
                assertThat(owners(pair)).containsExactly("a");
            }
        }
        assertThat(races).isPositive();
    }

    @ParameterizedTest
    @CsvSource({"stop, 250, 400", "crash, 500, 650"})
    void aServerThatBootsAloneAsksEarlyOnlyIfItsPeerHasLeft(String end, long minMillis, long maxMillis) {
        SimFixture pair = pair("x");
        if (end.equals("stop")) {
            stop(pair, "b");
            stop(pair, "a");
        } else {
            List.of("a", "b").forEach(it -> pair.host(it).crash());
        }
        SimHost booting = pair.host("a");
        Duration bootedAt = pair.cluster().elapsed();

        pair.cluster().turnOn(booting.id());
        pair.until(() -> booting.status()
                .flatMap(NodeStatus::witness)
                .flatMap(WitnessStatus::winner)
                .isPresent());

        assertThat(pair.cluster().elapsed().minus(bootedAt).toMillis()).isBetween(minMillis, maxMillis);
    }

    @Test
    void aWinnerWithANewDiskCountsForNoQuorum() {
        SimFixture pair = pair("x");
        pair.host("b").crash();
        pair.run(5000);
        pair.host("a").crash();
        pair.host("a").loseDisk();

        pair.host("a").start();
        pair.host("b").start();
        pair.run(5000);

        NodeStatus status = pair.host("b").status().orElseThrow();
        assertThat(status.servers().values()).allMatch(NodeStatus.ServerStatus::reached);
        assertThat(status.reachedVoters()).isOne();
    }

    @Test
    void aDownThatFailsAtTheStartHoldsUpNoOtherServer() {
        SimFixture pair = pair("x", "y");
        pair.host("a").crash();
        pair.host("a").scripts().scriptBehavior(ScriptBehavior.good(1_000_000).withFaults(1, 0, 0));

        pair.host("a").start();

        pair.until(() -> pair.cluster().holds().byServer(pair.host("b").id()).size() == 2);
    }
}
