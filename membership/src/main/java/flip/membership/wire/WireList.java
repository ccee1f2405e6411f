package flip.membership.wire;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableList;
import java.util.Collection;
import java.util.Comparator;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * List of values as bytes: their number, and each of them.
 *
 * @param what name of the elements, for errors
 * @param maxSize most elements
 * @param minElementBytes fewest bytes of one element
 * @param writer writes one element
 * @param reader reads one element
 */
record WireList<T>(String what, int maxSize, int minElementBytes, BiConsumer<WireWriter, T> writer, Reader<T> reader) {
    interface Reader<T> {
        T read(WireReader in) throws WireException;
    }

    void write(WireWriter out, Collection<T> list) {
        out.count(list.size(), maxSize, what);
        list.forEach(element -> writer.accept(out, element));
    }

    ImmutableList<T> read(WireReader in) throws WireException {
        int count = in.count(maxSize, minElementBytes, what);
        ImmutableList.Builder<T> list = ImmutableList.builder();
        for (int at = 0; at < count; at++) {
            list.add(reader.read(in));
        }
        return list.build();
    }

    /** Reads a list that is sorted by a key, and has each key once. */
    <K extends Comparable<K>> ImmutableList<T> readSorted(WireReader in, Function<T, K> key) throws WireException {
        ImmutableList<T> list = read(in);
        if (!Comparators.isInStrictOrder(list, Comparator.comparing(key))) {
            throw in.refusal(what + " must be sorted, each there once");
        }
        return list;
    }
}
