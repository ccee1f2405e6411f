package flip.lab.sim;

import static flip.lab.sim.Fault.BARE_KILL;
import static flip.lab.sim.Fault.CRASH;
import static flip.lab.sim.Fault.DISK_STALL;
import static flip.lab.sim.Fault.ISOLATION;
import static flip.lab.sim.Fault.JITTER;
import static flip.lab.sim.Fault.LEAVE;
import static flip.lab.sim.Fault.LOSS;
import static flip.lab.sim.Fault.LOST_DISK;
import static flip.lab.sim.Fault.MASS_CRASH;
import static flip.lab.sim.Fault.ONE_WAY;
import static flip.lab.sim.Fault.PARTITION;
import static flip.lab.sim.Fault.PAUSE;
import static flip.lab.sim.Fault.RECONFIGURE;
import static flip.lab.sim.RandomControlsTest.SMALL;
import static org.assertj.core.api.Assertions.assertThat;

import flip.mutant.Mutant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Controls with mutants and random runs. With the mistake, a stored seed breaks an invariant. Without the mistake, the
 * same seed passes.
 */
@Tag("slow")
class MutantControlsTest {
    /**
     * Control of one mistake.
     *
     * @param mistake mistake in words
     * @param mutant core with the mistake
     * @param swarm family of the runs
     * @param seed seed that breaks an invariant; see {@link FailingSeed}
     * @param byHarm whether only visible harm counts
     */
    private record Control(String mistake, Mutant mutant, Mutant.Code<Swarm> swarm, long seed, boolean byHarm) {
        @Override
        public String toString() {
            return mistake + (byHarm ? " does harm" : " is noticed");
        }
    }

    private static final Mutant QUORUM_LACKS_ONE = Mutant.of(
            "flip.membership.Proposer",
            "known.isFormed() ? known.quorum() : voters.size();",
            "Math.max(1, (known.isFormed() ? known.quorum() : voters.size()) - 1);");
    static final Mutant WILL_COVERS_LESS = Mutant.of(
                    "flip.systems.reconciler.LastWillTracker", "|| (!takingBack", "|| true || (!takingBack")
            .and("flip.systems.reconciler.LastWillTracker", "held.size() == 1", "!held.isEmpty()");
    private static final Mutant GRANT_IS_FORGOTTEN = Mutant.of(
            "flip.membership.VotePolicy", "waits.until(leaseGrantor.bindsFor(now, server), Reason.GRANTED);", "");

    static final Mutant ALIVE_BEFORE_RELEASE = Mutant.of(
            "flip.systems.reconciler.ReleaseGate",
            "if (placed.spec().kind() == SystemSpec.Kind.REPLICATE)",
            "if (true)");

