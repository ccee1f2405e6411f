package flip.systems.reconciler;

import static flip.systems.Given.TIMING;
import static flip.systems.Given.at;
import static flip.systems.catalog.SystemSpec.NoQuorumPolicy.FREEZE;
import static flip.systems.catalog.SystemSpec.NoQuorumPolicy.STOP;
import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Moment;
import flip.membership.protocol.Timing;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Leases of drivers, with G = 1000, L = 1500 and g = 375 ms. */
class DriverLeaseTest {

    private static DriverLease leftOf(SystemSpec.NoQuorumPolicy policy, long left) {
        return DriverLease.of(policy, TIMING, at(10_000 + left), at(10_000));
    }

    @Test
    void underStopTheDriverHasTheLeaseOfTheQuorum() {
        assertThat(leftOf(STOP, 1500)).isEqualTo(new DriverLease(at(11_500), false, Moment.FOREVER));
        assertThat(leftOf(STOP, -1)).isEqualTo(new DriverLease(at(9_999), false, Moment.FOREVER));
        assertThat(DriverLease.of(STOP, TIMING, Moment.NEVER, at(0)).until()).isEqualTo(Moment.NEVER);
    }

    /** Clock drift takes 30 ms of the guard. */
    @Test
    void underFreezeTheDriverHasHalfOfTheGuardMore() {
        Moment until = new Moment(11_672_500_000L);

        assertThat(leftOf(FREEZE, 1500)).isEqualTo(new DriverLease(until, false, at(11_125)));
    }

    /** 500 ms of the lease are left when the next ping is sent. */
    @Test
    void underFreezeTheAgentExtendsTheLeaseWithoutAQuorum() {
        assertThat(leftOf(FREEZE, 376).own()).isFalse();
        assertThat(leftOf(FREEZE, 375)).isEqualTo(new DriverLease(at(11_500), true, at(10_000)));
        assertThat(leftOf(FREEZE, -5000)).isEqualTo(new DriverLease(at(11_500), true, at(4_625)));
        assertThat(DriverLease.of(FREEZE, TIMING, Moment.NEVER, at(10_000)).until())
                .isEqualTo(at(11_500));
    }

    /** The holder's clock is 1 % slower than those of the voters. The guard starts at the least that is allowed. */
    @Test
    void theDriversLeaseEndsBeforeAnotherServerTakesOver() {
        for (long guard : List.of(30L, 31L, 75L, 375L, 1500L, 60_000L)) {
            Timing timing = new Timing(
                    Duration.ofMillis(1000), Duration.ofMillis(1500), Duration.ofMillis(guard), Duration.ZERO, 3);
            long lasts = DriverLease.of(FREEZE, timing, at(1500), at(0)).until().nanos();

            assertThat(lasts * 1.01).as("guard " + guard).isLessThanOrEqualTo((double)
                    timing.longestBinding().toNanos());
            assertThat(lasts).isGreaterThanOrEqualTo(timing.pingTimeout().toNanos());
        }
    }
}
