package flip.systems.catalog;

import com.google.common.collect.ImmutableSortedMap;

/**
 * Something that a server can hold, such as an address or a job.
 *
 * @param id id, and first argument of the scripts
 * @param configJson merged configuration of this datum on this server, as JSON; second argument of the scripts
 * @param settings that configuration as typed values
 * @param fixedConfigJson that configuration without the keys that can change while the datum is held
 */
public record Datum(String id, String configJson, AddressSettings settings, String fixedConfigJson)
        implements Comparable<Datum> {
    /** Makes a datum none of whose settings can change in place. */
    public Datum(String id, String configJson, ImmutableSortedMap<String, String> environment) {
        this(id, configJson, AddressSettings.ofEnvironment(environment), configJson);
    }

    /** Returns whether a held datum can take the other's settings without a release. */
    public boolean worksLike(Datum other) {
        return id.equals(other.id) && fixedConfigJson.equals(other.fixedConfigJson);
    }

    @Override
    public int compareTo(Datum other) {
        return id.compareTo(other.id);
    }

    /** Returns whether the config of this datum has {@code kernel_lease}, on the server that has read it. */
    public boolean hasKernelLease() {
        return settings.kernelLease();
    }

    /** Returns the variables that tell a script the settings. */
    public ImmutableSortedMap<String, String> environment() {
        return settings.environment();
    }
}
