package flip.systems.reconciler;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.PossibleHoldings;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecReader;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.SystemSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Lists the data that an earlier incarnation may have left on this server. The persistent state names them, with the
 * configuration under which they were acquired.
 */
public final class StartSweep {
    private StartSweep() {}

    /**
     * Lists everything that this server must release before it takes part. A datum is listed more than once when it may
     * have been acquired in more than one way.
     *
     * @param persistentState state from the disk; empty for a new server, or one whose disk was lost
     * @throws IllegalArgumentException when this version of flip cannot read a configuration in the state; then the
     *     data are unknown
     */
    public static ImmutableList<ConfiguredDatum> of(
            ClusterSpecReader reader, Optional<PersistentState> persistentState) {
        ImmutableList.Builder<ConfiguredDatum> all = ImmutableList.builder();
        try {
            for (PossibleHoldings.Part part : persistentState
                    .map(remembered -> remembered.possibleHoldings().parts())
                    .orElse(ImmutableList.of())) {
                ClusterSpec clusterSpec = reader.read(part.configurationText());
                part.data().forEach((system, data) -> all.addAll(named(clusterSpec, system, data)));
            }
        } catch (IllegalArgumentException refused) {
            throw new IllegalArgumentException(
                    "a configuration that this server remembers is not valid for this version of"
                            + " flip, so it cannot tell which addresses or jobs may have been left behind: "
                            + refused.getMessage(),
                    refused);
        }
        return all.build();
    }

    private static List<ConfiguredDatum> named(ClusterSpec clusterSpec, String system, Set<String> data) {
        List<ConfiguredDatum> found = Optional.ofNullable(clusterSpec.systems().get(system)).stream()
                .flatMap(spec -> data(clusterSpec, spec))
                .filter(configuredDatum -> data.contains(configuredDatum.datum().id()))
                .toList();
        if (found.size() != data.size()) {
            throw new IllegalArgumentException("system " + system + " does not have all of " + data);
        }
        return found;
    }

    /** Lists all data that a server may hold by that configuration, if nothing else is known. */
    public static ImmutableList<ConfiguredDatum> everything(ServerId self, ClusterSpec clusterSpec) {
        return clusterSpec.systems().values().stream()
                .filter(spec -> spec.servers().contains(self))
                .flatMap(spec -> data(clusterSpec, spec))
                .collect(ImmutableList.toImmutableList());
    }

    private static Stream<ConfiguredDatum> data(ClusterSpec clusterSpec, SystemSpec spec) {
        return spec.data()
                .map(datum -> new ConfiguredDatum(clusterSpec.configuration().text(), spec, datum));
    }
}
