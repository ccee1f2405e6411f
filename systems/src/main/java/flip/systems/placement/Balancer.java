package flip.systems.placement;

import static java.util.Comparator.comparingInt;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.SystemSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Assigns each group a home and its stand-ins, for a new document (docs/reference/configuration.md, "What moves when").
 * A later document keeps every home that it can. Only the author of a document runs this.
 */
final class Balancer {
    /** A home and two stand-ins. So the groups of two lost servers are spread by load. */
    private static final int PREFERENCE_LIST_SIZE = 3;

    /** One group, with the servers that were assigned to it so far. */
    private record Slot(SystemSpec spec, DataGroup group, List<ServerId> preferenceList) {
        List<ServerId> order() {
            return group.movedTo()
                    .map(to -> Streams.concat(Stream.of(to), preferenceList.stream())
                            .distinct()
                            .toList())
                    .orElse(preferenceList);
        }

        boolean isMovable() {
            return spec.kind() == SystemSpec.Kind.SHARD
                    && group.preferred().isEmpty()
                    && group.movedTo().isEmpty();
        }
    }

    /** One group's change of home. */
    private record Shift(Slot slot, ServerId from, ServerId to) {}

    /** The cluster spec of the new document, with its orders. */
    private final ClusterSpec next;

    /** By system and group. Replicated groups need no home. */
    private final Map<String, Map<String, Slot>> slots = new TreeMap<>();

    /** Groups of all systems on each server, while all are up. */
    private final LoadCounter loads;

    private Balancer(ClusterSpec next) {
        this.next = next;
        loads = new LoadCounter(next);
        for (SystemSpec spec : next.systems().values()) {
            if (spec.kind() != SystemSpec.Kind.REPLICATE && !spec.servers().isEmpty()) {
                Map<String, Slot> ofSystem = new LinkedHashMap<>();
                for (DataGroup group : spec.groups()) {
                    List<ServerId> preferenceList = new ArrayList<>(group.preferred());
                    preferenceList.retainAll(spec.servers());
                    ofSystem.put(group.name(), new Slot(spec, group, preferenceList));
                }
                slots.put(spec.name(), ofSystem);
            }
        }
    }

    /** Assigns the groups of each system to its servers round-robin, as for a new cluster. */
    static Balancer first(ClusterSpec file) {
        Balancer homes = new Balancer(file);
        for (Map<String, Slot> system : homes.slots.values()) {
            LoadCounter preferenceList = new LoadCounter(file);
            for (Slot slot : system.values()) {
                if (slot.spec.kind() == SystemSpec.Kind.SINGLETON) {
                    homes.orderByPriority(slot, List.of());
                } else if (slot.preferenceList.isEmpty()) {
                    slot.preferenceList.add(
                            preferenceList.leastLoaded(slot.spec.servers()).orElseThrow());
                    preferenceList.add(slot.preferenceList.get(0), 1);
                }
                homes.loads.add(slot.preferenceList.get(0), 1);
            }
        }
        homes.assignStandIns();
        return homes;
    }

    /**
     * Assigns the homes for the document after {@code before}.
     *
     * @param view tells where the groups are now
     * @param rebalanced systems whose homes are evened out
     */
    static Balancer after(ClusterSpec before, ClusterSpec next, View view, Predicate<String> rebalanced) {
        Balancer homes = new Balancer(next);
        PreviousPlacement former = new PreviousPlacement(before, view);
        homes.all().forEach(slot -> homes.keep(slot, former));
        for (Slot slot : homes.all()) {
            if (slot.preferenceList.isEmpty()) {
                slot.preferenceList.add(
                        homes.loads.leastLoaded(slot.spec.servers()).orElseThrow());
                homes.loads.add(slot.order().get(0), 1);
            }
        }
        homes.followShares(before);
        homes.followPriorities(before);
        homes.rebalance((system, source) -> rebalanced.test(system), (system, target) -> true);
        homes.keepDisplacedOwners(former, view);
        homes.assignStandIns();
        return homes;
    }

    /** Home and stand-ins of a group. */
    List<ServerId> of(SystemSpec spec, DataGroup group) {
        Map<String, Slot> system = slots.get(spec.name());
        return system == null ? List.of() : Objects.requireNonNull(system.get(group.name())).preferenceList;
    }

    private Iterable<Slot> all() {
        return Iterables.concat(Iterables.transform(slots.values(), Map::values));
    }

