package flip.systems.placement;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.Datum;
import flip.systems.catalog.SystemSpec;
import java.util.Optional;

/**
 * Data group, and the servers that should hold it.
 *
 * @param configurationText text of the configuration that has the group
 * @param spec system of the group
 * @param group data that move together
 * @param owners servers that should hold the group
 */
public record PlacedGroup(String configurationText, SystemSpec spec, DataGroup group, ImmutableList<ServerId> owners) {

    public DataGroupName name() {
        return new DataGroupName(spec.name(), group.name());
    }

    public ImmutableList<ConfiguredDatum> configuredData() {
        return group.data().size() == 1
                ? ImmutableList.of(configured(group.data().get(0)))
                : ImmutableList.copyOf(Lists.transform(group.data(), this::configured));
    }

    /** Finds a datum of this group by its id. */
    Optional<ConfiguredDatum> configured(String datum) {
        return group.find(datum).map(this::configured);
    }

    private ConfiguredDatum configured(Datum datum) {
        return new ConfiguredDatum(configurationText, spec, datum);
    }

    /** Name for people. The group of a singleton has the name of its system, which would not identify it. */
    public String label() {
        if (spec.kind() != SystemSpec.Kind.SINGLETON) {
            return group.name();
        }
        int more = group.data().size() - 1;
        return group.data().get(0).id() + (more == 0 ? "" : " with " + more + " more");
    }

    @Override
    public String toString() {
        return spec.name() + "/" + label();
    }
}
