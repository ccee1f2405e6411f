package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.check.Violation;
import flip.membership.protocol.Message;
import flip.membership.protocol.Round;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.Timing;
import flip.membership.protocol.View;
import flip.mutant.Rule;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.event.Event;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Controls with scenarios, for rules whose absence random runs hardly ever show. The scenario does harm without the
 * rule, and none with it.
 */
@Tag("slow")
class MadeControlsTest {
    private static final Timing TIMING = Swarm.timing(100, 1000, 250, 0, 3);
    private static final Timing LONG_LEASE = Swarm.timing(100, 6000, 1000, 0, 3);

    /** R3: only a accepted that d is down. Then d is well again, before anybody else hears of that. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aProposalThatOneVoterAcceptedTakesNoHealthyServerDown(boolean inForce) {
        Rule.BASE_IS_LOWEST_POSSIBLY_CHOSEN.verify(inForce, () -> {
            SimFixture stage = SimFixture.with(SimFixture.simConfig(4, 4, TIMING, "x"));
            long life = stage.host("d").incarnation();

            drop(stage, Message.Accept.class);
            stage.part("abc", "d", true);
            stage.until(() -> acceptedDown(stage, "d").size() == 1);
            stage.part("abc", "d", false);
            stage.run(3_500);
            drop(stage);
            stage.run(10_000);

            assertThat(stage.host("d").incarnation() == life).as("d lives on").isEqualTo(inForce);
        });
    }

    /** R8: a accepted the end of c. Then a hears c again, before b accepts that end, too. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aVoterGrantsNothingToAnIncarnationWhoseEndItAccepted(boolean inForce) {
        Rule.PROPOSED_DOWN_GETS_NO_GRANT.verify(inForce, () -> {
            SimFixture stage = SimFixture.with(SimFixture.simConfig(3, 3, TIMING, "x", "y", "z"));

            Optional<Violation> violation = stage.violatedBy(() -> {
                drop(stage, Message.Relay.class, Message.Accept.class);
                stage.part("ab", "c", true);
                stage.until(() -> acceptedDown(stage, "c").size() == 1);
                stage.part(acceptedDown(stage, "c").get(0), "c", false);
                drop(stage, Message.Relay.class, Message.Accept.class, Message.Prepare.class);
                stage.run(60); // Before b proposes it, too.
                drop(stage, Message.Relay.class, Message.Prepare.class);
                stage.run(10_000);
            });

            assertViolated(violation, inForce, "I10");
        });
    }

    /**
     * R9: a and b accepted the end of a generation, but nobody knows that it is chosen. The server that was to be let
     * in is gone. So no other change is due, and nobody grants leases.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAcceptedViewThatNobodyKnowsToBeChosenIsProposedAgain(boolean inForce) {
        Rule.REPAIR_UNCHOSEN.verify(inForce, () -> {
            SimFixture stage = SimFixture.with(SimFixture.simConfig(3, 2, TIMING, "x", "y"));

            stage.cluster().network().judge(noEndOfAGenerationIsKnown());
            loseDisk(stage, "c");
            stage.until(() -> acceptedGeneration(stage, "a", 2) && acceptedGeneration(stage, "b", 2));
            stage.host("c").crash();
            stage.run(6_000); // The proposer gives up.
            drop(stage);
            stage.run(20_000);

            assertThat(isLeased(stage, "a") && isLeased(stage, "b"))
                    .as("a and b have leases")
                    .isEqualTo(inForce);
        });
    }

    /** R19: a fails to release z. Against the rules, its driver forgets that. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDriverThatFailedAtSomethingLosesItsLastWill(boolean inForce) {
        Rule.FAILURE_TAKES_WILL_BACK.verify(inForce, () -> {
            SimConfig simConfig = SimFixture.driven(SimFixture.simConfig(3, 1, TIMING, "x", "y"));
            SimFixture stage = SimFixture.with(simConfig);
            SimHost owner = stage.host("a");
            stage.run(5_000); // By then its driver has a will.

            Optional<Violation> violation = stage.violatedBy(() -> {
                ScriptBehavior good = ScriptBehavior.good(TIMING.guard().toNanos());
                owner.scripts().scriptBehavior(good.withFaults(1, 0, 0));
                owner.drivers().all().forEach(it -> it.scriptBehavior(0, 0, true));
                owner.deliver(new Event.Lost("lock", "x", Step.DRIVER, "somebody took it"));
                stage.until(() -> owner.scripts().isFailing(new DatumName("lock", "x")));
                stage.run(100); // Time enough to take the will back.
                owner.kill();
                stage.run(10_000);
            });

            assertViolated(violation, inForce, "I10");
        });
    }

    /** R20: a crashes. The new view gives its data to b, but the disk of b does not take that view. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aServerWithAFullDiskGivesWay(boolean inForce) {
        Rule.WHO_IS_BEHIND_GIVES_WAY.verify(inForce, () -> {
            SimFixture stage = SimFixture.with(SimFixture.simConfig(5, 5, TIMING, "v", "w", "x", "y", "z"));
            List<ServerId> well = SimFixture.ids("cde");

            stage.host("b").disk().stall(Duration.ofHours(1).toNanos());
            stage.cluster().turnOff(stage.host("a").id());
            stage.run(Duration.ofSeconds(10)
                    .plus(TIMING.longestBinding().multipliedBy(3))
                    .toMillis());

            assertThat(isLeased(stage, "b")).as("b has a lease").isEqualTo(!inForce);
            assertThat(stage.cluster().checks().noLoss().missing(well).isEmpty())
                    .as("c, d and e hold everything")
                    .isEqualTo(inForce);
            stage.host("b").disk().stallEnds();
            stage.settle(SimFixture.ids("bcde"));
        });
    }

    /** R13: a and b hold everything. The arbiter c comes back with an empty disk. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noServerReleasesWhileAVoterIsReplaced(boolean inForce) {
        Rule.LEASE_CARRIES_OVER.verify(inForce, () -> {
            SimFixture stage = SimFixture.with(SimFixture.simConfig(3, 2, TIMING, "x", "y"));
            int before = stage.lines().size();

            loseDisk(stage, "c");
            stage.settle(stage.cluster().servers());

            List<String> story = stage.lines().subList(before, stage.lines().size());
            assertThat(stage.cluster()
                            .checks()
                            .chosenViews()
                            .highest()
                            .orElseThrow()
                            .generation())
                    .isEqualTo(2);
            assertThat(story.stream().noneMatch(line -> line.contains("no lease")))
                    .as("leases stay good")
                    .isEqualTo(inForce);
        });
    }

    /** Formation waits: a, b and c granted leases to d and e just before they lost their disks. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClusterIsNotFormedBeforeForgottenLeasesAreOver(boolean inForce) {
        Rule.FORMATION_WAITS.verify(inForce, () -> {
            SimFixture stage = SimFixture.with(SimFixture.simConfig(5, 5, LONG_LEASE, "v", "w", "x", "y", "z"));

            Optional<Violation> violation = stage.violatedBy(() -> {
                stage.part("abc", "de", true);
                beginAnew(stage, "a", "b", "c");
                stage.run(20_000);
            });

            assertViolated(violation, inForce, "I3");
        });
    }

    static void beginAnew(SimFixture stage, String... servers) {
        SimConfig old = SimFixture.simConfig(3, 3, stage.cluster().simConfig().timing(), "v", "w", "x", "y", "z");
        SimConfig older =
                new SimConfig(0, old.quorum(), old.timing(), old.servers(), old.systems(), old.witness(), old.maxTtl());
        for (String id : servers) {
            stage.host(id).crash();
            stage.host(id).loseDisk();
            stage.host(id).file(SimConfigCodec.write(older));
        }
        for (String id : servers) {
            stage.host(id).start();
        }
    }

    private static void loseDisk(SimFixture stage, String id) {
        stage.host(id).crash();
        stage.host(id).loseDisk();
        stage.host(id).start();
    }

    /** From now on, no message of these kinds arrives. */
    private static void drop(SimFixture stage, Class<?>... kinds) {
        Set<Class<?>> dropped = Set.of(kinds);
        stage.cluster()
                .network()
                .judge((from, to, message) ->
                        dropped.contains(message.body().getClass()) ? Network.Delivery.DROP : Network.Delivery.DELIVER);
    }