    /** Keeps the home. If that is gone, the stand-in that has the group becomes its home. */
    private void keep(Slot slot, PreviousPlacement former) {
        List<ServerId> before = former.preferenceList(slot.spec, slot.group);
        if (slot.spec.kind() == SystemSpec.Kind.SINGLETON) {
            orderByPriority(slot, before);
        } else if (slot.preferenceList.isEmpty()) {
            Streams.concat(before.stream().limit(1), former.owner(slot.spec, slot.group).stream())
                    .filter(slot.spec.servers()::contains)
                    .findFirst()
                    .ifPresent(slot.preferenceList::add);
        }
        if (!slot.preferenceList.isEmpty()) {
            loads.add(slot.order().get(0), 1);
        }
    }

    /** Singletons follow the priorities alone. So those of the same servers stay together. */
    private void orderByPriority(Slot slot, List<ServerId> before) {
        Streams.concat(before.stream(), slot.spec.servers().stream())
                .distinct()
                .filter(server -> slot.spec.servers().contains(server) && !slot.preferenceList.contains(server))
                .sorted(comparingInt(server -> priority(next, server)))
                .forEachOrdered(slot.preferenceList::add);
    }

    private static int priority(ClusterSpec clusterSpec, ServerId server) {
        return clusterSpec
                .configuration()
                .roster()
                .find(server)
                .map(Server::priority)
                .orElse(Server.LAST);
    }

    /** Gives their fair share to new servers, and to those with another weight. */
    private void followShares(ClusterSpec before) {
        BiPredicate<String, ServerId> grows = (system, server) -> {
            SystemSpec was = before.systems().get(system);
            return was != null && (!was.servers().contains(server) || next.weight(server) > before.weight(server));
        };
        BiPredicate<String, ServerId> shrinks = (system, server) -> next.weight(server) < before.weight(server);
        // The fair share is what a server would have if everything were evened out.
        List<Shift> trial = rebalance((system, source) -> true, (system, target) -> true);
        LoadCounter fair = new LoadCounter(next);
        next.configuration().roster().ids().forEach(server -> fair.add(server, loads.of(server)));
        ImmutableList.copyOf(trial).reverse().forEach(it -> shift(it.slot, it.from));
        rebalance((system, source) -> true, grows.and((system, target) -> loads.of(target) < fair.of(target)));
        rebalance(shrinks.and((system, source) -> loads.of(source) > fair.of(source)), (system, target) -> true);
    }

    /** Shifts groups from the fullest servers to the emptiest, for as long as that helps. */
    private List<Shift> rebalance(BiPredicate<String, ServerId> gives, BiPredicate<String, ServerId> takes) {
        Map<String, Map<ServerId, List<Slot>>> movable = new TreeMap<>();
        slots.keySet().forEach(system -> movable.put(system, movable(system)));
        List<Shift> shifts = new ArrayList<>();
        while (true) {
            List<Shift> possible = new ArrayList<>();
            movable.forEach((system, byHome) -> best(byHome, it -> gives.test(system, it), it -> takes.test(system, it))
                    .ifPresent(possible::add));
            if (possible.isEmpty()) {
                return shifts;
            }
            ServerId source = loads.mostLoaded(
                            possible.stream().map(Shift::from).toList())
                    .orElseThrow();
            possible.removeIf(it -> !it.from.equals(source));
            ServerId target =
                    loads.leastLoaded(possible.stream().map(Shift::to).toList()).orElseThrow();
            Shift shift = possible.stream()
                    .filter(it -> it.to.equals(target))
                    .findFirst()
                    .orElseThrow();
            shift(Objects.requireNonNull(movable.get(shift.slot.spec.name())), source, target);
            shifts.add(shift);
        }
    }

    /** The groups of a system that may get another home, by each of its servers in their order. */
    private Map<ServerId, List<Slot>> movable(String system) {
        Map<ServerId, List<Slot>> byHome = new LinkedHashMap<>();
        Objects.requireNonNull(next.systems().get(system))
                .servers()
                .forEach(server -> byHome.put(server, new ArrayList<>()));
        for (Slot slot : Objects.requireNonNull(slots.get(system)).values()) {
            if (slot.isMovable()) {
                at(byHome, slot.preferenceList.get(0)).add(slot);
            }
        }
        return byHome;
    }

    private static List<Slot> at(Map<ServerId, List<Slot>> byHome, ServerId home) {
        return Objects.requireNonNull(byHome.get(home));
    }

