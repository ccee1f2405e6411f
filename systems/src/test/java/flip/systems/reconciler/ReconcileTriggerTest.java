package flip.systems.reconciler;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedMap;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Moment;
import flip.membership.protocol.View;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The news in these tests is a longer lease, for which a group is waiting. */
class ReconcileTriggerTest {
    /** 5,000 waiting groups and 20 other servers, for which the longest pause applies. */
    private static final long LARGE = 100_000;

    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Moment START = new Moment(0);

    private final ReconcileTrigger trigger = new ReconcileTrigger(START);
    private Moment leaseUntil = START.plus(Duration.ofHours(1));

    @Test
    void aSmallClusterChecksAfterEachReport() {
        reconcile(START, 10);

        for (int report = 0; report < 3; report++) {
            extendLease();
            assertThat(reconcile(START, 10)).isTrue();
        }
    }

    @Test
    void aLargeClusterChecksTheFirstReportAtOnceAndTheFollowingOnesTogether() {
        reconcile(START, LARGE);
        extendLease();
        assertThat(reconcile(START, LARGE)).isTrue();

        for (int report = 0; report < 3; report++) {
            extendLease();
            assertThat(reconcile(START, LARGE)).isFalse();
        }

        assertThat(trigger.wakeAt()).isEqualTo(START.plus(PAUSE));
        assertThat(reconcile(START.plus(PAUSE), LARGE)).isTrue();
        assertThat(trigger.wakeAt()).isEqualTo(Moment.FOREVER);
    }

    @Test
    void theEndOfTheLeaseDoesNotWaitForThePause() {
        reconcile(START, LARGE);
        extendLease();
        reconcile(START, LARGE);

        leaseUntil = START;

        assertThat(reconcile(START, LARGE)).isTrue();
    }

    private void extendLease() {
        leaseUntil = leaseUntil.plus(Duration.ofSeconds(1));
    }

    /** Reconciles as after the end of a run, and returns whether all groups were checked. */
    private boolean reconcile(Moment now, long cost) {
        MembershipSnapshot snapshot =
                new MembershipSnapshot(View.NONE, 0, Incarnation.NONE, leaseUntil, false, ImmutableSortedMap::of);
        trigger.readNews(now, snapshot, cost);
        boolean isFull = trigger.isFullRunNeeded(now, snapshot);
        trigger.begin(isFull);
        trigger.done(now, snapshot, false, Moment.FOREVER, leaseUntil);
        return isFull;
    }
}
