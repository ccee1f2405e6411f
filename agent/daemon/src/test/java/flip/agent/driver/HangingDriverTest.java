package flip.agent.driver;

import static flip.agent.driver.FakeDriver.TIMEOUT;
import static flip.systems.catalog.Verb.ALIVE;
import static flip.systems.catalog.Verb.DOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Stopwatch;
import com.google.common.collect.ImmutableSortedMap;
import flip.systems.event.RunOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Drivers that do not answer, with one in shell. */
@Tag("slow")
class HangingDriverTest {
    private static final Duration SHORT = Duration.ofMillis(500);
    private static final Duration GRACE = Duration.ofMillis(200);

    @TempDir
    private Path folder = Path.of("");

    private FakeDriver fake;

    @BeforeEach
    void make() throws IOException {
        fake = new FakeDriver(folder, TIMEOUT);
        fake.lease("ip", Duration.ofHours(1));
    }

    @AfterEach
    void close() {
        fake.close();
    }

    /** From now on, a release that waits for the exit of a hung driver never succeeds. */
    private void useEndlessExitTimeout() throws IOException {
        fake.close();
        fake = new FakeDriver(folder, new DriverTimeouts(TIMEOUT, TIMEOUT, Duration.ofHours(1)));
        fake.lease("ip", Duration.ofHours(1));
    }

    @Test
    void aDriverThatDoesNotAnswerIsKilledAndLosesItsData() {
        fake.alive("ip", "1");

        assertThat(FakeDriver.reason(FakeDriver.ended(fake.start(fake.asked(ALIVE, "ip", "hangs", SHORT)))))
                .isEqualTo("driver fake does not answer within 500 ms, so flip stops it");
        await().atMost(TIMEOUT).until(() -> fake.lost.size() == 1);
        assertThat(fake.lost).allMatch(line -> line.startsWith("ip 1: driver fake"));
        assertThat(fake.down("ip", "hangs")).isInstanceOf(RunOutcome.Succeeded.class);
        assertThat(fake.pids()).hasSize(2);
        assertThat(ProcessHandle.of(fake.pids().get(0))).isEmpty();
    }

    @Test
    void aPausedDriverIsKilledAndTheNextOneReleasesItsData() throws Exception {
        fake.alive("ip", "1");
        long former = fake.pids().get(0);
        fake.drivers.use(Set.of(FakeDriver.NAME), SHORT);
        assertThat(new ProcessBuilder("kill", "-STOP", "" + former).start().waitFor())
                .isZero();

        await().atMost(TIMEOUT).until(() -> fake.lost.size() == 1);
        assertThat(fake.lost).containsExactly("ip 1: driver fake does not answer within 500 ms, so flip stops it");
        assertThat(fake.down("ip", "1")).isInstanceOf(RunOutcome.Succeeded.class);
        await().atMost(TIMEOUT).until(() -> ProcessHandle.of(former).isEmpty());
    }

    @Test
    void aRunThatIsCancelledHasItsGraceToBeAnswered() {
        CompletableFuture<RunOutcome> runOutcome = fake.start(fake.asked(ALIVE, "ip", "silent", Duration.ofHours(1)));
        fake.awaitHeard("alive ip silent {\"a\":1}");

        assertThat(fake.drivers.cancel(1, GRACE)).isTrue();
        assertThat(FakeDriver.reason(FakeDriver.ended(runOutcome)))
                .isEqualTo("driver fake does not answer within 200 ms, so flip stops it");
        assertThat(fake.drivers.cancel(1, GRACE)).isFalse();
    }

    @Test
    void theNextProcessReleasesWhenTheGraceOfAHungRunIsOver() throws IOException {
        useEndlessExitTimeout();
        fake.alive("ip", "1");
        CompletableFuture<RunOutcome> runOutcome = fake.start(fake.asked(ALIVE, "ip", "hangs", Duration.ofHours(1)));
        fake.awaitHeard("alive ip hangs {\"a\":1}");

        assertThat(fake.drivers.cancel(2, GRACE)).isTrue();
        assertThat(FakeDriver.reason(FakeDriver.ended(runOutcome)))
                .isEqualTo("driver fake does not answer within 200 ms, so flip stops it");
        assertThat(fake.down("ip", "1")).isInstanceOf(RunOutcome.Succeeded.class);
    }

    /** I3: there is a guard for it, and not the time that a driver usually has. */
    @Test
    void aDownThatHurriesIsAskedOfAnotherProcessWhenItIsNotAnsweredSoon() {
        fake.alive("ip", "sticks");
        fake.alive("ip", "2");

        CompletableFuture<RunOutcome> down =
                fake.start(fake.asked(DOWN, "ip", "sticks", TIMEOUT, Duration.ofMillis(200)));

        assertThat(FakeDriver.ended(down)).isInstanceOf(RunOutcome.Succeeded.class);
        assertThat(fake.pids()).hasSize(2);
        assertThat(fake.heard().stream().filter("down ip sticks {\"a\":1}"::equals))
                .hasSize(2);
        assertThat(fake.lost).anyMatch(line -> line.startsWith("ip 2: "));
    }

