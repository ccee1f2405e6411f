package flip.agent.helper.scripts;

import static flip.agent.helper.scripts.HelperFixture.ITEM;
import static flip.agent.helper.scripts.HelperFixture.eventually;
import static flip.agent.helper.scripts.HelperFixture.isAlive;
import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.driver.DriverStarter;
import flip.agent.os.ProcessLauncher;
import flip.agent.script.StartedScripts;
import flip.systems.catalog.DatumName;
import flip.systems.event.RunOutcome;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An agent that hangs is one that neither renews the lease nor asks for anything. */
@Tag("slow")
class ScriptSupervisorTest {
    private static final String UP = "up by helper";
    private static final String DOWN = "down by helper";

    /** A daemon that prints when it is told to, and ends with the folder of the test. */
    private static final String DAEMON = """
            (while [ -e up ]; do
                [ ! -e print ] || { echo late; mv print printed; }
                sleep 0.05
            done) &
            echo $! >daemon.pid
            """;

    private final HelperFixture agent;

    ScriptSupervisorTest(@TempDir Path folder) throws IOException {
        agent = new HelperFixture(folder);
    }

    @AfterEach
    void close() {
        agent.close();
    }

    @Test
    void theHelperRunsBothScriptsAsTheAgentWould() throws IOException {
        agent.write(
                "up.more",
                "printf '%s|' \"$@\" \"$FLIP_ODD\" \"$JDK_JAVA_OPTIONS\" >got; test $FLIP_LEASE_MS -gt 9999 || exit");
        agent.awaitHelper();

        hold();
        assertThat(agent.folder.resolve("got"))
                .usingCharset(StandardCharsets.UTF_8)
                .content()
                .startsWith("mail queue||a b\n%")
                .endsWith("|-Dof=agent|");
        assertThat(StartedScripts.in(agent.folder).contains(ITEM)).isTrue();

        agent.set("down.fails");
        assertThat(agent.down().join().reason()).isEqualTo("it is stuck (exit code 1)");
        agent.clear("down.fails");
        assertSucceeds(agent.down());
        assertThat(agent.journal()).containsExactly(UP, DOWN, DOWN);
        assertThat(StartedScripts.in(agent.folder).contains(ITEM)).isFalse();
        assertThat(agent.losses).isEmpty();
    }

    @Test
    void aHungAgentLosesItsItemAndItsLateDownDoesNotRunAgain() throws IOException {
        agent.awaitHelper();
        hold();

        agent.lease(Duration.ofMillis(100));
        eventually(() -> !StartedScripts.in(agent.folder).contains(ITEM));

        assertSucceeds(agent.down());
        assertThat(agent.journal()).containsExactly(UP, DOWN);
        assertThat(agent.losses).hasSize(1);
    }

    @Test
    void aWokenAgentJoinsTheDownThatIsRunningAndItsNextAliveComesAfterIt() throws IOException {
        agent.awaitHelper();
        hold();
        agent.set("down.waits");
        agent.lease(Duration.ZERO);
        agent.awaitJournal(UP, DOWN);

        agent.lease(Duration.ofHours(1));
        CompletableFuture<RunOutcome> down = agent.down();
        CompletableFuture<RunOutcome> alive = agent.alive();
        agent.clear("down.waits");

        assertSucceeds(down);
        assertSucceeds(alive);
        assertThat(agent.journal()).containsExactly(UP, DOWN, UP);
    }

    @Test
    void theEndOfTheLeaseEndsARunningAliveAndAFailedDownIsRetried() throws IOException {
        agent.awaitHelper();
        agent.set("up.waits");
        agent.set("down.fails");
        CompletableFuture<RunOutcome> alive = agent.alive();
        agent.awaitJournal(UP);

        agent.lease(Duration.ZERO);

        assertThat(alive.join()).isInstanceOf(RunOutcome.Unleased.class);
        assertThat(isAlive(agent.pidIn("up.pid"))).isFalse();
        eventually(() -> agent.journal().stream().filter(DOWN::equals).count() >= 2);
    }

    @Test
    void aDaemonOutlivesAKilledHelperWhoseSuccessorKnowsTheItem() throws IOException {
        agent.write("up.more", DAEMON);
        agent.awaitHelper();
        hold();
        long first = agent.helperPid();

        agent.signalHelper("KILL");
        agent.awaitSuccessorOf(first);
        agent.set("print");

        eventually(() -> agent.folder.resolve("printed").toFile().exists());
        assertThat(agent.journal()).containsExactly(UP);
        assertThat(agent.losses).isEmpty();
        agent.lease(Duration.ZERO);
        agent.awaitJournal(UP, DOWN);
    }

