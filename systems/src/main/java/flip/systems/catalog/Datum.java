package flip.systems.catalog;

import com.google.common.collect.ImmutableSortedMap;

/**
 * Something that a server can hold, such as an address or a job.
 *
 * @param id id, and first argument of the scripts
 * @param configJson merged configuration of this datum on this server, as JSON; second argument of the scripts
 * @param environment a variable FLIP_CONFIG_... for each scalar key of that configuration
 */
public record Datum(String id, String configJson, ImmutableSortedMap<String, String> environment)
        implements Comparable<Datum> {
    @Override
    public int compareTo(Datum other) {
        return id.compareTo(other.id);
    }

    /** Returns whether the config of this datum has {@code kernel_lease}, on the server that has read it. */
    public boolean hasKernelLease() {
        return "true".equals(environment.get("FLIP_CONFIG_kernel_lease"));
    }
}
