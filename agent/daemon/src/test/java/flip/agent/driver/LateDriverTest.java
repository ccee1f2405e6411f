package flip.agent.driver;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedMap;
import flip.agent.driver.ResidentProgram.Directive;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A driver with kernel leases is at work, but late with a release after the end of its lease. */
class LateDriverTest {
    private static final Duration LONG = Duration.ofHours(1);
    private static final Duration LEASE = Duration.ofMinutes(10);
    private static final Duration ANSWER_LIMIT = Duration.ofMillis(100);
    private static final String NO_KERNEL_LEASE = "refused renew ip no kernel lease: nft has failed";

    private final Driver driver = new Driver("fake", LONG, new FallbackRelease(Runnable::run, Runnable::run));
    private long now = System.nanoTime();
    private long lastRequest;

    @BeforeEach
    void acquire() {
        driver.setWanted(true, LONG);
        driver.onHello("kernel_lease=nftables", now);
        hears(++lastRequest + " ok 1");
        renew();
        request(Verb.ALIVE, LONG);
        hears(lastRequest + " ok");
    }

    @Test
    void itIsSparedAfterARenewalThatWasOnlyTooLate() {
        renew("refused renew ip too late by 5 ms");

        assertThat(releasesLate()).isEmpty();
    }

    /** After a flush of the packet filter, the addresses answer until somebody removes them (I3). */
    @Test
    void itIsKilledIfTheKernelLeaseHasFailed() {
        renew(NO_KERNEL_LEASE);

        assertThat(releasesLate()).containsExactly(new Directive.Replace("does not answer within 100 ms", true));
    }

    @Test
    void itIsSparedOnceTheKernelLeaseWorksAgain() {
        renew(NO_KERNEL_LEASE);
        renew();

        assertThat(releasesLate()).isEmpty();
    }

    /** Such a driver takes renewals again, although nothing silences its addresses. */
    @Test
    void itIsKilledWhileItsHostHasNoKernelLeases() {
        renew(NO_KERNEL_LEASE, "kernel_lease=none");
        renew();

        assertThat(releasesLate()).containsExactly(new Directive.Replace("does not answer within 100 ms", true));
    }

    @Test
    void itIsSparedOnceItsHostHasKernelLeasesAgain() {
        renew(NO_KERNEL_LEASE, "kernel_lease=none");
        renew("kernel_lease=nftables");

        assertThat(releasesLate()).isEmpty();
    }

    private void renew(String... refusals) {
        now += Duration.ofSeconds(1).toNanos();
        driver.renew("ip", now + LEASE.toNanos(), now);
        assertThat(driver.due(now, "")).endsWith(new Directive.Send(++lastRequest + " clock"));
        List.of(refusals).forEach(this::hears);
        hears(lastRequest + " ok 1");
    }

    private List<Directive> releasesLate() {
        now += LEASE.toNanos();
        assertThat(driver.due(now, "")).endsWith(new Directive.Send(++lastRequest + " clock"));
        request(Verb.DOWN, ANSWER_LIMIT);
        now += ANSWER_LIMIT.toNanos();
        hears("released ip");
        return driver.due(now, "");
    }

    private void hears(String line) {
        driver.onMessage(DriverMessage.of(line), now);
    }

    private void request(Verb verb, Duration answerLimit) {
        Run run = new Run(
                ++lastRequest,
                "ip",
                "a",
                verb,
                new ResourceAgent.Driver("fake"),
                "{}",
                ImmutableSortedMap.of("FLIP_CONFIG_kernel_lease", "true"),
                LONG,
                answerLimit,
                Supervision.NONE);
        driver.run(run, _ -> {}, _ -> {}, now);
        driver.due(now, "");
    }
}