    @Test
    void aHelperThatHangsWhileNothingIsDueIsReplacedWithoutStoppingAnything() throws IOException {
        agent.write("up.more", DAEMON);
        agent.awaitHelper();
        hold();
        long first = agent.helperPid();

        agent.signalHelper("STOP");
        agent.awaitSuccessorOf(first);

        assertThat(isAlive(first)).isFalse();
        assertThat(isAlive(agent.pidIn("daemon.pid"))).isTrue();
        assertThat(agent.journal()).containsExactly(UP);
    }

    @Test
    void aStalledHelperReadsItsRenewalsBeforeItJudgesTheLease() throws IOException {
        agent.awaitHelper();
        hold();
        agent.set("up.waits");
        agent.lease(Duration.ofSeconds(3));
        long oldLeaseEnd = System.nanoTime() + agent.leaseLeft().toNanos();
        CompletableFuture<RunOutcome> running = agent.alive(new DatumName("workers", "other"));
        agent.awaitJournal(UP, UP);
        // A later outcome shows that the agent has read the news of that start.
        assertSucceeds(agent.down(ITEM));
        long helper = agent.helperPid();

        agent.signalHelper("STOP");
        agent.lease(Duration.ofHours(1));
        eventually(() -> System.nanoTime() - oldLeaseEnd > 0);
        agent.signalHelper("CONT");
        agent.clear("up.waits");

        assertSucceeds(running);
        assertThat(agent.helperPid()).isEqualTo(helper);
        assertThat(agent.losses).isEmpty();
    }

    @Test
    void theAgentRunsDownItselfIfTheHelperHangsWhenTheLeaseEnds() throws IOException {
        agent.awaitHelper();
        agent.set("up.waits");
        CompletableFuture<RunOutcome> alive = agent.alive();
        agent.awaitJournal(UP);
        agent.isHelperBroken = true;

        agent.signalHelper("STOP");
        agent.lease(Duration.ZERO);
        agent.scripts.cancel(1, Duration.ZERO);

        assertThat(alive.join()).isInstanceOf(RunOutcome.Cancelled.class);
        assertThat(isAlive(agent.pidIn("up.pid"))).isFalse();
        assertSucceeds(agent.down());
        assertThat(agent.journal()).containsExactly(UP, "down by agent");
    }

    @Test
    void theDownOfADeadHelperIsKilledBeforeTheAgentRepeatsIt() throws IOException {
        agent.awaitHelper();
        hold();
        agent.set("down.waits");
        CompletableFuture<RunOutcome> down = agent.down();
        agent.awaitJournal(UP, DOWN);
        long orphan = agent.pidIn("down.pid");
        agent.isHelperBroken = true;

        agent.signalHelper("KILL");

        agent.awaitJournal(UP, DOWN, "down by agent");
        assertThat(isAlive(orphan)).isFalse();
        agent.clear("down.waits");
        assertSucceeds(down);
    }

    @Test
    void withoutAHelperTheAgentAcquiresReportsThatAndHandsOverLater() {
        agent.isHelperBroken = true;
        agent.setPolicy(true);

        hold();
        eventually(() -> agent.scripts.problems(Duration.ZERO).toString().contains("there is no memory"));

        agent.isHelperBroken = false;
        agent.awaitHelper();
        agent.lease(Duration.ZERO);
        agent.awaitJournal("up by agent", DOWN);
        assertThat(agent.scripts.problems(Duration.ZERO)).isEmpty();
    }

    @Test
    void aHeldItemFollowsItsPolicyToFreezeAndBack() throws IOException {
        agent.awaitHelper();
        hold();
        long first = agent.helperPid();

        agent.setPolicy(false);
        agent.lease(Duration.ofHours(1));
        eventually(() -> !isAlive(first));
        assertThat(agent.journal()).containsExactly(UP);

        agent.awaitHelper();
        agent.lease(Duration.ZERO);
        agent.awaitJournal(UP, DOWN);
    }

    /** The node cancels a {@code down} when an operator has confirmed that the item has stopped. */
    @Test
    void aDownThatHangsInTheHelperCanBeCancelled() throws IOException {
        agent.awaitHelper();
        hold();
        agent.set("down.waits");
        CompletableFuture<RunOutcome> down = agent.down();
        agent.awaitJournal(UP, DOWN);

        assertThat(agent.scripts.cancel(3, Duration.ZERO)).isTrue();

        assertThat(down.join()).isInstanceOf(RunOutcome.Cancelled.class);
        assertThat(isAlive(agent.pidIn("down.pid"))).isFalse();
    }

    @Test
    void theHelperLeavesAForgottenItemAlone() throws IOException {
        agent.awaitHelper();
        hold();
        long helper = agent.helperPid();

        agent.scripts.forget(ITEM);
        agent.scripts.close();

        eventually(() -> !isAlive(helper) && !StartedScripts.in(agent.folder).contains(ITEM));
        assertThat(agent.journal()).containsExactly(UP);
    }