    /** Loses the messages that tell of an accepted view which ends a generation. */
    private static Network.DeliveryPolicy noEndOfAGenerationIsKnown() {
        Set<Round> ending = new HashSet<>();
        return (from, to, message) -> {
            if (message.body() instanceof Message.Accept accept
                    && accept.view().generation() > accept.round().generation()) {
                ending.add(accept.round());
            }
            return message.body() instanceof Message.Accepted accepted && ending.contains(accepted.round())
                    ? Network.Delivery.DROP
                    : Network.Delivery.DELIVER;
        };
    }

    private static List<String> acceptedDown(SimFixture stage, String server) {
        return stage.cluster().hosts().stream()
                .filter(host -> host.disk()
                        .persistentState()
                        .map(persistentState -> persistentState.accepted())
                        .flatMap(view -> view.stateOf(new ServerId(server)))
                        .filter(it -> it.state() == ServerState.State.DOWN)
                        .isPresent())
                .map(host -> host.id().value())
                .toList();
    }

    private static boolean acceptedGeneration(SimFixture stage, String server, long generation) {
        return stage.host(server)
                .disk()
                .persistentState()
                .map(persistentState -> persistentState.accepted())
                .map(View::generation)
                .filter(it -> it == generation)
                .isPresent();
    }

    private static boolean isLeased(SimFixture stage, String server) {
        return stage.host(server).status().orElseThrow().leased();
    }

    private static void assertViolated(Optional<Violation> violation, boolean inForce, String invariant) {
        if (inForce) {
            assertThat(violation).isEmpty();
        } else {
            assertThat(violation.map(Violation::invariant).orElse("")).startsWith(invariant);
        }
    }
}
