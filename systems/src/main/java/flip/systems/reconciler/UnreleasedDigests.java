package flip.systems.reconciler;

import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.UnreleasedData;
import flip.membership.wire.Wire;
import flip.systems.catalog.DatumName;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Translates between the names of data and the digests of {@link UnreleasedData}. A digest may stand for more than it
 * should, which only makes a new owner wait, but never for less.
 */
final class UnreleasedDigests {
    private UnreleasedDigests() {}

    static UnreleasedData of(Collection<DatumName> names) {
        if (names.size() <= UnreleasedData.MAX_DIGESTS) {
            return of(names.stream().map(UnreleasedDigests::text));
        }
        List<String> systems = names.stream().map(DatumName::system).distinct().toList();
        return of(systems.size() <= UnreleasedData.MAX_DIGESTS ? systems.stream() : Stream.of(""));
    }

    static boolean covers(UnreleasedData data, DatumName name) {
        return !data.isEmpty()
                && Stream.of(text(name), name.system(), "")
                        .anyMatch(it -> data.digests().contains(digest(it)));
    }

    private static UnreleasedData of(Stream<String> texts) {
        return new UnreleasedData(texts.map(UnreleasedDigests::digest)
                .collect(ImmutableSortedSet.toImmutableSortedSet(Comparator.naturalOrder())));
    }

    /** No name is empty or contains a line break, so no two data or systems have the same text. */
    private static String text(DatumName name) {
        return name.system() + "\n" + name.datum();
    }

    private static int digest(String text) {
        return (int) (Wire.digest(text) & UnreleasedData.MAX_DIGEST);
    }
}
