package flip.agent.driver;

import static flip.agent.driver.FakeDriver.TIMEOUT;
import static flip.systems.catalog.Verb.DOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Splitter;
import flip.agent.os.Threads;
import flip.agent.script.ScriptResolver;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Drivers that are spoken to, with one in shell. */
@Tag("slow")
class DriverRegistryTest {
    private static final Duration SHORT = Duration.ofMillis(500);
    private static final Duration LONG = Duration.ofHours(1);

    @TempDir
    private Path folder = Path.of("");

    private FakeDriver fake;

    @BeforeEach
    void make() throws IOException {
        fake = new FakeDriver(folder, Duration.ofSeconds(20));
        fake.lease("ip", LONG);
    }

    @AfterEach
    void close() {
        fake.close();
    }

    /** With less patience for a hello. */
    private void hurry() throws IOException {
        fake.close();
        fake = new FakeDriver(folder, SHORT);
    }

    @Test
    void aReadyDriverGetsRequestsInLines() {
        fake.lease("my ip", LONG);
        assertThat(fake.alive("my ip", "10.0.0.9/24")).isInstanceOf(RunOutcome.Succeeded.class);
        assertThat(fake.down("my ip", "50%")).isInstanceOf(RunOutcome.Succeeded.class);

        assertThat(fake.heard())
                .filteredOn(line -> !line.startsWith("renew "))
                .containsExactly("clock", "alive my%20ip 10.0.0.9/24 {\"a\":1}", "down my%20ip 50%25 {\"a\":1}");
        assertThat(fake.pids()).hasSize(1);
    }

