package flip.systems.status;

import static flip.systems.status.OwnerReports.Answer.HELD;
import static flip.systems.status.OwnerReports.Answer.MISSING;
import static flip.systems.status.OwnerReports.Answer.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.OverdueGroups;
import flip.systems.ReportingOwner;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The server b owns the group old from epoch 1 on, and is given the group new in epoch 2. */
class OwnerReportsTest {
    private final ReportingOwner b = new ReportingOwner();

    @Test
    void anOwnerThatLacksNothingHoldsOnlyWhatItKnowsOf() {
        b.plan(2, true);

        b.says(1).complete();

        assertThat(b.answers()).containsExactly(HELD, UNKNOWN);
        b.says(2).complete();
        assertThat(b.answers()).containsExactly(HELD, HELD);
    }

    @Test
    void aNewGroupThatIsOnItsWayCastsNoDoubtOnTheOldOnes() {
        b.says(1).complete();
        b.plan(2, true);

        b.says(2).lacking();

        assertThat(b.answers()).containsExactly(HELD, UNKNOWN);
    }

    @Test
    void anOwnerThatBeginsToLackSomethingWithoutANewViewMayHaveLostAnyGroup() {
        b.plan(2, true);
        b.says(2).complete();

        b.says(2).lacking();

        assertThat(b.answers()).containsExactly(UNKNOWN, UNKNOWN);
    }

    @Test
    void aGroupThatIsNotNamedIsHeldOnlyOnceTheOwnerWouldHaveNamedIt() {
        b.plan(2, true);

        b.says(2).lacking(ReportingOwner.OLD);
        b.after(2900).lacking(ReportingOwner.OLD);

        assertThat(b.answers()).containsExactly(MISSING, UNKNOWN);
        b.after(200).lacking(ReportingOwner.OLD);
        assertThat(b.answers()).containsExactly(MISSING, HELD);
    }

    @Test
    void aFullListConfirmsNothing() {
        int[] others = IntStream.range(2, 2 + OverdueGroups.MAX_GROUPS).toArray();

        b.says(1).lacking(others);
        b.after(10_000).lacking(others);

        assertThat(b.answers()).first().isEqualTo(UNKNOWN);
    }

    @Test
    void aLaterViewNeitherConfirmsAGroupNorRevokesOne() {
        b.says(1).complete();
        b.plan(2, true);
        b.says(2).lacking();

        b.says(3).complete();

        assertThat(b.answers()).containsExactly(HELD, UNKNOWN);
    }

    @Test
    void aViewThatThisServerHasSkippedConfirmsNothing() {
        b.plan(2, true);
        b.plan(4, true);

        b.says(3).complete();

        assertThat(b.answers()).containsExactly(UNKNOWN, UNKNOWN);
    }

    @Test
    void withoutALeaseOnlyAGroupWithThePolicyFreezeIsHeld() {
        b.plan(2, true);
        b.says(2).complete();

        b.withoutLease().complete();

        assertThat(b.answers()).containsExactly(HELD, UNKNOWN);
    }

    @Test
    void aSilentOwnerConfirmsNothing() {
        b.says(1).complete();

        b.suspected().complete();

        assertThat(b.answers()).first().isEqualTo(UNKNOWN);
    }
}
