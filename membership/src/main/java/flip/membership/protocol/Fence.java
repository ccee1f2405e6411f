package flip.membership.protocol;

import java.util.Comparator;

/**
 * Identifies the fencing of one incarnation for one system. The incarnation was voted down, but may still hold data of
 * that system.
 */
public record Fence(String system, ServerId server, Incarnation incarnation) implements Comparable<Fence> {
    private static final Comparator<Fence> ORDER = Comparator.comparing(Fence::system)
            .thenComparing(Fence::server)
            .thenComparingLong(it -> it.incarnation().identity())
            .thenComparingLong(it -> it.incarnation().number());

    /**
     * Makes the report that the guard times of all systems are over for this incarnation. It has the form of a fence of
     * no system, which version 1.1 passes on in its views without acting on it.
     */
    public static Fence ofGuards(ServerId server, Incarnation incarnation) {
        return new Fence("", server, incarnation);
    }

    /**
     * Makes the report that this fence has succeeded, because the fence itself is also reported after a timeout. It has
     * the form of a fence of incarnation 0, which is never voted down, so version 2.0 passes it on without acting on
     * it.
     */
    public Fence success() {
        return new Fence(system, server, new Incarnation(incarnation.identity() + incarnation.number(), 0));
    }

    public boolean isOfSuccess() {
        return incarnation.number() == 0;
    }

    public boolean isOfGuards() {
        return system.isEmpty();
    }

    @Override
    public int compareTo(Fence other) {
        return ORDER.compare(this, other);
    }
}
