package flip.lab.check;

import com.google.common.collect.ImmutableSortedMap;
import flip.membership.protocol.ServerId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** I9: the documented example ends in exactly the documented assignments. */
public final class DocumentedTables {
    private final GroundTruth truth;

    DocumentedTables(GroundTruth truth) {
        this.truth = truth;
    }

    /**
     * Throws unless exactly these servers hold exactly these data.
     *
     * @param system system of the table
     * @param table server that must hold each datum
     */
    public void require(String system, ImmutableSortedMap<String, ServerId> table) {
        Map<String, Set<ServerId>> expected = new TreeMap<>();
        table.forEach((datum, server) -> add(expected, datum, server));
        Map<String, Set<ServerId>> found = new TreeMap<>();
        truth.holds().all().stream()
                .filter(hold -> hold.datum().system().equals(system))
                .forEach(hold -> add(found, hold.datum().datum(), hold.server()));
        if (!found.equals(expected)) {
            throw new Violation("I9", "expected " + expected + ", found " + found);
        }
    }

    private static void add(Map<String, Set<ServerId>> to, String datum, ServerId server) {
        to.computeIfAbsent(datum, unknown -> new TreeSet<>()).add(server);
    }
}
