package flip.systems.placement;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.SystemSpec;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Placement of the groups of one system (docs/configuration.md). It depends only on the system and
 * the view. So every server computes the same result, and nobody has to send it.
 *
 * <p>Groups that are on one server each are placed in three rounds. Round 1 gives every group a
 * home: the preferred server, or the next in turn, up or not. Round 2 moves the groups of servers
 * that are not up to servers that are. It starts after the server that got the last group in round
 * 1. So the servers stay within one group of each other. Round 3 moves groups away from servers
 * that are excluded from them.
 *
 * <p>A round moves nothing else. So a failure moves only what the failed server had, and an
 * exclusion only the excluded group.
 */
public final class Placement {
    private final SystemSpec spec;
    private final View view;
    private final ImmutableMap<ServerId, Fitness> fitness;
    private final ImmutableList<ServerId> up;
    private final Map<String, ServerId> owners = new TreeMap<>();

    /** Index of the next server in turn. */
    private int next;

    private Placement(SystemSpec spec, View view) {
        this.spec = spec;
        this.view = view;
        fitness = Maps.toMap(spec.servers(), server -> fitness(spec, view, server));
        up = only(spec.servers(), server -> view.isUp(server) && !mustRelease(server));
    }

    private boolean mustRelease(ServerId server) {
        return spec.supervision().releasesWhenAllFail()
                && fitness(server).compareTo(Fitness.RISING) >= 0;
    }

    private Fitness fitness(ServerId server) {
        return Objects.requireNonNull(fitness.get(server));
    }

    /**
     * Servers that should hold each group, by the name of the group; an empty list where no server
     * is up.
     */
    public static ImmutableSortedMap<String, ImmutableList<ServerId>> of(
            SystemSpec spec, View view) {
        Placement placement = new Placement(spec, view);
        if (spec.kind() != SystemSpec.Kind.REPLICATE && !placement.up.isEmpty()) {
            spec.groups().forEach(placement::home);
            placement.moveTo(group -> placement.up);
            placement.moveTo(placement::eligible);
        }
        return spec.groups().stream()
                .collect(
                        ImmutableSortedMap.toImmutableSortedMap(
                                String::compareTo, DataGroup::name, placement::owners));
    }

    private void home(DataGroup group) {
        group.preferred()
                .filter(spec.servers()::contains)
                .ifPresentOrElse(
                        preferred -> owners.put(group.name(), preferred),
                        () -> giveToNext(group, spec.servers()));
    }

    private void moveTo(Function<DataGroup, ImmutableList<ServerId>> allowed) {
        for (DataGroup group : spec.groups()) {
            ImmutableList<ServerId> among = allowed.apply(group);
            if (!among.contains(owners.get(group.name()))) {
                giveToNext(group, among);
            }
        }
    }

    /** Gives the group to the next server in turn that is one of {@code among}. */
    private void giveToNext(DataGroup group, List<ServerId> among) {
        ServerId server;
        do {
            server = spec.servers().get(next);
            next = (next + 1) % spec.servers().size();
        } while (!among.contains(server));
        owners.put(group.name(), server);
    }

    /**
     * Servers that may hold the group: the fittest of those that are up (I13), unless they are
     * excluded. If that leaves none, exclusions do not count.
     */
    private ImmutableList<ServerId> eligible(DataGroup group) {
        if (view.exclusions().isEmpty()) {
            return up;
        }
        ImmutableList<ServerId> able =
                only(up, server -> isAble(spec, view, server, group, fitness(server)));
        if (able.isEmpty()) {
            return up;
        }
        List<Fitness> found = able.stream().map(this::fitness).distinct().sorted().toList();
        ImmutableList<ServerId> unexcluded =
                only(
                        able,
                        server ->
                                !view.isExcluded(server, spec.name(), group.name())
                                        && found.stream()
                                                .noneMatch(it -> it.isBetterThan(fitness(server))));
        return unexcluded.isEmpty()
                ? only(able, server -> fitness(server) == found.get(0))
                : unexcluded;
    }

    private static Fitness fitness(SystemSpec spec, View view, ServerId server) {
        return spec.supervision().isPlacedByFitness()
                ? view.fitness(server, spec.name())
                : Fitness.FIT;
    }

    /**
     * Returns whether a server gets the group if it is the fittest: it is not excluded for a
     * failure.
     */
    public static boolean isAble(SystemSpec spec, View view, ServerId server, DataGroup group) {
        return isAble(spec, view, server, group, fitness(spec, view, server));
    }

    private static boolean isAble(
            SystemSpec spec, View view, ServerId server, DataGroup group, Fitness fitness) {
        return fitness == Fitness.FIT
                ? !view.isExcluded(server, spec.name(), group.name())
                : !view.exclusions().contains(new Exclusion(server, spec.name(), group.name()));
    }

    private static ImmutableList<ServerId> only(List<ServerId> servers, Predicate<ServerId> test) {
        return servers.stream().filter(test).collect(ImmutableList.toImmutableList());
    }

    private ImmutableList<ServerId> owners(DataGroup group) {
        if (spec.kind() == SystemSpec.Kind.REPLICATE) {
            return eligible(group);
        }
        ServerId owner = owners.get(group.name());
        return owner == null ? ImmutableList.of() : ImmutableList.of(owner);
    }
}