    @Test
    void underAKernelLeaseALateDownHasUntilTheConfirmedEndOfThatLease() throws IOException {
        fake.with("words", "kernel_lease=nftables");
        fake.environment = ImmutableSortedMap.of("FLIP_CONFIG_kernel_lease", "true");
        fake.alive("ip", "sticks");
        Duration lease = Duration.ofSeconds(3);
        Stopwatch watch = Stopwatch.createStarted();
        fake.lease("ip", lease);
        fake.alive("ip", "2"); // Its answer follows that to the clock, which confirms the lease.

        CompletableFuture<RunOutcome> down = fake.start(fake.asked(DOWN, "ip", "sticks", TIMEOUT, GRACE));
        fake.awaitHeard("down ip sticks {\"a\":1}");
        fake.lease("ip", Duration.ofHours(1));

        assertThat(FakeDriver.ended(down)).isInstanceOf(RunOutcome.Succeeded.class);
        assertThat(fake.pids()).hasSize(2);
        assertThat(watch.elapsed()).isBetween(lease.minusMillis(10), TIMEOUT);
    }

    @ParameterizedTest
    @CsvSource({"toils, true, 1", "toils, false, 2", "sticks, true, 2", "watches, true, 2"})
    void aLateDriverIsSparedOnlyWhileItWorksUnderAKernelLease(String datum, String kernelLease, int processes)
            throws IOException {
        fake.with("words", "kernel_lease=nftables");
        fake.environment = ImmutableSortedMap.of("FLIP_CONFIG_kernel_lease", kernelLease);
        fake.alive("ip", datum);
        IntStream.range(0, 2000)
                .mapToObj(it -> fake.start(fake.asked(ALIVE, "ip", "n" + it, TIMEOUT)))
                .toList()
                .forEach(FakeDriver::ended);
        fake.lease("ip", Duration.ofMillis(100));

        CompletableFuture<RunOutcome> down = fake.start(fake.asked(DOWN, "ip", datum, TIMEOUT, GRACE));

        assertThat(FakeDriver.ended(down)).isInstanceOf(RunOutcome.Succeeded.class);
        assertThat(fake.pids()).hasSize(processes);
    }

    /** The request needed a lease, which has ended. */
    @Test
    void aDownThatIsHurriedOnItsWayIsAskedOfAnotherProcessWhenItIsNotAnsweredSoon() {
        fake.alive("ip", "sticks");
        CompletableFuture<RunOutcome> down = fake.start(fake.asked(DOWN, "ip", "sticks", Duration.ofHours(1)));
        fake.awaitHeard("down ip sticks {\"a\":1}");

        fake.drivers.hurry(2, GRACE);

        assertThat(FakeDriver.ended(down)).isInstanceOf(RunOutcome.Succeeded.class);
        assertThat(fake.pids()).hasSize(2);
    }

    /** Its next process may be as slow as it is. */
    @Test
    void aDownThatIsHurriedAndAnsweredInTimeEndsNoDriver() {
        fake.alive("ip", "1");
        CompletableFuture<RunOutcome> held = fake.start(fake.asked(ALIVE, "ip", "held", Duration.ofHours(1)));
        CompletableFuture<RunOutcome> down = fake.start(fake.asked(DOWN, "ip", "1", Duration.ofHours(1)));
        fake.awaitHeard("alive ip held {\"a\":1}");

        fake.drivers.hurry(3, TIMEOUT);
        fake.goesOn();

        assertThat(FakeDriver.ended(held)).isInstanceOf(RunOutcome.Succeeded.class);
        assertThat(FakeDriver.ended(down)).isInstanceOf(RunOutcome.Succeeded.class);
        assertThat(fake.pids()).hasSize(1);
    }

    @Test
    void anUrgentReleaseDoesNotWaitForASlowExit() throws IOException {
        useEndlessExitTimeout();
        fake.alive("ip", "1");
        FakeDriver.ended(fake.start(fake.asked(ALIVE, "ip", "hangs", SHORT)));

        CompletableFuture<RunOutcome> down = fake.start(fake.asked(DOWN, "ip", "1", TIMEOUT, Duration.ofSeconds(10)));

        assertThat(FakeDriver.ended(down)).isInstanceOf(RunOutcome.Succeeded.class);
    }

    @Test
    void aReleaseThatBecomesUrgentDoesNotWaitForASlowExit() throws IOException {
        useEndlessExitTimeout();
        fake.alive("ip", "1");
        FakeDriver.ended(fake.start(fake.asked(ALIVE, "ip", "hangs", SHORT)));
        CompletableFuture<RunOutcome> down = fake.start(fake.asked(DOWN, "ip", "1", TIMEOUT));

        fake.drivers.hurry(3, Duration.ofSeconds(10));

        assertThat(FakeDriver.ended(down)).isInstanceOf(RunOutcome.Succeeded.class);
    }
}
