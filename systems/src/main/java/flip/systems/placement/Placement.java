package flip.systems.placement;

import static java.util.Comparator.comparingLong;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import com.google.common.primitives.Longs;
import flip.membership.protocol.Owners;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.wire.Wire;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.SystemSpec;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The encoding of one system's owners in a view: this class reads them from a view, and writes them for a new one. It
 * does not decide who they are, which is the task of {@link PlacementRules}.
 *
 * <p>A system can have thousands of groups, so a view does not list every owner. Instead, the document gives each group
 * an order of servers: the one to which an operator has moved it, its preferred server, its standbys, and then all
 * others. By default a group belongs to the first of these that is up, not leaving and not drained, and a replicated
 * group belongs to all such servers. The view stores only where the real owners differ from that default.
 *
 * <p>This makes the default part of the protocol, and it must not change between versions of flip. During a rolling
 * upgrade, two versions that read different owners from the same view could each acquire the same address (I3).
 */
public final class Placement {
    private final SystemSpec spec;
    private final Owners.Overrides overrides;

    /** Servers that get groups by default: those that are available, and that the view does not list as skipped. */
    private final ImmutableSet<ServerId> usual;

    private Placement(SystemSpec spec, Predicate<ServerId> isAvailable, Owners.Overrides overrides) {
        this.spec = spec;
        this.overrides = overrides;
        List<ServerId> skipped = servers(spec, overrides.skipped());
        usual = ImmutableSet.copyOf(
                Iterables.filter(spec.servers(), it -> isAvailable.test(it) && !skipped.contains(it)));
    }

    Placement(SystemSpec spec, View view) {
        this(
                spec,
                view.owners()
                        .formerlyAvailable()
                        .<Predicate<ServerId>>map(it -> it::contains)
                        .orElse(view::isAvailable),
                view.owners().systems().getOrDefault(spec.name(), Owners.Overrides.NONE));
    }

    /** Servers that should hold each group, by the name of the group; an empty list if it has no owner. */
    public static ImmutableSortedMap<String, ImmutableList<ServerId>> of(SystemSpec spec, View view) {
        Placement placement = new Placement(spec, view);
        return IntStream.range(0, spec.groups().size())
                .boxed()
                .collect(ImmutableSortedMap.toImmutableSortedMap(
                        String::compareTo, at -> spec.groups().get(at).name(), placement::owners));
    }

    /** Servers that should hold any group of the system. */
    public static ImmutableSet<ServerId> allOwners(SystemSpec spec, View view) {
        Placement placement = new Placement(spec, view);
        ImmutableSet.Builder<ServerId> all = ImmutableSet.builder();
        for (int at = 0; at < spec.groups().size(); at++) {
            all.addAll(placement.owners(at));
        }
        return all.build();
    }

    /** Owners of the group with that index. */
    ImmutableList<ServerId> owners(int index) {
        ImmutableSortedSet<Integer> listed = overrides.groups().get(index);
        if (listed != null) {
            ImmutableList<ServerId> owners = servers(spec, listed);
            return spec.kind() == SystemSpec.Kind.REPLICATE || owners.isEmpty() ? owners : owners.subList(0, 1);
        }
        DataGroup group = spec.groups().get(index);
        ImmutableSet<ServerId> allowed = group.orders().isEmpty()
                ? usual
                : ImmutableSet.copyOf(
                        Sets.filter(usual, it -> group.blockingOrder(it).isEmpty()));
        return spec.kind() == SystemSpec.Kind.REPLICATE || allowed.size() <= 1
                ? allowed.asList()
                : ImmutableList.of(first(spec, group, allowed::contains));
    }

    /**
     * Returns the servers with these indexes. An index beyond the document is ignored, because no message may stop the
     * process.
     */
    static ImmutableList<ServerId> servers(SystemSpec spec, Set<Integer> indexes) {
        return indexes.stream()
                .filter(it -> it < spec.servers().size())
                .map(spec.servers()::get)
                .collect(ImmutableList.toImmutableList());
    }

    /** Returns what the view needs so that the groups, in their order, have these owners. */
    static Owners.Overrides encode(SystemSpec spec, View view, List<ImmutableList<ServerId>> owners) {
        if (new Placement(spec, view::isAvailable, Owners.Overrides.NONE)
                .differences(owners)
                .findAny()
                .isEmpty()) {
            return Owners.Overrides.NONE;
        }
        Set<ServerId> holders = ImmutableSet.copyOf(Iterables.concat(owners));
        ImmutableSortedSet<Integer> skipped =
                indexes(spec, spec.servers().stream().filter(it -> view.isAvailable(it) && !holders.contains(it)));
        Placement placement =
                new Placement(spec, view::isAvailable, new Owners.Overrides(skipped, ImmutableSortedMap.of()));
        return new Owners.Overrides(
                skipped,
                placement
                        .differences(owners)
                        .boxed()
                        .collect(ImmutableSortedMap.toImmutableSortedMap(
                                Integer::compare, at -> at, at -> indexes(spec, owners.get(at).stream()))));
    }

    private IntStream differences(List<ImmutableList<ServerId>> wanted) {
        return IntStream.range(0, wanted.size()).filter(at -> !owners(at).equals(wanted.get(at)));
    }

    static ImmutableSortedSet<Integer> indexes(SystemSpec spec, Stream<ServerId> servers) {
        return ImmutableSortedSet.copyOf(servers.map(spec.servers()::indexOf).iterator());
    }

    /**
     * Returns the first of the {@link #candidates} that passes a test. One must pass. The method does not sort, because
     * there may be thousands of groups.
     */
    static ServerId first(SystemSpec spec, DataGroup group, Predicate<ServerId> test) {
        Optional<ServerId> movedTo = group.movedTo().filter(test);
        if (movedTo.isPresent()) {
            return movedTo.get();
        }
        for (ServerId server : group.preferenceList()) {
            if (test.test(server)) {
                return server;
            }
        }
        List<ServerId> others = spec.servers().stream().filter(test).toList();
        long[] ranks = others.stream().mapToLong(it -> rank(spec, group, it)).toArray();
        return others.get(Longs.indexOf(ranks, Longs.min(ranks)));
    }

    /** All servers of the system, in the order in which they get the group. */
    public static ImmutableList<ServerId> candidates(SystemSpec spec, DataGroup group) {
        Map<ServerId, Long> ranks = Maps.toMap(spec.servers(), server -> rank(spec, group, server));
        return Streams.concat(
                        group.movedTo().stream(),
                        group.preferenceList().stream(),
                        spec.servers().stream().sorted(comparingLong(it -> Objects.requireNonNull(ranks.get(it)))))
                .distinct()
                .collect(ImmutableList.toImmutableList());
    }

    /**
     * Ranks the servers that are not in the group's preference list. Rendezvous hashing (Thaler and Ravishankar, 1998)
     * spreads the groups of a sharded system over them. Servers of equal rank keep their order.
     */
    private static long rank(SystemSpec spec, DataGroup group, ServerId server) {
        return spec.kind() == SystemSpec.Kind.SHARD ? Wire.digest(spec.name() + "/" + group.name() + " " + server) : 0;
    }
}