    @Test
    void aDriverHasItsOwnSessionAndAPrivateLock() throws IOException {
        fake.drivers.use(Set.of(FakeDriver.NAME), TIMEOUT);
        await().atMost(TIMEOUT).until(() -> fake.pids().size() == 1);
        fake.awaitHeard("clock");

        String stat = Files.readString(Path.of("/proc/" + fake.pids().get(0) + "/stat"));
        assertThat(Splitter.on(' ')
                        .splitToList(stat.substring(stat.lastIndexOf(')') + 2))
                        .get(3))
                .isEqualTo(fake.pids().get(0).toString());
        assertThat(Files.getPosixFilePermissions(folder.resolve("data/fake.lock")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    private DriverStatus state() {
        return Objects.requireNonNull(fake.drivers.reports().get(FakeDriver.NAME));
    }

    @Test
    void itsStateIsWhatAnOperatorWantsToKnow() throws IOException {
        assertThat(state()).isEqualTo(new DriverStatus(Supervisor.Phase.GONE, Duration.ZERO, 0, "", false, "", false));
        fake.alive("ip", "1");

        DriverStatus ready = state();
        assertThat(ready.isReady()).isTrue();
        assertThat(ready.pid()).isEqualTo(fake.pids().get(0).longValue());
        assertThat(ready.problem()).isEmpty();
        assertThat(ready.capabilities()).isEqualTo("kernel_lease=none");

        fake.alive("ip", "dies");
        await().atMost(TIMEOUT).until(() -> state().pid() == 0);
        DriverStatus gone = state();
        assertThat(gone.phase()).isEqualTo(Supervisor.Phase.GONE);
        assertThat(gone.capabilities()).isEmpty();
        assertThat(gone.problem()).isEqualTo("driver fake has ended, with exit code 3");
    }

    @Test
    void aRefusedRequestFailsWithTheReasonOfTheDriver() {
        assertThat(FakeDriver.reason(fake.alive("ip", "fails"))).isEqualTo("no such interface");
        assertThat(fake.lost).isEmpty();
    }

    @Test
    void aDeadDriverFailsItsRequestsLosesItsDataAndIsReplaced() {
        fake.alive("ip", "1");

        assertThat(FakeDriver.reason(fake.alive("ip", "dies"))).isEqualTo("driver fake has ended, with exit code 3");
        await().atMost(TIMEOUT).until(() -> fake.lost.size() == 1);
        assertThat(fake.lost).containsExactly("ip 1: driver fake has ended, with exit code 3");
        assertThat(fake.down("ip", "1")).isInstanceOf(RunOutcome.Succeeded.class);
        assertThat(fake.pids()).hasSize(2);
    }

    @Test
    void aReleaseDoesNotWaitForALongPause() throws IOException {
        fake.with("broken", "");
        fake.drivers.use(Set.of(FakeDriver.NAME), TIMEOUT);
        await().atMost(TIMEOUT).until(() -> fake.pids().size() == 6); // The next in 3.2 s.
        long asked = System.nanoTime();

        assertThat(FakeDriver.reason(fake.down("ip", "1"))).contains("exit code 3");

        assertThat(System.nanoTime() - asked).isLessThan(Duration.ofSeconds(2).toNanos());
    }

    @Test
    void aMistakeWhileItIsStartedIsAFailureLikeAnother() {
        AtomicBoolean wrong = new AtomicBoolean(true);
        ScriptResolver folders = new ScriptResolver(List.of(folder), owner -> {
            if (wrong.getAndSet(false)) {
                throw new IllegalStateException("a mistake");
            }
            return true;
        });
        try (DriverRegistry drivers = new DriverRegistry(folders, folder.resolve("data"))) {
            CompletableFuture<RunOutcome> first = new CompletableFuture<>();
            drivers.run(fake.asked(DOWN, "ip", "1", TIMEOUT), first::complete, lost -> {});
            assertThat(FakeDriver.reason(FakeDriver.ended(first)))
                    .isEqualTo("driver fake is not started: java.lang.IllegalStateException:" + " a mistake");
            CompletableFuture<RunOutcome> second = new CompletableFuture<>();
            drivers.run(fake.asked(DOWN, "ip", "1", TIMEOUT), second::complete, lost -> {});
            assertThat(FakeDriver.ended(second)).isInstanceOf(RunOutcome.Succeeded.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"floods", "greets"})
    void aDriverThatWritesOnlyNonsenseIsEnded(String datum) {
        fake.alive("ip", datum);

        await().atMost(TIMEOUT).until(() -> fake.lost.size() == 1);
        assertThat(fake.lost)
                .containsExactly(
                        ("ip %s: driver fake sends more than 1000 invalid lines a second," + " so flip stops it")
                                .formatted(datum));
        assertThat(fake.down("ip", datum)).isInstanceOf(RunOutcome.Succeeded.class);
    }

    @Test
    void anAnswerMayHoldAnyCharacter() {
        assertThat(FakeDriver.reason(fake.alive("ip", "odd"))).isEqualTo("no\uFFFD\uFFFDsuch");
    }

    @Test
    void aReadOnlyDataDirStillGivesEachDriverTheSameLock() throws IOException {
        Files.delete(folder.resolve("data"));
        fake.alive("ip", "1");
        fake.alive("ip", "dies");
        fake.down("ip", "1");

        assertThat(fake.locks()).hasSize(2).doesNotContain(folder.resolve("data/fake.lock") + "");
        assertThat(Set.copyOf(fake.locks())).hasSize(1);
        Files.delete(Path.of(fake.locks().get(0)));
    }

    /** Hosts clean folders for temporary files, and then any user can take the name. */
    @Test
    void aLinkInThePlaceOfATemporaryLockIsNotGivenToADriver() throws IOException {
        Files.delete(folder.resolve("data"));
        fake.alive("ip", "1");
        Path first = Path.of(fake.locks().get(0));
        Files.delete(first);
        Files.createSymbolicLink(first, folder.resolve("victim"));

        fake.alive("ip", "dies");
        fake.down("ip", "1");

        Files.delete(first);
        assertThat(fake.locks()).hasSize(2).doesNotHaveDuplicates();
        Files.delete(Path.of(fake.locks().get(1)));
    }

    /** With another lock, the driver would not find what its predecessor has left. */
    @Test
    void anOpenLockIsMadePrivateAndKept() throws IOException {
        Path open = Files.createFile(folder.resolve("data/fake.lock"));
        Files.setAttribute(open, "unix:mode", 0664);

        fake.alive("ip", "1");

        assertThat(fake.locks()).containsExactly(open.toString());
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(open)))
                .isEqualTo("rw-------");
    }

    @Test
    void aLockOfAnotherUserIsRefused() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root gives files away");
        Files.setAttribute(Files.createFile(folder.resolve("data/fake.lock")), "unix:uid", 4242);

        assertThat(FakeDriver.reason(fake.alive("ip", "1"))).contains("another user made", "fake.lock");
    }

    /** Jobs inherit the folder, and some load code from there. Anybody may write to /tmp. */
    @Test
    void aDriverWithATemporaryLockDoesNotRunBesideIt() throws IOException {
        Files.createDirectory(folder.resolve("data/fake.lock"));

        fake.alive("ip", "1");

        assertThat(folder.resolve("folder")).hasContent(folder.toRealPath() + "/data");
        Files.delete(Path.of(fake.locks().get(0)));
    }

    @Test
    void aDatumIsLostWhenItsLeaseEnds() {
        fake.lease("job", LONG);
        fake.lease("two", LONG);
        fake.alive("ip", "removed");
        fake.alive("job", "stuck");
        fake.alive("two", "1");
        fake.alive("two", "late");
        fake.alive("ip", "babbles"); // What is not understood is no harm.

        assertThat(fake.lost)
                .containsExactly(
                        "job stuck: its lease has ended, and releasing it failed: it is busy",
                        "two 1: its lease has ended, and the driver has released it",
                        "two late: its lease has ended, and the driver has released it");
    }

    @Test
    void aMissingDriverIsReportedAtOnce() throws IOException {
        Files.delete(folder.resolve(FakeDriver.NAME));

        assertThat(FakeDriver.reason(fake.down("ip", "1"))).contains("there is no script \"fake\"");
    }

    @Test
    void aDriverThatEndsBeforeItsHelloFailsWaitingRequests() throws IOException {
        fake.with("broken", "");
        assertThat(FakeDriver.reason(fake.down("ip", "1"))).isEqualTo("driver fake has ended, with exit code 3");

        Files.delete(folder.resolve("broken"));
        assertThat(fake.down("ip", "1")).isInstanceOf(RunOutcome.Succeeded.class);
    }

    @Test
    void aDriverWithoutAHelloIsEnded() throws IOException {
        hurry();
        fake.with("mute", "");

        assertThat(FakeDriver.reason(fake.down("ip", "1")))
                .isEqualTo("driver fake has not said hello within 500 ms: check that it is the right program");
    }

    @Test
    void aDriverThatStartsSlowlyGetsMoreTimeAtItsNextStart() throws IOException {
        hurry();
        fake.with("late", "");

        fake.drivers.use(Set.of(FakeDriver.NAME), TIMEOUT);

        fake.awaitHeard("clock");
    }

    @Test
    void aDriverOfAnotherVersionIsEnded() throws IOException {
        fake.with("version", "2");

        assertThat(FakeDriver.reason(fake.down("ip", "1")))
                .isEqualTo("driver fake speaks version 2 of the protocol, and this flip version 1");
    }

    @Test
    void aDriverWaitsForTheLockOfItsPredecessor() throws IOException {
        hurry();
        fake.with("waits", "");
        Run run = fake.asked(DOWN, "ip", "1", SHORT.multipliedBy(3));

        assertThat(FakeDriver.reason(FakeDriver.ended(fake.start(run))))
                .startsWith("driver fake waits for its former process 4711, which has the lock ")
                .endsWith("fake.lock: kill -9 it if it hangs");
        assertThat(fake.pids()).hasSize(1);
    }

    /** Such a driver hangs, or has forgotten what it waits for. */
    @Test
    void aWaitingDriverThatFallsSilentIsEnded() throws IOException {
        hurry();
        fake.with("waited", "");

        assertThat(FakeDriver.reason(fake.down("ip", "1")))
                .isEqualTo("driver fake waited for its former process, and has said nothing for" + " 1000 ms");
    }

    @Test
    void anUnneededDriverEndsWhenItHoldsNothing() {
        fake.drivers.use(Set.of(FakeDriver.NAME), TIMEOUT);
        fake.alive("ip", "1");
        fake.alive("ip", "2");
        fake.drivers.use(Set.of(), TIMEOUT);
        fake.down("ip", "1");
        fake.alive("ip", "1");
        fake.down("ip", "2");
        assertThat(fake.heard()).doesNotContain("end");

        fake.down("ip", "1");
        fake.awaitHeard("end");
        assertThat(fake.pids()).hasSize(1);
    }

    /** Data of an earlier configuration are released by the driver that it named. */
    @Test
    void anUnconfiguredDriverEndsAfterItsRequests() {
        fake.drivers.use(Set.of(), TIMEOUT);

        fake.down("ip", "1");

        fake.awaitHeard("end");
    }

    /** As for flip release, which asks one for one thing after the other. */
    @Test
    void noDriverEndsBeforeTheNeededOnesAreKnown() {
        fake.down("ip", "1");
        fake.down("ip", "2");

        assertThat(fake.pids()).hasSize(1);
        assertThat(fake.heard()).doesNotContain("end");
    }

    @Test
    void theInputOfADriverIsClosedWhenTheAgentEnds() {
        fake.alive("ip", "1");

        fake.close();

        assertThat(fake.heard()).endsWith("end");
        assertThat(fake.lost).isEmpty();
        assertThat(FakeDriver.reason(fake.alive("ip", "2")))
                .isEqualTo("no request was sent to driver fake: the agent is stopping");
    }

    @Test
    void aBugOfTheHelperIsReportedAsOneOfTheAgent() {
        Queue<Throwable> reported = new ConcurrentLinkedQueue<>();
        Threads.setFailureHandler(reported::add);

        assertThat(fake.alive("ip", "buggy")).isInstanceOf(RunOutcome.Succeeded.class);

        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(reported).extracting(Throwable::getMessage).contains("driver fake: a bug"));
    }

    @Test
    void aDriverThatDiesIsReportedByItsFirstError() {
        assertThat(FakeDriver.reason(fake.alive("ip", "throws")))
                .isEqualTo("driver fake has ended, with exit code 1: Error: first");
    }
}
