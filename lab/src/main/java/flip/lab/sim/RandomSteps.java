package flip.lab.sim;

import com.google.common.collect.ImmutableList;
import flip.lab.check.Hold;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Datum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Draws the steps of systems, the data of their groups, and failures of held steps. */
final class RandomSteps {
    private static final int MAX_GROUP_SIZE = 3;
    private static final ResourceAgent JOB = new ResourceAgent.Driver(ResourceAgent.JOBS);

    private RandomSteps() {}

    /** Gives each system two or three steps, and some groups another datum. */
    static SimConfig addTo(SimConfig it, RandomGenerator random) {
        ImmutableList.Builder<SystemSpec> systems = ImmutableList.builder();
        for (SystemSpec spec : it.systems()) {
            ImmutableList.Builder<DataGroup> groups = ImmutableList.builder();
            for (DataGroup group : spec.groups()) {
                boolean grows = group.data().size() < MAX_GROUP_SIZE && random.nextBoolean();
                groups.add(grows ? with(group, SimConfigCodec.datum(group.name() + "b")) : group);
            }
            systems.add(SimConfigs.withSteps(spec.with(groups.build()), steps(random)));
        }
        return new SimConfig(
                it.version(), it.quorum(), it.timing(), it.servers(), systems.build(), it.witness(), it.maxTtl());
    }

    /** Next version of the configuration, with other steps of a system, or other data of a group. */
    static SimConfig change(SimConfig it, RandomGenerator random) {
        List<SystemSpec> systems = new ArrayList<>(it.systems());
        int at = random.nextInt(systems.size());
        SystemSpec spec = systems.get(at);
        systems.set(
                at,
                random.nextInt(3) == 0
                        ? SimConfigs.withSteps(spec, steps(random))
                        : regroup(spec, it.version() + 1, random));
        return it.with(ImmutableList.copyOf(systems));
    }

    /** Report that a held step has failed, or is lost. */
    static Event failure(Hold hold, RandomGenerator random) {
        DatumName name = hold.datum();
        return random.nextBoolean()
                ? new Event.Failed(name.system(), name.datum(), hold.step(), "broken")
                : new Event.Lost(name.system(), name.datum(), hold.step(), "gone");
    }

    private static ImmutableList<ResourceAgent> steps(RandomGenerator random) {
        List<ResourceAgent> steps =
                new ArrayList<>(List.of(SimConfigCodec.anyDriver(random), SimConfigCodec.scripts(), JOB));
        if (random.nextBoolean()) {
            steps.remove(random.nextInt(steps.size()));
        }
        return ImmutableList.copyOf(steps);
    }

    /** Adds a datum to a group, removes one, or moves one to another group. */
    private static SystemSpec regroup(SystemSpec spec, long version, RandomGenerator random) {
        List<DataGroup> groups = new ArrayList<>(spec.groups());
        DataGroup group = groups.remove(random.nextInt(groups.size()));
        List<Datum> data = new ArrayList<>(group.data());
        if (data.size() == 1 || (data.size() < MAX_GROUP_SIZE && random.nextBoolean())) {
            // It becomes the first or the last datum. The job starts with the first.
            data.add(SimConfigCodec.datum((random.nextBoolean() ? "a" : "z") + version));
        } else {
            Datum removed = data.remove(random.nextInt(data.size()));
            if (!groups.isEmpty() && random.nextBoolean()) {
                groups.add(with(groups.remove(random.nextInt(groups.size())), removed));
            }
        }
        groups.add(new DataGroup(group.name(), ImmutableList.copyOf(data), group.preferred()));
        return spec.with(ImmutableList.copyOf(groups));
    }

    private static DataGroup with(DataGroup group, Datum datum) {
        return new DataGroup(
                group.name(),
                ImmutableList.<Datum>builder().addAll(group.data()).add(datum).build(),
                group.preferred());
    }
}