    private Optional<Shift> best(
            Map<ServerId, List<Slot>> byHome, Predicate<ServerId> gives, Predicate<ServerId> takes) {
        Optional<ServerId> source = loads.mostLoaded(byHome.keySet().stream()
                .filter(it -> !at(byHome, it).isEmpty() && gives.test(it))
                .toList());
        Optional<ServerId> target =
                loads.leastLoaded(byHome.keySet().stream().filter(takes).toList());
        return source.isPresent() && target.isPresent() && loads.gain(source.get(), target.get()) > 0
                ? Optional.of(new Shift(Lists.reverse(at(byHome, source.get())).get(0), source.get(), target.get()))
                : Optional.empty();
    }

    private void shift(Map<ServerId, List<Slot>> byHome, ServerId from, ServerId to) {
        Slot slot = at(byHome, from).remove(at(byHome, from).size() - 1);
        at(byHome, to).add(slot);
        shift(slot, to);
    }

    private void shift(Slot slot, ServerId to) {
        loads.add(slot.preferenceList.set(0, to), -1);
        loads.add(to, 1);
    }

    /** Gives the spare group of an uneven system to a server that now comes first. */
    private void followPriorities(ClusterSpec before) {
        for (String system : Sets.intersection(slots.keySet(), before.systems().keySet())) {
            Map<ServerId, List<Slot>> byHome = movable(system);
            LoadCounter own = new LoadCounter(next);
            byHome.forEach((server, groups) -> own.add(server, groups.size()));
            ImmutableList<ServerId> servers = ImmutableList.copyOf(byHome.keySet());
            for (ServerId target : servers) {
                for (ServerId source : servers.reverse()) {
                    if (own.gain(source, target) == 0
                            && priority(next, target) < priority(next, source)
                            && priority(before, target) >= priority(before, source)) {
                        shift(byHome, source, target);
                        own.add(source, -1);
                        own.add(target, 1);
                    }
                }
            }
        }
    }

    /** A group that cannot be at home stays where it is: its holder becomes the first stand-in. */
    private void keepDisplacedOwners(PreviousPlacement former, View view) {
        for (String system : slots.keySet()) {
            Candidates candidates =
                    new Candidates(Objects.requireNonNull(next.systems().get(system)), view);
            for (Slot slot : Objects.requireNonNull(slots.get(system)).values()) {
                if (slot.preferenceList.stream()
                        .noneMatch(candidates.fittest(candidates.eligible(slot.group))::contains)) {
                    former.owner(slot.spec, slot.group)
                            .filter(owner ->
                                    slot.spec.servers().contains(owner) && !slot.preferenceList.contains(owner))
                            .ifPresent(slot.preferenceList::add);
                }
            }
        }
    }

    /** Each stand-in is the server that has the least when all before it are down. */
    private void assignStandIns() {
        // What each server gets in addition when exactly these servers have to be passed over.
        Map<Set<ServerId>, LoadCounter> added = new LinkedHashMap<>();
        added.put(ImmutableSet.of(), loads);
        for (int place = 1; place < PREFERENCE_LIST_SIZE; place++) {
            List<Slot> open = new ArrayList<>();
            for (Slot slot : all()) {
                if (slot.order().size() > place) {
                    count(slot, place, added);
                } else if (slot.spec.servers().size() > place) {
                    open.add(slot);
                }
            }
            for (Slot slot : open) {
                slot.preferenceList.add(standIn(slot, added));
                count(slot, place, added);
            }
        }
    }

    private ServerId standIn(Slot slot, Map<Set<ServerId>, LoadCounter> added) {
        List<ServerId> left = new ArrayList<>(slot.spec.servers());
        left.removeAll(slot.order());
        if (left.size() == 1) {
            return left.get(0);
        }
        List<LoadCounter> parts = new ArrayList<>();
        for (Set<ServerId> down : Sets.powerSet(ImmutableSet.copyOf(slot.order()))) {
            Optional.ofNullable(added.get(down)).ifPresent(parts::add);
        }
        return loads.leastLoaded(left, server -> sum(parts, server)).orElseThrow();
    }

    private static int sum(List<LoadCounter> parts, ServerId server) {
        int sum = 0;
        for (LoadCounter part : parts) {
            sum += part.of(server);
        }
        return sum;
    }

    private void count(Slot slot, int place, Map<Set<ServerId>, LoadCounter> added) {
        List<ServerId> order = slot.order();
        added.computeIfAbsent(ImmutableSet.copyOf(order.subList(0, place)), down -> new LoadCounter(next))
                .add(order.get(place), 1);
    }
}
