package flip.systems.placement;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.primitives.ImmutableLongArray;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.Datum;
import flip.systems.catalog.DatumName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Former owners of each datum, within one cluster. Whole plans are not kept: with thousands of data they would fill the
 * heap of an agent.
 */
public final class PlanHistory {
    /**
     * Most changes of owner that are remembered for one datum. If a server lags by more, a new owner waits until that
     * server has settled, which costs time but is safe.
     */
    static final int MAX_CHANGES = 32;

    /** Owners of each configured datum, by the epoch in which they got it. */
    private final Map<DatumName, TreeMap<Long, ImmutableList<ServerId>>> owners = new LinkedHashMap<>();

    /** Data of each group that has one job for all of them. */
    private Map<DataGroupName, List<Datum>> jobGroups = ImmutableMap.of();

    /** The unit of systemd of each system that has one. */
    private final Map<String, String> units = new TreeMap<>();

    private long clusterId;

    /** Oldest epoch since which all plans are known. */
    private long first;

    private long latest;
    private long revision;
    private long revisedIn;
    private ImmutableLongArray ownedSince = ImmutableLongArray.of();

    /** Adds a plan. What was known of another cluster is dropped. */
    public void add(Plan plan) {
        if (plan.view().clusterId() != clusterId) {
            clusterId = plan.view().clusterId();
            owners.clear();
            first = plan.epoch();
        } else if (plan.epoch() > latest + 1) {
            first = plan.epoch();
        }
        latest = plan.epoch();
        if (first == latest || plan.view().configVersion().version() != revision) {
            revision = plan.view().configVersion().version();
            revisedIn = latest;
        }
        Map<DataGroupName, List<Datum>> formerJobGroups = jobGroups;
        jobGroups = jobGroups(plan);
        if (!jobGroups.entrySet().containsAll(formerJobGroups.entrySet())) {
            // A job may still run for a datum that has left its group. The earlier plans do not show that, so relying
            // on them could start a second job (I18).
            first = latest;
        }
        Map<String, String> formerUnits = new TreeMap<>(units);
        units.clear();
        plan.systems().forEach((name, spec) -> spec.unit().ifPresent(unit -> units.put(name, unit)));
        if (!formerUnits.entrySet().containsAll(units.entrySet())) {
            // A new unit may already run on a server that has never been an owner, and that stops it only now (I3).
            first = latest;
        }
        List<DatumName> removed = owners.keySet().stream()
                .filter(name -> plan.find(name).isEmpty())
                .toList();
        for (DatumName name : removed) {
            owners.remove(name);
            if (!plan.groupsWith(name.datum()).isEmpty()) {
                // The datum now belongs to another system, whose new owner must wait for its release under the old
                // name. The history of the new name does not show who held it.
                first = latest;
            }
        }
        ImmutableLongArray.Builder epochs =
                ImmutableLongArray.builder(plan.groups().size());
        for (PlacedGroup placed : plan.groups().values()) {
            long since = 0;
            for (ConfiguredDatum datum : placed.configuredData()) {
                since = Math.max(since, add(datum.name(), placed.owners()));
            }
            epochs.add(since);
        }
        ownedSince = epochs.build();
    }

    private static Map<DataGroupName, List<Datum>> jobGroups(Plan plan) {
        Map<DataGroupName, List<Datum>> groups = new TreeMap<>();
        for (PlacedGroup placed : plan.groups().values()) {
            if (placed.spec().isGroupJob(placed.spec().steps().size() - 1)) {
                groups.put(placed.name(), placed.group().data());
            }
        }
        return groups;
    }

    /** Returns the epoch since which the datum has these owners. */
    private long add(DatumName name, ImmutableList<ServerId> present) {
        TreeMap<Long, ImmutableList<ServerId>> changes = owners.computeIfAbsent(name, unknown -> new TreeMap<>());
        ImmutableList<ServerId> former =
                changes.isEmpty() ? ImmutableList.of() : changes.lastEntry().getValue();
        if (!present.equals(former)) {
            changes.put(latest, present);
        }
        if (changes.size() > MAX_CHANGES) {
            changes.pollFirstEntry();
        }
        return changes.isEmpty() ? first : changes.lastKey();
    }

    /**
     * Returns whether the server was given no datum of the group from that epoch on. The answer is no unless all plans
     * since are known, and the data have had an owner by that epoch. Before data first get an owner, no server checks
     * whether they are already on its host.
     */
    public boolean neverAssigned(ServerId server, PlacedGroup group, long from) {
        if (from < first) {
            return false;
        }
        // No streams, because this runs for each waiting group and each server at each full reconciliation.
        for (ConfiguredDatum datum : group.configuredData()) {
            TreeMap<Long, ImmutableList<ServerId>> changes = owners.get(datum.name());
            if (changes == null || changes.floorKey(from) == null) {
                return false;
            }
            for (List<ServerId> had :
                    changes.tailMap(changes.floorKey(from), true).values()) {
                if (had.contains(server)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns the oldest epoch since which all plans are known. */
    public long first() {
        return first;
    }

    /** For each group of the latest plan, the epoch in which it got its owners, or that of the oldest known plan. */
    public ImmutableLongArray ownedSince() {
        return ownedSince;
    }

    /** Returns the epoch since which the configuration of the latest plan is known to be in force. */
    public long revisedIn() {
        return revisedIn;
    }

    /** Returns an epoch since which the datum is known to be in every plan. It may have been added earlier. */
    public long configuredSince(DatumName name) {
        TreeMap<Long, ImmutableList<ServerId>> changes = owners.get(name);
        return changes == null || changes.isEmpty() ? latest : Math.max(first, changes.firstKey());
    }

    /** Owners of the datum before the present ones; empty when they are not known. */
    public ImmutableList<ServerId> previousOwners(DatumName name) {
        TreeMap<Long, ImmutableList<ServerId>> changes = owners.getOrDefault(name, new TreeMap<>());
        return changes.size() < 2
                ? ImmutableList.of()
                : changes.lowerEntry(changes.lastKey()).getValue();
    }
}