    /** One control for each invariant that these mutants break. It shows that the checker is not blind. */
    static Stream<Control> onePerInvariant() {
        return Stream.of(
                // I1
                new Control(
                        "a quorum that lacks one voter",
                        QUORUM_LACKS_ONE,
                        () -> SMALL.only(PARTITION, ISOLATION, CRASH, LOSS),
                        9,
                        true),
                // I3
                of(
                        "a server that settles before down has ended",
                        Mutant.of("flip.systems.reconciler.Settlement", "!holding.isOwned()", "true"),
                        () -> SMALL,
                        2),
                of(
                        "a linger that has failed, and still counts as a release",
                        Mutant.of(
                                "flip.systems.reconciler.Holding",
                                "return RunResult.CANNOT_LINGER;",
                                "state = HoldingState.LINGERING; dueAt = now.plus(java.time.Duration.ofSeconds(1)); return RunResult.CANNOT_LINGER;"),
                        MutantControlsTest::lingering,
                        2),
                // I24
                of(
                        "a lingering address that the state file forgets",
                        Mutant.of(
                                "flip.systems.reconciler.HoldingsRecorder",
                                "if (holding.isHeld()) {",
                                "if (holding.isOwned()) {"),
                        MutantControlsTest::lingering,
                        1),
                // I4
                of(
                        "R11: only servers of the system have to release",
                        Mutant.of("flip.systems.reconciler.ReleaseGate", "if (isAsked(other, serverState)", """
                                if (placed.spec().servers().contains(other)
                                    && isAsked(other, serverState)
                                """),
                        () -> SMALL.always(RECONFIGURE, LEAVE),
                        15),
                // I5
                of(
                        "an answer that does not wait for the disk",
                        Mutant.of("flip.systems.Node", "if (!outbox.canSend(send))", "if (false)"),
                        () -> SMALL,
                        1),
                // I6
                of(
                        "R14: a server without its state takes its old identity from others",
                        LostDiskControlsTest.GUESSED_IDENTITY,
                        () -> SMALL.always(LOST_DISK),
                        4),
                // I10
                of(
                        "a lease that counts from the ack instead of the ping",
                        Mutant.of(
                                "flip.membership.MessageDispatcher",
                                "granted(from, sentAt, grant)",
                                "granted(from, now, grant)"),
                        () -> SMALL.chaos(4).only(JITTER).timings(Swarm.timing(500, 2000, 100, 0, 3)),
                        42),
                // I11
                of(
                        "R7: an incarnation that ended comes up again",
                        Mutant.of(
                                "flip.membership.protocol.ServerState",
                                "return incarnation.isAfter(this.incarnation);",
                                """
                                return incarnation.isAfter(this.incarnation)
                                    || (incarnation.equals(this.incarnation)
                                        && state == State.DOWN);
                                """),
                        () -> SMALL,
                        2),
                // I13
                of(
                        "a plan that does not compare the fitness of servers",
                        Mutant.of(
                                "flip.systems.placement.PlacementRules",
                                "if (isSurelyBetter(first, owner))",
                                "if (false)"),
                        () -> SMALL.always(Fault.UNFIT),
                        15),
                // I14
                of(
                        "R21: a proposal outlives the document that it was made from",
                        Mutant.of(
                                "flip.membership.ConfigExchange",
                                "!chosen && inForce.version() != proposal.base()",
                                "false"),
                        () -> SMALL.always(Fault.ORDERS, RECONFIGURE).only(LOSS, JITTER),
                        9),
                // I15
                of(
                        "a group that waits for other groups",
                        Mutant.of("flip.membership.protocol.ReleaseProgress", "!pending.contains(group)", "false"),
                        () -> SMALL,
                        8),
                // I16
                of(
                        "a fence that failed counts as done",
                        Mutant.of("flip.systems.reconciler.Fences", "if (end.succeeded())", "if (true)"),
                        () -> SMALL.always(Fault.FENCE, CRASH).only(ISOLATION),
                        3),
                // I25
                of(
                        "the next owner does not wait for the guard of its system",
                        Mutant.of("flip.systems.reconciler.Acquirer", "guards.awaited(placed).isEmpty()", "true"),
                        () -> SMALL.always(Fault.GUARD, ISOLATION).only(ISOLATION),
                        1),
                // I30
                of(
                        "the next owner does not wait for a server whose down has failed",
                        Mutant.of("flip.systems.reconciler.Acquirer", "if (!blocking.isEmpty())", "if (false)"),
                        () -> SMALL.always(Fault.SCRIPT_FAILURE, Fault.GUARD, ISOLATION)
                                .only(ISOLATION),
                        15));
    }

