package flip.systems.failover;

import static flip.systems.Given.at;
import static flip.systems.ReportingOwner.NEW_GROUP;
import static flip.systems.ReportingOwner.OLD_GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.ReportingOwner;
import flip.systems.catalog.DataGroupName;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The server b has confirmed both of its groups after one second. */
class ServiceEvidenceTest {
    private final ReportingOwner b = new ReportingOwner();
    private final ServiceEvidence evidence = new ServiceEvidence(b.reports());

    @BeforeEach
    void bHoldsBoth() {
        b.plan(2, true);
        update(NEW_GROUP);
        b.says(2).after(1000).complete();
        update();
    }

    @Test
    void aGroupThatMovesKeepsTheLastWordOfItsFormerOwner() {
        b.after(1000).complete();

        b.plan(3, false);
        update(NEW_GROUP);
        b.says(3).after(1000).complete();
        update();

        assertThat(evidence.lastHeld(List.of(NEW_GROUP))).contains(at(2000));
        assertThat(evidence.lastHeld(List.of(OLD_GROUP))).contains(at(3000));
    }

    @Test
    void aWordAboutTheNextViewSaysNothingOfAGroupThatThisViewTakesAway() {
        b.says(3).after(1000).complete();

        b.plan(3, false);
        update(NEW_GROUP);

        assertThat(evidence.lastHeld(List.of(NEW_GROUP))).contains(at(1000));
    }

    @Test
    void aMissingGroupKeepsItsMomentWhileThatOfTheOthersAdvances() {
        for (int second = 0; second < 100; second++) {
            b.after(1000).lacking(ReportingOwner.OLD);
            update();
        }

        assertThat(evidence.lastHeld(List.of(NEW_GROUP))).contains(at(98_000));
        assertThat(evidence.lastHeld(List.of(NEW_GROUP, OLD_GROUP))).contains(at(1000));
    }

    @Test
    void aWordWithoutALeaseLeavesTheMomentOfAGroupThatNeedsOne() {
        b.after(1000).withoutLease().complete();

        update();

        assertThat(evidence.lastHeld(List.of(NEW_GROUP))).contains(at(1000));
    }

    @Test
    void nothingFromBeforeAJumpOfTheClockCounts() {
        evidence.invalidate(at(1500));

        assertThat(evidence.lastHeld(List.of(OLD_GROUP))).isEmpty();
    }

    private void update(DataGroupName... moved) {
        evidence.update(b.reports(), Stream.of(moved));
    }
}