    @Test
    void theNextAgentWaitsForTheHelpersFirstAttempt() throws IOException {
        agent.awaitHelper();
        hold();
        agent.set("down.waits");
        agent.set("down.fails");
        agent.scripts.close();
        agent.awaitJournal(UP, DOWN);

        try (HelperFixture next = new HelperFixture(agent.folder)) {
            CompletableFuture<RunOutcome> sweep = next.down();
            agent.write("down.more", "[ \"$1\" = other ] && exit; [ ! -e down.waits ] || echo overlap >>journal");
            assertSucceeds(next.down(new DatumName("workers", "other")));
            agent.clear("down.waits");

            assertThat(sweep.join()).isInstanceOf(RunOutcome.Failed.class);
            // On a busy host, the helper's first retry may come before the next agent has looked.
            assertThat(agent.journal().stream().distinct()).containsExactly(UP, DOWN, "down by agent");
        }
    }

    @Test
    void withoutAnAgentTheHelperRetriesUntilDownSucceedsAndThenExits() throws IOException {
        agent.awaitHelper();
        hold();
        agent.set("down.fails");
        agent.scripts.close();
        eventually(() -> agent.journal().size() >= 3 || !isAlive(agent.helperPid()));

        agent.clear("down.fails");

        eventually(() -> !isAlive(agent.helperPid()));
        assertThat(StartedScripts.in(agent.folder).contains(ITEM)).isFalse();
    }

    @Test
    void theNextAgentEndsARetryThatHangsAndTakesTheRetriesOver() throws IOException {
        agent.write("up.more", DAEMON);
        leaveHelperInARetryThatHangs();
        long retry = agent.pidIn("down.pid");

        try (HelperFixture next = new HelperFixture(agent.folder)) {
            assertThat(next.scripts.isStarted(ITEM)).isTrue();
            assertThat(next.down().join().reason()).isEqualTo("it is stuck (exit code 1)");

            assertThat(isAlive(agent.helperPid())).isFalse();
            assertThat(isAlive(retry)).isFalse();
            assertThat(isAlive(agent.pidIn("daemon.pid"))).isTrue();
            assertThat(agent.journal()).containsExactly(UP, DOWN, DOWN, "down by agent");
        }
    }

    @Test
    void theReleaseOfTheServiceManagerReportsTheFailureAndLeavesTheRetriesAlone() throws IOException {
        leaveHelperInARetryThatHangs();

        assertThat(FormerHelper.leftToRetry(agent.folder)
                        .whenDoneWith(ITEM)
                        .join()
                        .map(RunOutcome::reason))
                .contains("it is stuck (exit code 1)");
        assertThat(isAlive(agent.helperPid())).isTrue();

        // An operator's flip release makes a new attempt.
        assertThat(FormerHelper.in(agent.folder).whenDoneWith(ITEM).join()).isEmpty();
        assertThat(isAlive(agent.helperPid())).isFalse();
    }

    /** The shutdown of the host would otherwise wait for it. */
    @Test
    void aHelperThatOnlyRetriesEndsAtSigterm() throws IOException {
        leaveHelperInARetryThatHangs();
        long retry = agent.pidIn("down.pid");

        agent.signalHelper("TERM");

        eventually(() -> !isAlive(agent.helperPid()) && !isAlive(retry));
    }

    /** The next agent could not find this helper, which might stop what that agent has started. */
    @Test
    void theRetriesEndWhenTheNoteIsDeleted() throws IOException {
        leaveHelperInARetryThatHangs();

        awaitNoteOfRetries(agent.folder);
        Files.delete(LastAttempt.file(agent.folder));

        eventually(() -> !isAlive(agent.helperPid()));
    }

    /** The next agent may then be of a version that would not end them. */
    @Test
    void theRetriesEndWhenThePackageIsRemovedOrReplaced() throws IOException {
        leaveHelperInARetryThatHangs();

        Files.delete(agent.program());

        eventually(() -> !isAlive(agent.helperPid()));
    }

    /** Under systemd, an agent that has got another data_dir deletes only that copy. */
    @Test
    void theRetriesEndWhenTheCopyOfTheNoteIsDeleted(@TempDir Path stateDirectory) throws IOException {
        agent.environment.put("STATE_DIRECTORY", stateDirectory.toString());
        leaveHelperInARetryThatHangs();
        awaitNoteOfRetries(stateDirectory);

        Files.delete(LastAttempt.file(stateDirectory));

        eventually(() -> !isAlive(agent.helperPid()));
    }

