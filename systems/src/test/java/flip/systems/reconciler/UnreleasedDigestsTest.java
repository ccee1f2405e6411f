package flip.systems.reconciler;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.UnreleasedData;
import flip.systems.catalog.DatumName;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnreleasedDigestsTest {
    @ParameterizedTest
    @CsvSource({"1, 32, false, false", "1, 33, true, false", "32, 2, true, false", "33, 1, true, true"})
    void tooManyDataAreCoveredByTheirSystemsOrByEverything(
            int systems, int dataOfEach, boolean coversTheSystem, boolean coversEverything) {
        List<DatumName> names = IntStream.range(0, systems * dataOfEach)
                .mapToObj(it -> new DatumName("s" + it % systems, "d" + it))
                .toList();

        UnreleasedData data = UnreleasedDigests.of(names);

        assertThat(data.digests()).hasSizeLessThanOrEqualTo(UnreleasedData.MAX_DIGESTS);
        assertThat(names).allMatch(it -> UnreleasedDigests.covers(data, it));
        assertThat(UnreleasedDigests.covers(data, new DatumName("s0", "other"))).isEqualTo(coversTheSystem);
        assertThat(UnreleasedDigests.covers(data, new DatumName("other", "d0"))).isEqualTo(coversEverything);
    }

    /** Servers of different versions must arrive at the same digest. */
    @Test
    void aDigestNeverChanges() {
        assertThat(UnreleasedDigests.of(List.of(new DatumName("worker", "billing")))
                        .digests())
                .containsExactly(141658189);
    }
}
