package flip.lab.sim;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flip.lab.sim.SimElectionsTest.Crossing;
import flip.lab.sim.SimElectionsTest.Failure;
import flip.lab.sim.SimElectionsTest.Loss;
import flip.mutant.Mutant;
import java.io.Serializable;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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

    private static Stream<Control> controls() {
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
                        core("Coordinator", "return unreported.isEmpty() &&", "return"),
                        it -> it.aReplayedReportDoesNotStandInForAMissingOne(),
                        "E1"),
                new Control(
                        "rule 3: a new term that takes locks back",
                        core(
                                "Elector",
                                "locks.endTerm();",
                                "locks.endTerm(); sessions.closeAll(now, EndReason.NOT_UP);"),
                        it -> it.aLeaderOutlivesTheCoordinator(Failure.CRASH),
                        "E3"),
                new Control(
                        "rule 4: a lost server's lock that is not reserved",
                        core("LockTable", "? reserve(now, entry) : entry", "? entry : entry"),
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
                        client("Objects.requireNonNull(pings.get(answer.n()))", "stampNow()"),
                        it -> it.afterAPauseBeyondTheTtlBufferedLinesSelectNobodyAndWaitersRejoin(),
                        "E1"),
                new Control(
                        "rule 6: a permit on the monotonic clock alone",
                        client("simulation.nowNanos() < wallEndNanos", "true"),
                        it -> it.theLeaderOfALostServerIsReplacedATtlAfterItsAddress(Failure.FREEZE),
                        "E1"),
                new Control(
                        "rule 6: a lock of an earlier connection",
                        client("it.token != 0 && !it.resumes", "it.token != 0"),
                        it -> it.aLockEndsWithTheIncarnationOfItsServer(),
                        "E1"),
                new Control(
                        "rule 7: a close that frees the lock at once",
                        core("LocalLocks", "Moment freeAt = leaves", "Moment freeAt = true"),
                        it -> it.aClosedConnectionIsNoExit(),
                        "E1"),
                new Control(
                        "rule 7: a connection that outlives its ttl",
                        core("Sessions", "session.heardAt = now;", "session.heardAt = Moment.FOREVER;"),
                        it -> it.afterAPauseBeyondTheTtlBufferedLinesSelectNobodyAndWaitersRejoin(),
                        "liveness"),
                new Control(
                        "rule 7: a connection that outlives its incarnation",
                        core("Elector", "sessions.closeAll(now, EndReason.NOT_UP);", ""),
                        it -> it.aConnectionThatNeverWasRefusedEndsWithItsIncarnationToo(),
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
                        "E1"),
                new Control(
                        "rule 4: a grant before the replicas have its record",
                        core("Coordinator", "channels.apply(it).lacksRecord(path)", "false"),
                        it -> it.aLockIsGrantedOnlyWhenItsRecordCanOutliveTheCoordinator(),
                        "E1"),
                new Control(
                        "rule 4: a table that no grant has waited for",
                        core(
                                "LockTable",
                                "complete ? Optional.of(",
                                "!term.replicas().contains(self) || complete ? Optional.of("),
                        it -> it.aServerThatIsNoReplicaVouchesForNothing(),
                        "E1"),
                new Control(
                        "rule 7: an exit that speaks for a child",
                        client("token, !forks)", "token, true)"),
                        it -> it.theChildOfAKilledLeaderKeepsItsPermit(),
                        "E1"),
                new Control(
                        "rule 11: a table that has begun empty",
                        core("LockTable", "complete ? Optional.of(", "true ? Optional.of("),
                        it -> it.aPausedLeaderOutlastsARestartOfAllAgents(),
                        "E1"),
                new Control(
                        "rule 11: a wait that is shorter than max_ttl",
                        core("Coordinator", "lockDelay(it.longestPermit())", "lockDelay(ElectionLimits.MIN_TTL)"),
                        it -> it.aLeaderThatNobodyKnowsOfIsOutwaited(Loss.MISSING),
                        "E1"),
                new Control(
                        "rule 11: a recovery that trusts the survivor's max_ttl",
                        Mutant.of(
                                "flip.systems.Node",
                                "isUnknown ? ElectionLimits.MAX_TTL",
                                "false ? ElectionLimits.MAX_TTL"),
                        it -> it.aRecoveryOutwaitsAMaxTtlThatOnlyTheLostServersKnew(),
                        "E1"),
                new Control(
                        "rule 14: a lowering that forgets the former bound",
                        draft("longest.compareTo(file.maxTtl()) > 0", "false"),
                        it -> it.aLoweringDoesNotCutTheWaitForALongerPermitShort(),
                        "E1"),
                new Control(
                        "rule 14: a former bound that ends before a longer lock",
                        core("Coordinator", ".allMatch(this::admits)", ".allMatch(it -> true)"),
                        it -> it.aLoweringDoesNotCutTheWaitForALongerPermitShort(),
                        "E1"),
                new Control(
                        "rule 14: a former bound that ends before unknown permits",
                        core("Coordinator", "if (!awaitsUnknownPermits", "if (true"),
                        it -> it.aLoweringRightAfterARestartWaitsForPermitsThatNobodyKnowsOf(),
                        "E1"),
                new Control(
                        "rule 14: a longer lock for a server that has missed the lowering",
                        core("Coordinator", ".filter(it -> admits(it.candidacy))", ""),
                        it -> it.aServerThatHasMissedALoweringGetsNoLongerLock(),
                        "E1"),
                new Control(
                        "rule 14: a check that counts for another document",
                        draft("inForce.configuration().configVersion().equals(checked.configVersion())", "true"),
                        it -> it.aCheckOfThePermitsCountsOnlyForItsOwnDocument(),
                        "E1"),
                new Control(
                        "rule 12: a resume that ends the reservation before its grant",
                        core(
                                "Coordinator",
                                "lock.assign(claimant, claimant.formerToken);",
                                "lock.assign(claimant, claimant.formerToken); lock.reservation = Optional.empty();"),
                        it -> it.aResumeThatIsNotGrantedKeepsTheReservation(),
                        "E1"),
                new Control(
                        "rule 12: a resumed lock that forgets the earlier permit",
                        core("LocalLocks", "winner.resumedAt = now;", ""),
                        it -> it.aResumedLockOutlastsThePermitOfTheEarlierConnection(),
                        "E1"),
                new Control(
                        "rule 12: a resume after the end of the permit",
                        client("entry.resumes && !entry.isSelected()", "false"),
                        it -> it.aFormerLeaderCannotResumeInAClusterThatHasForgottenItsSuccessor(),
                        "E1"),
                new Control(
                        "rule 13: permits beyond the grace",
                        core("Sessions", "locks.isOverdue(now, session.connection)", "false"),
                        it -> it.aDrainedLeaderThatDoesNotStopGetsNoPermitAfterItsGrace(),
                        "liveness"),
                new Control(
                        "rule 13: a leader that stays where the data cannot follow",
                        core("Coordinator", "&& !lock.holder.canServe", "&& false"),
                        it -> it.aLeaderWhoseServerLacksTheSystemMakesRoom(),
                        "liveness"));
    }

    static Stream<Control> onePerInvariant() {
        return byInvariant().map(it -> it.get(0));
    }

    static Stream<Control> others() {
        return byInvariant().flatMap(it -> it.stream().skip(1));
    }

    private static Stream<List<Control>> byInvariant() {
        return controls().collect(groupingBy(Control::invariant, TreeMap::new, toList())).values().stream();
    }

    @ParameterizedTest
    @MethodSource("onePerInvariant")
    void eachCheckerCatchesAMistake(Control control) {
        assertCaught(control);
    }

    @ParameterizedTest
    @MethodSource("others")
    @Tag("extras")
    void everyOtherMistakeIsCaught(Control control) {
        assertCaught(control);
    }

    @Test
    void theOtherMutantsStillQuoteTheCore() {
        others().forEach(it -> it.mutant().checkQuotes());
    }

    private static void assertCaught(Control control) {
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

    private static Mutant draft(String right, String wrong) {
        return Mutant.of("flip.systems.placement.DocumentDraft", right, wrong);
    }

    private static Mutant client(String right, String wrong) {
        return Mutant.of(SimProgram.class.getName(), right, wrong);
    }
}
