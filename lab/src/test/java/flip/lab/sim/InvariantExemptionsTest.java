package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.lab.check.ReleaseBlocker;
import flip.lab.check.Violation;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.SystemSpec.NoQuorumPolicy;
import flip.systems.event.Event;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Controls of the excuses. A server that cannot release its data is excused after its lease. If another server acquires
 * them earlier, that is a violation.
 */
class InvariantExemptionsTest {
    private static final Timing TIMING = Swarm.timing(100, 1000, 250, 0, 3);
    private static final ImmutableList<ServerId> A = ImmutableList.of(new ServerId("a"));
    private static final ImmutableList<ServerId> B = ImmutableList.of(new ServerId("b"));

    private static final ScriptBehavior GOOD =
            ScriptBehavior.good(TIMING.guard().toNanos());
    private static final DatumName X = new DatumName("lock", "x");

    private enum Trouble {
        PAUSE,
        SUSPEND,
        KILL;

        void befall(SimHost host) {
            switch (this) {
                case PAUSE -> host.pause(true);
                case SUSPEND -> host.sleep(Sleep.SUSPENDED, true);
                case KILL -> {
                    host.kill();
                    host.failScriptHelper();
                }
            }
        }
    }

    static Stream<Arguments> troubles() {
        return Stream.of(Trouble.values())
                .flatMap(trouble -> Stream.of(
                        Arguments.of(trouble, NoQuorumPolicy.STOP, "I3"),
                        Arguments.of(trouble, NoQuorumPolicy.FREEZE, "I4")));
    }

    /** A new configuration gives x to b. Server a has x and a lease, and does not hear of that. */
    @ParameterizedTest
    @MethodSource("troubles")
    @Tag("slow")
    void nothingIsAnExcuseDuringTheLease(Trouble trouble, NoQuorumPolicy policy, String invariant) throws Exception {
        assertThat(MutantControlsTest.ALIVE_BEFORE_RELEASE.run(() -> taken(trouble, policy)))
                .contains(invariant);
        assertThat(taken(trouble, policy)).isEmpty();
    }

    /** Stage with a driver that forgets what it failed to release, so that only its agent can release it. */
    private static SimFixture hiding() {
        SimFixture stage = SimFixture.with(SimFixture.driven(SimFixture.simConfig(3, 1, TIMING, "x")));
        SimHost owner = stage.host("a");
        owner.scripts().scriptBehavior(GOOD.withFaults(1, 0, 0));
        owner.drivers().all().forEach(it -> it.scriptBehavior(0, 0, true));
        owner.deliver(new Event.Lost("lock", "x", Step.DRIVER, "somebody took it"));
        stage.until(() -> owner.scripts().isFailing(X));
        owner.scripts().scriptBehavior(GOOD);
        return stage;
    }

    /** The helper releases nothing here, as if it had a bug. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPausedAgentIsExcusedOnlyIfItsHelperHasFailedToo(boolean hasFailed) {
        SimFixture stage = SimFixture.with(SimFixture.simConfig(3, 1, TIMING, "x"));
        stage.host("a").pause(true);
        stage.host("a").scriptHelper().orElseThrow().hang();
        if (hasFailed) {
            stage.host("a").failScriptHelper();
        }

        assertThat(stage.violatedBy(() -> stage.run(10_000)).map(Violation::invariant))
                .isEqualTo(hasFailed ? Optional.empty() : Optional.of("I10"));
    }

    /** A driver releases things by itself, but not those that it has forgotten. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void dataThatOnlyTheAgentCanReleaseAreExcusedWhileItIsPaused(boolean counts) {
        assertThat(stillFor(hiding(), counts)).isEqualTo(counts ? Optional.empty() : Optional.of("I10"));
    }

    private static Optional<String> stillFor(SimFixture stage, boolean counts) {
        return stage.violatedBy(() -> {
                    stage.host("a").pause(counts);
                    stage.run(10_000);
                })
                .map(Violation::invariant);
    }

    /** The driver ends while its agent is paused, so nobody starts the next one. */
    @Test
    void dataOfAKilledDriverAreExcusedUntilTheNextOneIsAsked() {
        SimFixture stage = SimFixture.with(SimFixture.driven(SimFixture.simConfig(3, 1, TIMING, "x")));

        assertThat(stage.violatedBy(() -> {
                    stage.host("a").pause(false);
                    stage.host("a").drivers().all().forEach(Driver::kill);
                    stage.run(10_000);
                    stage.host("a").resume();
                    stage.settle(stage.cluster().servers());
                }))
                .isEmpty();
    }