    @Test
    void noRetryFollowsIfDataDirIsEmptiedDuringTheFirstAttempt() throws IOException {
        agent.awaitHelper();
        hold();
        agent.set("down.waits");
        agent.set("down.fails");
        agent.scripts.close();
        eventually(() -> LastAttempt.read(agent.folder).isPresent());

        Files.delete(LastAttempt.file(agent.folder));
        Files.delete(DriverStarter.lockIn(agent.folder, ScriptSupervisor.NAME));
        agent.clear("down.waits");

        eventually(() -> !isAlive(agent.helperPid()));
        assertThat(LastAttempt.file(agent.folder)).doesNotExist();
    }

    /** Somebody may have started that item by hand while the helper was retrying another one. */
    @Test
    void anOldSuccessDoesNotReplaceTheDownOfTheNextAgent() throws IOException {
        DatumName stopped = new DatumName("workers", "stopped");
        agent.write("down.more", "[ \"$1\" = stopped ] || exit 1");
        agent.awaitHelper();
        hold();
        assertSucceeds(agent.alive(stopped));
        agent.scripts.close();
        Path note = LastAttempt.file(agent.folder);
        awaitNoteOfRetries(agent.folder);
        Instant isOld = Files.getLastModifiedTime(note)
                .toInstant()
                .plus(FormerHelper.MAX_AGE)
                .plusSeconds(1);
        eventually(() -> Instant.now().isAfter(isOld));

        try (HelperFixture next = new HelperFixture(agent.folder)) {
            assertSucceeds(next.down(stopped));
        }

        assertThat(agent.journal()).contains("down by agent");
    }

    private static void awaitNoteOfRetries(Path folder) {
        eventually(
                () -> LastAttempt.read(folder).filter(it -> it.limit().isZero()).isPresent());
    }

    /** The first {@code down} fails, the second one hangs, and later ones fail again. */
    private void leaveHelperInARetryThatHangs() throws IOException {
        agent.awaitHelper();
        hold();
        agent.set("down.fails");
        agent.write("down.more", "case $(wc -l <journal) in 2) : >down.waits ;; 3) rm down.waits ;; esac");
        agent.scripts.close();
        agent.awaitJournal(UP, DOWN, DOWN);
    }

    @Test
    void aDownThatTheFormerHelperFinishesLateServesTheNextAgentOnce() throws IOException {
        agent.awaitHelper();
        hold();
        agent.set("down.waits");
        agent.scripts.close();

        try (HelperFixture next = new HelperFixture(agent.folder)) {
            CompletableFuture<RunOutcome> sweep = next.down();
            agent.clear("down.waits");
            assertSucceeds(sweep);
            assertThat(agent.journal()).containsExactly(UP, DOWN);

            assertSucceeds(next.alive());
            assertSucceeds(next.down());
            assertThat(agent.journal()).containsExactly(UP, DOWN, "up by agent", "down by agent");
        }
    }

    @Test
    void theOutcomeOfTheLastAttemptCountsOnce() throws IOException {
        agent.awaitHelper();
        hold();

        agent.scripts.close();

        assertThat(FormerHelper.in(agent.folder).whenDoneWith(ITEM).join())
                .containsInstanceOf(RunOutcome.Succeeded.class);
        assertThat(FormerHelper.in(agent.folder).whenDoneWith(ITEM).join()).isEmpty();
    }

    @Test
    void aFormerHelperThatHangsIsKilledBeforeAnotherScriptRuns() {
        agent.awaitHelper();
        hold();
        agent.signalHelper("STOP");
        agent.scripts.close();

        assertThat(FormerHelper.in(agent.folder).whenDoneWith(ITEM).join()).isEmpty();

        eventually(() -> !isAlive(agent.helperPid()));
    }

    @Test
    @Tag("extras")
    void aThousandDownScriptsRunSideBySideInTheHelper() throws IOException {
        List<DatumName> items = IntStream.range(0, 1024)
                .mapToObj(it -> new DatumName("workers", "item" + it))
                .toList();
        agent.awaitHelper();
        items.stream().map(agent::alive).toList().forEach(ScriptSupervisorTest::assertSucceeds);
        Path gate = agent.folder.resolve("gate");
        ProcessLauncher.run(List.of("mkfifo", gate.toString()));
        agent.write("down.more", "echo \"down by $who\" >>journal; : <gate; exit");

        agent.lease(Duration.ZERO);
        List<CompletableFuture<RunOutcome>> downs =
                items.stream().map(agent::down).toList();

        eventually(() -> agent.journal().size() >= 2 * items.size());
        assertThat(agent.journal().stream().distinct()).containsExactly(UP, DOWN);
        assertThat(downs).noneMatch(CompletableFuture::isDone);
        try (var _ = new RandomAccessFile(gate.toFile(), "rw")) {
            downs.forEach(ScriptSupervisorTest::assertSucceeds);
        }
    }

    private void hold() {
        assertSucceeds(agent.alive());
    }

    private static void assertSucceeds(CompletableFuture<RunOutcome> run) {
        assertThat(run.join()).isInstanceOf(RunOutcome.Succeeded.class);
    }
}
