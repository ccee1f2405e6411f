package flip.agent.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.catalog.DatumName;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MisplacedAddressesTest {
    private static final DatumName OURS = new DatumName("ip", "10.0.0.50");
    private static final DatumName THEIRS = new DatumName("ip", "10.0.0.51");

    private final MisplacedAddresses misplaced = new MisplacedAddresses(THEIRS::equals);

    @Test
    void anAddressThatFlipReleasedDuringTheScanIsNotMisplaced() {
        misplaced.runEnded(150);

        assertThat(misplaced.scanned(100, 160, Set.of(OURS, THEIRS))).isEmpty();
        assertThat(misplaced.scanned(200, 210, Set.of(OURS, THEIRS))).containsExactly(THEIRS);
        assertThat(misplaced.returning()).isEmpty();
    }

    @Test
    void runsThatOvertakeEveryScanHideNoAddress() {
        misplaced.runEnded(150);
        misplaced.scanned(100, 160, Set.of(THEIRS));
        assertThat(misplaced.needsAnotherScan()).isTrue();
        misplaced.runEnded(250);

        assertThat(misplaced.scanned(200, 260, Set.of(THEIRS))).containsExactly(THEIRS);
        assertThat(misplaced.needsAnotherScan()).isFalse();
    }

    @Test
    void aScanThatBeganBeforeTheSuspicionDoesNotConfirmIt() {
        misplaced.runEnded(150);
        misplaced.scanned(100, 160, Set.of(THEIRS));

        assertThat(misplaced.scanned(140, 170, Set.of(THEIRS))).isEmpty();
    }

    @Test
    void aScanThatTheRemovalOvertookShowsNoReturn() {
        misplaced.scanned(100, 110, Set.of(THEIRS));
        misplaced.runEnded(250);

        assertThat(misplaced.scanned(200, 260, Set.of(THEIRS))).isEmpty();
        assertThat(misplaced.returning()).isEmpty();
    }

    @Test
    void anAddressThatIsBackAfterItsRemovalIsReturning() {
        misplaced.scanned(100, 110, Set.of(THEIRS));
        misplaced.runEnded(150);

        misplaced.scanned(200, 210, Set.of(THEIRS));

        assertThat(misplaced.returning()).containsExactly(THEIRS);
    }
}
