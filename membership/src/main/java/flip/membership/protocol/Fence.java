package flip.membership.protocol;

import java.util.Comparator;

/** Incarnation that was voted down, and may still hold data of a system. */
public record Fence(String system, ServerId server, Incarnation incarnation) implements Comparable<Fence> {
    private static final Comparator<Fence> ORDER = Comparator.comparing(Fence::system)
            .thenComparing(Fence::server)
            .thenComparingLong(it -> it.incarnation().identity())
            .thenComparingLong(it -> it.incarnation().number());

    @Override
    public int compareTo(Fence other) {
        return ORDER.compare(this, other);
    }
}
