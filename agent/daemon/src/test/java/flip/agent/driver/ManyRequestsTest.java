package flip.agent.driver;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedMap;
import flip.systems.catalog.AddressSettings;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * When a server loses its lease or its driver, the work for one address must not grow with their number. Work is
 * counted in calls or in allocated bytes, so that a busy host does not change the result.
 */
class ManyRequestsTest {
    private static final int COUNT = 3000;
    private static final Duration LONG = Duration.ofHours(1);
    private static final Duration SHORT = Duration.ofMillis(100);

    /** A pass over all addresses allocates far more than this. */
    private static final long MAX_BYTES_PER_ADDRESS = 8000;

    private final FallbackRelease fallback = new FallbackRelease(Runnable::run, Runnable::run);
    private final Driver driver = new Driver("fake", LONG, fallback);
    private final DriverRequests requests = new DriverRequests();
    private final long now = System.nanoTime();

    @Test
    void oneSearchServesTheDeadlinesOfManyRequests() {
        for (int i = 0; i < COUNT; i++) {
            requests.send(DriverRequest.of("down", run(i, "ip", Verb.DOWN, SHORT), _ -> {}), now + i * 100_000L);
        }
        int searches = 0;

        long end = now + SHORT.toNanos() + COUNT * 100_000L;
        for (long at = now; at - end < 0; at = requests.dueNanos()) {
            searches++;
            assertThat(requests.overdue(at, "", () -> now + LONG.toNanos(), () -> Duration.ZERO))
                    .isEmpty();
        }

        assertThat(searches).isBetween(5, 20);
    }

    @Test
    void aRunIsHurriedOrCancelledWithoutASearch() {
        acquireAll();
        IntStream.range(0, COUNT).forEach(this::release);

        assertThat(bytesPerAddress(i -> driver.makeUrgent(i, SHORT, now))).isLessThan(MAX_BYTES_PER_ADDRESS);
        assertThat(bytesPerAddress(i -> driver.cancel(i, SHORT, now))).isLessThan(MAX_BYTES_PER_ADDRESS);
    }

    @Test
    void releasesWaitForTheNextProcessWithoutASearchAfterAFailedCleanup() {
        fallback.use(Optional.of(_ -> Optional.of(List.of())));
        acquireAll();
        driver.onExit("killed");

        assertThat(bytesPerAddress(this::release)).isLessThan(MAX_BYTES_PER_ADDRESS);
    }

    @Test
    void theEndOfOneLeaseDoesNotVisitOtherSystems() {
        DriverHoldings held = new DriverHoldings();
        DriverMessage.Answer ok = DriverMessage.Answer.ofAgent(DriverMessage.Verdict.OK, "");
        IntStream.range(0, COUNT).forEach(i -> held.outcome(run(i, "s" + i, Verb.ALIVE, LONG), ok, now, _ -> {}));

        assertThat(bytesPerAddress(i -> held.handle(new DriverMessage.Released("s" + i))))
                .isLessThan(MAX_BYTES_PER_ADDRESS / 4);
        assertThat(held.isEmpty()).isTrue();
    }

    /** A late driver is spared only under kernel leases, so a wrong count could leave an address on two servers. */
    @Test
    void oneAddressWithoutAKernelLeaseCountsUntilItIsReleasedOrGetsOne() {
        String variable =
                AddressSettings.of(Map.of("kernel_lease", "true")).environment().firstKey();
        Run bare = run(2, "ip", Verb.ALIVE, LONG);
        fallback.onSent(run(1, "ip", Verb.ALIVE, LONG).withVariable(variable, "true"));
        assertThat(fallback.isAllUnderKernelLease()).isTrue();

        fallback.onSent(bare);
        fallback.onSent(run(2, "ip", Verb.DOWN, LONG));
        assertThat(fallback.isAllUnderKernelLease()).isFalse();

        fallback.onSucceeded(run(2, "ip", Verb.DOWN, LONG));
        assertThat(fallback.isAllUnderKernelLease()).isTrue();

        fallback.onSent(bare);
        fallback.onSent(bare.withVariable(variable, "true"));
        assertThat(fallback.isAllUnderKernelLease()).isTrue();
    }

    private void acquireAll() {
        driver.setWanted(true, LONG);
        driver.renew("ip", now + LONG.toNanos(), now);
        driver.onHello("", now);
        driver.onMessage(DriverMessage.of("1 ok 1"), now);
        for (int i = 0; i < COUNT; i++) {
            driver.run(run(i, "ip", Verb.ALIVE, LONG), _ -> {}, _ -> {}, now);
            driver.due(now, "");
            assertThat(driver.onMessage(DriverMessage.of((i + 2) + " ok"), now)).isTrue();
        }
    }

    /** Requests a release, and takes the step that the supervisor takes after each call. */
    private void release(int number) {
        driver.run(run(number, "ip", Verb.DOWN, LONG), _ -> {}, _ -> {}, now);
        driver.due(now, "");
        driver.demand();
    }

    private static long bytesPerAddress(IntConsumer work) {
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        IntStream.range(0, COUNT).forEach(work);
        return (threads.getCurrentThreadAllocatedBytes() - before) / COUNT;
    }

    private static Run run(int number, String system, Verb verb, Duration answerLimit) {
        return new Run(
                number,
                system,
                "n" + number,
                verb,
                new ResourceAgent.Driver("fake"),
                "{}",
                ImmutableSortedMap.of(),
                LONG,
                answerLimit,
                Supervision.NONE);
    }
}
