package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flip.lab.sim.SimElectionsTest.Crossing;
import flip.lab.sim.SimElectionsTest.Failure;
import java.io.Serializable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Controls of the rules of docs/internals/elections.md. With the mistake, a scenario of {@link SimElectionsTest} breaks
 * an invariant.
 */
@Tag("slow")
class ElectionControlsTest {
    private interface Steps extends Consumer<SimElectionsTest>, Serializable {}

    private record Control(String mistake, Mutant mutant, Steps steps, String invariant) {
        @Override
        public String toString() {
            return mistake + " breaks " + invariant;
        }
    }

    static Stream<Control> controls() {
        return Stream.of(
                new Control(
                        "rule 2: a report without the locks",
                        core(
                                "LocalLocks",
                                "paths.values().forEach(path -> claim(now, path));",
                                "paths.values().stream().filter(it -> it.lock.isEmpty()).forEach(it -> claim(now, it));"),
                        it -> it.aLeaderOutlivesTheCoordinator(Failure.CRASH),
                        "E1"),
                new Control(
                        "rule 2: a packet of an earlier term",
                        core("Transport", "packet.term() != term.id()", "false"),
                        it -> it.aReplayedReportDoesNotStandInForAMissingOne(),
                        "E1"),
                new Control(
                        "rule 3: a grant before all reports",
                        core("Coordinator", "if (unreported.isEmpty())", "if (true)"),
                        it -> it.aReplayedReportDoesNotStandInForAMissingOne(),
                        "E1"),
                new Control(
                        "rule 3: a new term that takes locks back",
                        core(
                                "Elector",
                                "locks.endTerm();",
                                "locks.endTerm(); sessions.closeIf(now, locks::leads, EndReason.NOT_UP);"),
                        it -> it.aLeaderOutlivesTheCoordinator(Failure.CRASH),
                        "E3"),
                new Control(
                        "rule 4: a grant at the start of a term",
                        core("Coordinator", "awaitsFormerPermits = true", "awaitsFormerPermits = false"),
                        it -> it.aLastWillDoesNotCutThePermitOfAPausedLeaderShort(),
                        "E1"),
                new Control(
                        "rule 5: a permit without a lease",
                        core("Sessions", "needsOnlyLease && node.leased()", "needsOnlyLease"),
                        it -> it.aLockEndsWithTheIncarnationOfItsServer(),
                        "E1"),
                new Control(
                        "rule 5: a lease that was read before the ping",
                        core(
                                "Sessions",
                                "askedPings.forEach(",
                                "askedPings.putAll(newPings); newPings.clear(); askedPings.forEach("),
                        it -> it.anOldAnswerOfTheNodeGivesNoNewPermit(),
                        "E1"),
                new Control(
                        "rule 6: a permit that counts from its arrival",
                        client("Objects.requireNonNull(pings.get(answer.n()))", "permitFromNow()"),
                        it -> it.afterAPauseBeyondTheTtlBufferedLinesSelectNobodyAndWaitersRejoin(),
                        "E1"),
                new Control(
                        "rule 6: a permit on the monotonic clock alone",
                        client("simulation.nowNanos() < permit.wallNanos()", "true"),
                        it -> it.theLeaderOfALostServerIsReplacedWithin1500MillisOfItsAddress(Failure.FREEZE),
                        "E1"),
                new Control(
                        "rule 6: a lock of an earlier connection",
                        client("forEach(Entry::forgetLock)", "forEach(it -> it.leads = false)"),
                        it -> it.afterAPauseBeyondTheTtlBufferedLinesSelectNobodyAndWaitersRejoin(),
                        "E1"),
                new Control(
                        "rule 7: a close that frees the lock at once",
                        core("Sessions", "session.permittedAt.plus(ElectionLimits.LOCK_DELAY)", "now"),
                        it -> it.aDrainDoesNotCutThePermitOfAPausedLeaderShort(),
                        "E1"),
                new Control(
                        "rule 7: a connection that outlives its ttl",
                        core("Sessions", "session.heardAt = now;", "session.heardAt = Moment.FOREVER;"),
                        it -> it.afterAPauseBeyondTheTtlBufferedLinesSelectNobodyAndWaitersRejoin(),
                        "liveness"),
                new Control(
                        "rule 7: a connection that outlives its incarnation",
                        core("Elector", "connection -> true", "connection -> false"),
                        it -> it.aLockEndsWithTheIncarnationOfItsServer(),
                        "E1"),
                new Control(
                        "rule 8: a token without the epoch",
                        core("Coordinator", "Math.multiplyExact(epoch,", "Math.multiplyExact(1L,"),
                        it -> it.tokensGrowAcrossARestartOfEverythingAndARecovery(),
                        "E2"),
                new Control(
                        "rule 8: a view for each grant",
                        core("Coordinator", "maxGrantsPerEpoch / 2 + 1", "1"),
                        it -> it.aLeaderThatLeavesIsReplacedWithin100Millis(),
                        "E4"),
                new Control(
                        "rule 9: a grant for an earlier ticket",
                        core(
                                "LocalLocks",
                                "waitingTickets.remove(grant.ticket())",
                                "waitingTickets.values().stream().findFirst().orElse(null)"),
                        it -> it.aGrantThatCrossesAChangeMakesNoSecondLeader(Crossing.REJOIN),
                        "E1"));
    }

    @ParameterizedTest
    @MethodSource("controls")
    void aMistakeBreaksAnInvariant(Control control) {
        Steps steps = control.steps();
        Mutant.Code<Boolean> scenario = () -> {
            steps.accept(new SimElectionsTest());
            return true;
        };

        assertThatThrownBy(() -> control.mutant().run(scenario)).hasMessageStartingWith(control.invariant() + ": ");
    }

    private static Mutant core(String type, String right, String wrong) {
        return Mutant.of("flip.systems.election." + type, right, wrong);
    }

    private static Mutant client(String right, String wrong) {
        return Mutant.of(SimProgram.class.getName(), right, wrong);
    }
}
