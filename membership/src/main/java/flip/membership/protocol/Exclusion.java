package flip.membership.protocol;

import static java.util.Comparator.comparing;

import java.util.Comparator;

/**
 * Data group that a server is not given for a while, because a script of it failed there.
 *
 * @param server server that asked for the exclusion
 * @param system name of the system
 * @param group name of the group within that system
 */
public record Exclusion(ServerId server, String system, String group) implements Comparable<Exclusion> {

    private static final Comparator<Exclusion> ORDER =
            comparing(Exclusion::server).thenComparing(Exclusion::system).thenComparing(Exclusion::group);

    @Override
    public int compareTo(Exclusion other) {
        return ORDER.compare(this, other);
    }
}
