package flip.systems.catalog;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import java.time.Duration;
import java.util.Objects;

/**
 * All systems of one configuration, or of one agreed {@link Document}.
 *
 * @param configuration text that they were read from, and what the membership needs of it
 * @param systems systems by name
 * @param weights share of each server whose share is not 1
 * @param maxTtl longest ttl of a candidate in elections
 * @param revision the operator's overrides, and the last change
 */
public record ClusterSpec(
        ClusterConfig configuration,
        ImmutableSortedMap<String, SystemSpec> systems,
        ImmutableSortedMap<ServerId, Integer> weights,
        Duration maxTtl,
        Revision revision) {
    /** The {@code max_ttl} of a file without that key. */
    public static final Duration DEFAULT_MAX_TTL = Duration.ofSeconds(15);

    /**
     * Most addresses and jobs of all systems together. It limits only growth, so this record accepts more: a cluster
     * that an earlier version has let grow further must keep running.
     */
    public static final int MAX_DATA = 5000;

    /** Makes the cluster spec of a file in which all servers have the same share. */
    public ClusterSpec(ClusterConfig configuration, ImmutableSortedMap<String, SystemSpec> systems) {
        this(configuration, systems, ImmutableSortedMap.of(), DEFAULT_MAX_TTL, Revision.FIRST);
    }

    public int weight(ServerId server) {
        return weights.getOrDefault(server, 1);
    }

    /** Returns the longest ttl that a valid permit of an election can have, under this document or an earlier one. */
    public Duration longestPermit() {
        return Comparators.max(maxTtl, revision.formerPermits().maxTtl());
    }

    /** Names of the drivers that the systems of a server need. */
    public ImmutableSortedSet<String> driversOf(ServerId server) {
        return systems.values().stream()
                .filter(spec -> spec.servers().contains(server))
                .flatMap(spec -> spec.driverNames().stream())
                .collect(ImmutableSortedSet.toImmutableSortedSet(String::compareTo));
    }

    /** All data of all systems. */
    public ImmutableSortedMap<DatumName, Datum> data() {
        ImmutableSortedMap.Builder<DatumName, Datum> all = ImmutableSortedMap.naturalOrder();
        for (SystemSpec spec : systems.values()) {
            spec.groups()
                    .forEach(group -> group.data().forEach(it -> all.put(new DatumName(spec.name(), it.id()), it)));
        }
        return all.buildOrThrow();
    }

    /** Data that their owner must release and acquire again, to get the settings of the next configuration. */
    public ImmutableSortedSet<DatumName> restartedBy(ClusterSpec next) {
        ImmutableSortedMap<DatumName, Datum> nextData = next.data();
        ImmutableSortedSet.Builder<DatumName> restarted = ImmutableSortedSet.naturalOrder();
        data().forEach((name, datum) -> {
            if (nextData.containsKey(name)) {
                ConfiguredDatum held = configured(name, datum);
                ConfiguredDatum wanted = next.configured(name, Objects.requireNonNull(nextData.get(name)));
                if (!held.worksLike(wanted) || !held.runsLike(wanted)) {
                    restarted.add(name);
                }
            }
        });
        return restarted.build();
    }

    private ConfiguredDatum configured(DatumName name, Datum datum) {
        return new ConfiguredDatum(configuration.text(), Objects.requireNonNull(systems.get(name.system())), datum);
    }

    /** Returns the longest time for which a former owner may finish its connections; zero if no system lingers. */
    public Duration longestLinger() {
        return systems.values().stream()
                .filter(SystemSpec::lingers)
                .map(it -> it.supervision().linger())
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
    }

    /** Returns by how much the longest guard of a system exceeds that of the cluster. */
    public Duration extraGuard() {
        Timing timing = configuration.timing();
        return systems.values().stream()
                .map(it -> it.guardTime(timing).minus(timing.guard()))
                .reduce(Duration.ZERO, Comparators::max);
    }
}