    /** Further controls of rules of the protocol. */
    static Stream<Control> rules() {
        return Stream.of(
                of(
                        "R2: a member that is only heard counts as reached",
                        Mutant.of(
                                "flip.membership.MemberIdentity",
                                "echo = highestProven;",
                                "echo = highestProven; reached(now, true);"),
                        () -> SMALL.only(ISOLATION, ONE_WAY),
                        4),
                of(
                        "R5: a voter objects to the end of a server that it reaches again",
                        Mutant.of("flip.membership.VotePolicy", "waitForGrants(now, entry.getKey(), waits);", """
                                waitForGrants(now, entry.getKey(), waits);
                                waits.until(
                                    self.silenceLeft(
                                        now, entry.getKey(), serverState.identity()),
                                    Reason.REACHED);
                                """),
                        RandomControlsTest::halfHeard,
                        264),
                of(
                        "R12: a change of the voters skips the old quorum",
                        Mutant.of(
                                "flip.membership.Proposer", "known.isFormed() ? known.quorum() : voters.size();", """
                                !known.isFormed() ? voters.size() : self.knownConfigs()
                                    .candidate(now)
                                    .map(it -> it.quorumOf(known.votersUnder(it).size()))
                                    .orElse(known.quorum());
                                """),
                        () -> SMALL.always(Fault.ORDERS),
                        8),
                of(
                        "R16: a last will names an incarnation that is not durable",
                        Mutant.of(
                                "flip.membership.LocalIncarnation",
                                "long named = self.stateTracker().durable().incarnation();",
                                "long named = Math.max(number, lastWillIssued) + 1;"),
                        () -> SMALL.always(BARE_KILL, PAUSE),
                        4),
                of(
                        "R18: a driver has the last will beside other tools",
                        WILL_COVERS_LESS,
                        () -> SMALL.always(BARE_KILL),
                        3),
                new Control(
                        "R18: a driver has the last will beside other tools",
                        WILL_COVERS_LESS,
                        () -> SMALL.always(BARE_KILL),
                        3,
                        true),
                of(
                        "formation: a majority of the voters is enough",
                        LostDiskControlsTest.formedByMajority("true"),
                        () -> SMALL,
                        1));
    }

    /** Further controls of plain mistakes. */
    static Stream<Control> mistakes() {
        return Stream.of(
                of(
                        "a voter that answers twice is counted twice",
                        Mutant.of(
                                "flip.membership.Proposer",
                                "Set<ServerId> accepts = new TreeSet<>();",
                                "java.util.List<ServerId> accepts = new java.util.ArrayList<>();"),
                        MutantControlsTest::slowDisks,
                        160),
                of(
                        "timeouts that ignore slow disks",
                        Mutant.of("flip.membership.LocalServer", "WRITES_PER_ROUND = 6", "WRITES_PER_ROUND = 0"),
                        () -> SMALL,
                        3),
                of(
                        "a report that omits a pending group",
                        Mutant.of("flip.membership.protocol.ReleaseProgress", "!pending.contains(group)", "true"),
                        () -> SMALL,
                        3),
                of("a quorum that lacks one voter", QUORUM_LACKS_ONE, () -> SMALL, 1),
                of(
                        "an order that expires only by the time of day",
                        Mutant.of("flip.systems.command.OrderTimers", "length.minusNanos(knownNanos)", "length"),
                        () -> SMALL.always(Fault.ORDERS).only(CRASH),
                        2),
                of(
                        "a failback to a server that is not ready",
                        Mutant.of(
                                "flip.systems.placement.PlacementRules",
                                "isPreferred && isReadyBeside(first, owner)",
                                "isPreferred"),
                        () -> SMALL.always(Fault.UNFIT),
                        5),
                of(
                        "a persistent state that is written only once",
                        Mutant.of("flip.systems.Node", "-> persist(persist, world);", """
                                -> { if (persist.number() == 1) {
                                    persist(persist, world);
                                } else {
                                    outbox.promised(persist.number());
                                    holdingsRecorder.written(persist, membership.incarnation());
                                    persisted(now, persist.number());
                                }}
                                """),
                        () -> SMALL,
                        1),
                of("a vote before the voter's own grant ended", GRANT_IS_FORGOTTEN, () -> SMALL, 2),
                of(
                        "connections that outlive a move of their address",
                        Mutant.of(
                                        "flip.systems.reconciler.Releaser",
                                        "suspended.removeIf(name -> !desiredState.isAssignedHere(name));",
                                        "")
                                .and("flip.systems.reconciler.Releaser", "suspended.clear();", "")
                                .and("flip.systems.reconciler.Releaser", "suspended.remove(holding.name());", ""),
                        () -> Swarm.ALL
                                .sizes(3)
                                .nonVoters(0)
                                .chaos(20)
                                .only(ISOLATION)
                                .always(ISOLATION),
                        12),
                of(
                        "a suspension that becomes a lingering after its time",
                        Mutant.of(
                                "flip.systems.reconciler.KeptConnections",
                                "now).plus(MAX_STALL);",
                                "now).plus(MAX_STALL.multipliedBy(10));"),
                        MutantControlsTest::stalling,
                        1),
                of(
                        "a suspension that the state file forgets",
                        Mutant.of(
                                "flip.systems.reconciler.HoldingsRecorder",
                                "mayLinger.get().forEach(suspended -> add(suspended, byText));",
                                ""),
                        MutantControlsTest::stalling,
                        12),
                of(
                        "a suspension that becomes a lingering without a lease",
                        Mutant.of(
                                "flip.systems.reconciler.Reconciler",
                                "isActive(snapshot) && snapshot.mayHold(now, desiredState.self())) {",
                                "isActive(snapshot)) {"),
                        MutantControlsTest::stalling,
                        5),
                of(
                        "a lingering that outlasts its time limit",
                        Mutant.of(
                                "flip.systems.reconciler.LingeringAddresses",
                                "now.plus(limit)",
                                "now.plus(limit).plus(limit)"),
                        MutantControlsTest::lingering,
                        17),
                of(
                        "an unhealthy server that takes over with the user's own alive",
                        Mutant.of("flip.systems.placement.Candidates", "|| mayBeUnhealthy.test(it)", "|| true"),
                        () -> longSpans().always(Fault.UNFIT, CRASH).only(Fault.NO_INTERFACE),
                        5),
                of(
                        "a switchover that is never overdue",
                        Mutant.of("flip.systems.health.SwitchoverTimer", "!overdue.isEmpty()", "false"),
                        () -> longSpans().always(Fault.PROMOTION).only(Fault.PROMOTION),
                        7),
                of("an alive before the others have released", ALIVE_BEFORE_RELEASE, () -> SMALL, 3),
                of(
                        "an incarnation that begins before the start sweep is over",
                        Mutant.of(
                                "flip.membership.LocalIncarnation",
                                "this.self = self;",
                                "this.self = self; released(Moment.NEVER);"),
                        () -> SMALL,
                        1),
                of(
                        "an alive before a durable state lists the datum",
                        Mutant.of(
                                "flip.systems.reconciler.HoldingsRecorder",
                                "if (persistentState.knownView().isUp(",
                                "if (false && persistentState.knownView().isUp("),
                        () -> SMALL,
                        20),
                new Control("a vote before the voter's own grant ended", GRANT_IS_FORGOTTEN, () -> SMALL, 9, true));
    }

