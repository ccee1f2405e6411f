package flip.membership.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReleaseProgressTest {
    @Test
    void onlyOtherGroupsOfTheSamePlanAreReleased() {
        ReleaseProgress progress = ReleaseProgress.of(7, BitSet.valueOf(new long[] {0b10110}));

        assertThat(IntStream.range(0, 6).filter(it -> progress.hasReleased(7, it)))
                .containsExactly(0, 3, 5);
        assertThat(progress.hasReleased(8, 0)).isFalse();
    }

    @Test
    void tooManyRangesAreMergedOnTheSafeSide() {
        BitSet pending = new BitSet();
        IntStream.range(0, 500).forEach(it -> pending.set(2 * it));
        pending.set(2000);

        ReleaseProgress progress = ReleaseProgress.of(7, pending);

        assertThat(progress.pending().asRanges()).hasSize(ReleaseProgress.MAX_RANGES);
        assertThat(pending.stream()).noneMatch(it -> progress.hasReleased(7, it));
        assertThat(progress.hasReleased(7, 1500)).isTrue();
    }
}
