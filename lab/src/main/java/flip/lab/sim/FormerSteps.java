package flip.lab.sim;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import flip.lab.check.DatumStep;
import flip.lab.check.Hold;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The steps that a datum had when the configuration replaced them while a server held it. That server may keep or
 * restore them if the new ones cannot work, but only until it has served the group with the new ones, or its agent
 * ends.
 */
final class FormerSteps {
    private record Entry(DatumName datum, List<Step> steps) {}

    private record Ended(Entry entry, Duration at) {}

    private final Cluster cluster;
    private final ListMultimap<ServerId, Entry> open =
            MultimapBuilder.treeKeys().arrayListValues().build();

    /** A server that was cut off may still wait for a move from the time before such an end. */
    private final ListMultimap<ServerId, Ended> ended =
            MultimapBuilder.treeKeys().arrayListValues().build();

    FormerSteps(Cluster cluster) {
        this.cluster = cluster;
    }

    static List<Step> steps(PlacedGroup placed) {
        return placed.spec().steps().stream().map(ResourceAgent::step).toList();
    }

    /** Takes the plans from before and after a change of the configuration. */
    void configured(ServerId server, Plan before, Plan plan) {
        for (Hold hold : cluster.holds().byServer(server)) {
            Optional<List<Step>> present = plan.find(hold.datum()).map(FormerSteps::steps);
            before.find(hold.datum())
                    .map(FormerSteps::steps)
                    .filter(it -> !present.equals(Optional.of(it)))
                    .ifPresent(it -> open.put(server, new Entry(hold.datum(), it)));
        }
    }

    /** Ends the former steps of the groups that the server now serves as its plan says. */
    void update(ServerId server, Plan plan) {
        for (Entry entry : List.copyOf(open.get(server))) {
            if (plan.find(entry.datum()).filter(it -> serves(server, it)).isPresent()) {
                end(server, entry);
            }
        }
    }

    void stopped(ServerId server) {
        List.copyOf(open.get(server)).forEach(it -> end(server, it));
    }

    /** Returns the former steps with which the server may have served the datum since that time. */
    Stream<List<Step>> since(Duration time, ServerId server, DatumName datum) {
        Stream<Entry> recent = ended.get(server).stream()
                .filter(it -> it.at().compareTo(time) >= 0)
                .map(Ended::entry);
        return Stream.concat(open.get(server).stream(), recent)
                .filter(it -> it.datum().equals(datum))
                .map(Entry::steps);
    }

    private void end(ServerId server, Entry entry) {
        open.remove(server, entry);
        ended.put(server, new Ended(entry, cluster.elapsed()));
    }

    private boolean serves(ServerId server, PlacedGroup placed) {
        return steps(placed).stream().allMatch(step -> {
            Stream<Boolean> serving = placed.configuredData().stream()
                    .map(ConfiguredDatum::name)
                    .map(it -> cluster.holds().of(server, new DatumStep(it, step)))
                    .map(it -> it.filter(Hold::isServing).isPresent());
            // A group has one job for all its data.
            return step == Step.JOB ? serving.anyMatch(it -> it) : serving.allMatch(it -> it);
        });
    }
}