    /** I3: b has what a had. As soon as a can release again, it has the guard for that, and no more. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aServerThatCanReleaseAgainHasTheGuardForThat(boolean lowers) {
        SimFixture stage = SimFixture.with(SimFixture.simConfig(3, 2, TIMING, "x", "y"));
        Cluster cluster = stage.cluster();
        SimHost owner = stage.host("a");
        InvariantExemptions exemptions =
                new InvariantExemptions(owner.id(), cluster.simulation(), cluster, cluster.checks(), cluster.holds());
        long guard = TIMING.guard().toMillis();
        owner.pause(true);
        owner.failScriptHelper();
        stage.until(() -> cluster.holds().byServer(new ServerId("b")).size() == 2);

        Optional<Violation> soon = stage.violatedBy(() -> {
            if (lowers) {
                owner.resume();
            } else {
                exemptions.ends(ReleaseBlocker.AGENT);
            }
            stage.run(guard - 1);
        });
        Optional<Violation> violation = stage.violatedBy(() -> stage.run(2));

        assertThat(soon).isEmpty();
        assertThat(violation.map(Violation::invariant)).isEqualTo(lowers ? Optional.empty() : Optional.of("I3"));
    }

    /** A failed {@code down} is an excuse only after the lease has ended. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFailedDownIsExcusedOnlyAfterTheLease(boolean overByThen) {
        SimFixture stage = SimFixture.with(SimFixture.simConfig(3, 1, TIMING, "x"));
        SimHost owner = stage.host("a");
        owner.scripts().scriptBehavior(GOOD.withFaults(1, 0, 0));

        Optional<Violation> violation = stage.violatedBy(() -> {
            if (!overByThen) {
                owner.deliver(new Event.Lost("lock", "x", Step.DRIVER, "somebody took it"));
                stage.until(() -> owner.scripts().isFailing(X));
                owner.pause(false); // That is no excuse.
                owner.scriptHelper().orElseThrow().hang();
            }
            stage.part("a", "bc", true);
            stage.run(10_000);
        });

        assertThat(violation.map(Violation::invariant)).isEqualTo(overByThen ? Optional.empty() : Optional.of("I10"));
    }

    /** The server tries {@code down} at once, in vain. Its next try comes only after the takeover. */
    @Test
    void aFailedDownIsExcusedAfterAClockJumpEndedTheLease() {
        Timing longLease = Swarm.timing(500, 5000, 500, 0, 3);
        SimFixture stage = SimFixture.with(SimFixture.simConfig(3, 1, longLease, "x"));
        SimHost owner = stage.host("a");
        owner.scripts().scriptBehavior(GOOD.withFaults(1, 0, 0));

        assertThat(stage.violatedBy(() -> {
                    stage.part("a", "bc", true);
                    owner.deliver(new Event.ClockJumped());
                    stage.run(6_500); // Its downs fail by 0.1, 1.2 and 3.3 s.
                }))
                .isEmpty();
        assertThat(stage.host("b").status().orElseThrow().view().isUp(owner.id()))
                .isFalse();
        assertThat(stage.cluster().holds().byServer(owner.id())).isNotEmpty();
    }

    private static Optional<String> taken(Trouble trouble, NoQuorumPolicy policy) {
        SystemSpec ofA = SimFixture.system("lock", policy, A, ImmutableList.of(Swarm.group("x")));
        SimConfig bare = SimFixture.simConfig(3, 1, TIMING, "x");
        SimFixture stage = SimFixture.with(bare.with(ImmutableList.of(ofA)));
        SimConfig ofB = stage.cluster().simConfig().with(ImmutableList.of(SimConfigs.withServers(ofA, B)));

        return stage.violatedBy(() -> {
                    trouble.befall(stage.host("a"));
                    stage.cluster().offer(stage.host("b"), ofB);
                    stage.run(500); // The lease holds for longer.
                })
                .map(Violation::invariant);
    }
}
