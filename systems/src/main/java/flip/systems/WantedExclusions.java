package flip.systems;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Streams;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerCondition;
import flip.membership.protocol.View;
import flip.systems.LocalFitness.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Groups that this server asks not to be given: those whose {@code alive} fails here, and those
 * with a datum that cannot be released. The conditions of this server go with them.
 */
final class WantedExclusions {
    /**
     * Most groups of one system that are excluded one by one. If more fail, the whole system is
     * excluded: a view has no room for the thousands of addresses that one missing interface takes
     * along.
     */
    private static final int MAX_PER_SYSTEM = 16;

    private final DesiredState desiredState;
    private final Holdings holdings;
    private final PendingGroups pendingGroups;
    private final Map<String, LocalFitness> fitness = new TreeMap<>();
    private final List<Exclusion> ofFitness = new ArrayList<>();
    private ImmutableList<Exclusion> latest = ImmutableList.of();

    WantedExclusions(DesiredState desiredState, Holdings holdings, PendingGroups pendingGroups) {
        this.desiredState = desiredState;
        this.holdings = holdings;
        this.pendingGroups = pendingGroups;
    }

    LocalFitness fitness(String system) {
        return fitness.computeIfAbsent(system, it -> new LocalFitness(desiredState.self(), it));
    }

    /**
     * Decides what the fitness of this server means under the present plan. Returns when that is
     * due again.
     */
    Moment weighFitness(Moment now, boolean up) {
        // A voter with a new disk remembers nothing, but it has begun a generation.
        boolean isNew = holdings.isForeignPossible() && desiredState.view().generation() <= 1;
        Standing absent = isNew ? Standing.NEW : Standing.RETURNING;
        desiredState.plan().systemNames().forEach(this::fitness);
        ofFitness.clear();
        Moment wake = Moment.FOREVER;
        for (LocalFitness each : fitness.values()) {
            ofFitness.addAll(each.update(now, desiredState.plan(), up ? Standing.UP : absent));
            wake = Moment.earlier(wake, each.wakeAt());
        }
        return wake;
    }

    ImmutableList<Exclusion> latest() {
        return latest;
    }

    /**
     * Computes the exclusions anew. Returns whether they have changed.
     *
     * @param swept false during the start sweep, when a {@code down} may just need another try
     */
    boolean update(Moment now, boolean swept, List<Exclusion> fenced) {
        Stream<Exclusion> stuck = swept ? ofStuckData() : Stream.of();
        ImmutableSet<Exclusion> groups =
                Stream.concat(pendingGroups.exclusions(now).stream(), stuck)
                        .collect(ImmutableSet.toImmutableSet());
        ImmutableMultiset<String> systems =
                groups.stream()
                        .map(Exclusion::system)
                        .collect(ImmutableMultiset.toImmutableMultiset());
        NavigableSet<String> whole = new TreeSet<>();
        systems.elementSet().stream()
                .filter(system -> systems.count(system) > MAX_PER_SYSTEM)
                .forEach(whole::add);
        ImmutableList<Exclusion> wanted =
                Streams.concat(
                                ofFitness.stream()
                                        .filter(it -> !whole.contains(it.system()) || isUnfit(it)),
                                fenced.stream(),
                                whole.stream().map(this::ofSystem),
                                groups.stream().filter(each -> !whole.contains(each.system())))
                        .distinct()
                        .limit(View.MAX_EXCLUSIONS)
                        .collect(ImmutableList.toImmutableList());
        boolean changed = !wanted.equals(latest);
        latest = wanted;
        return changed;
    }

    private Exclusion ofSystem(String system) {
        return new Exclusion(desiredState.self(), system, Exclusion.ALL);
    }

    private Stream<Exclusion> ofStuckData() {
        return holdings.stuck()
                .flatMap(holding -> desiredState.plan().find(holding.name()).stream())
                .map(pendingGroups::exclusion);
    }

    /** Any other condition would hide that the whole system has failed here. */
    private static boolean isUnfit(Exclusion entry) {
        return ServerCondition.in(entry).filter(it -> it.fitness() == Fitness.UNFIT).isPresent();
    }
}