    private static Control of(String mistake, Mutant mutant, Mutant.Code<Swarm> swarm, long seed) {
        return new Control(mistake, mutant, swarm, seed, false);
    }

    /** Its faults last for longer than a switchover may. */
    private static Swarm longSpans() {
        return SMALL.timings(Swarm.timing(1000, 1500, 375, 0, 3));
    }

    private static Swarm lingering() {
        return SMALL.only(Fault.ORDERS).always(Fault.LINGER, Fault.ORDERS);
    }

    private static Swarm stalling() {
        return SMALL.only(ISOLATION).always(Fault.LINGER, ISOLATION);
    }

    private static Swarm slowDisks() {
        return SMALL.chaos(80).always(DISK_STALL, ISOLATION, LOSS, JITTER).only(CRASH, MASS_CRASH, PARTITION);
    }

    @ParameterizedTest
    @MethodSource("onePerInvariant")
    void eachCheckerCatchesAMistake(Control control) {
        assertCaught(control);
    }

    @ParameterizedTest
    @MethodSource({"rules", "mistakes"})
    @Tag("extras")
    void everyOtherMistakeIsCaught(Control control) {
        assertCaught(control);
    }

    @Test
    void theOtherMutantsStillQuoteTheCore() {
        Stream.concat(rules(), mistakes()).forEach(it -> it.mutant().checkQuotes());
    }

    private static void assertCaught(Control control) {
        Mutant.Code<Swarm> swarm = control.swarm();
        String name = "MutantControlsTest: " + control;
        long stored = control.seed();
        boolean byHarm = control.byHarm();

        long seed = control.mutant().run(() -> FailingSeed.find(name, stored, swarm.get(), byHarm));

        assertThat(Seed.run(seed, swarm.get()).violation())
                .as("the same seed without it")
                .isEmpty();
    }
}
