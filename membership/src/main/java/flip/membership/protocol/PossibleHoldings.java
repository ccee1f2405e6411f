package flip.membership.protocol;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;

/**
 * Data that a server may hold, as its persistent state lists them. A datum is acquired only after a durable state names
 * it. So a start sweep releases the listed data, and nothing else.
 *
 * @param foreign true until this server has settled while it was up. Its host may have configured data that flip did
 *     not acquire, such as an address that an administrator set
 * @param parts one part for each configuration under which data were, or may be, acquired
 */
public record PossibleHoldings(boolean foreign, ImmutableList<Part> parts) {
    /** Holdings of a new server. */
    public static final PossibleHoldings OF_NEW_SERVER = new PossibleHoldings(true, ImmutableList.of());

    public static final PossibleHoldings NOTHING = new PossibleHoldings(false, ImmutableList.of());

    /**
     * Most configurations at a time. A server acquires nothing more while too many older configurations still have data
     * to release, so it never needs as many.
     */
    public static final int MAX_PARTS = 8;

    /**
     * Data that were, or may be, acquired under one configuration.
     *
     * @param configurationText text of that configuration
     * @param data ids of the data, by the name of their system
     */
    public record Part(String configurationText, ImmutableSortedMap<String, ImmutableSortedSet<String>> data) {}

    public PossibleHoldings {
        if (parts.size() > MAX_PARTS) {
            throw new IllegalArgumentException("the data that a server holds are of at most "
                    + MAX_PARTS
                    + " configurations, not "
                    + parts.size());
        }
    }
}
