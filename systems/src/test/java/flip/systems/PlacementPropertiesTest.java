package flip.systems;

import static flip.systems.Given.clusterSpec;
import static flip.systems.Given.excluding;
import static flip.systems.Given.named;
import static flip.systems.Given.server;
import static flip.systems.Given.spec;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.SystemSpec.Kind;
import flip.systems.placement.Placement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Properties of every placement, for random configurations and views. No group is missing or held twice, and none moves
 * without need. While at most one server is down, no server has two groups more than another.
 */
@Tag("slow")
class PlacementPropertiesTest {
    private static final int[] PRIORITIES = {1, 2, Server.LAST};
    private static final int MAX_SERVERS = 6;
    private static final int SEEDS = 4_000;
    private static final List<Kind> KINDS = List.of(Kind.SHARD, Kind.REPLICATE, Kind.SINGLETON);

    /** Servers of a system, in the order in which they are given data. */
    private record Carriers(List<Server> all) {
        List<ServerId> up(int upBits) {
            return IntStream.range(0, all.size())
                    .filter(bit -> (upBits >> bit & 1) == 1)
                    .mapToObj(all::get)
                    .sorted(Comparator.comparingInt(Server::priority).thenComparing(Server::id))
                    .map(Server::id)
                    .toList();
        }

        View view(ClusterSpec clusterSpec, int upBits) {
            return Given.view(
                    1, clusterSpec, up(upBits).stream().map(ServerId::value).toArray(String[]::new));
        }
    }

    /** All cases with up to five servers, three priorities and seven data. */
    @Test
    void everyKindOfSystemIsPlacedRightlyForAllPriorities() {
        for (int servers = 1; servers < MAX_SERVERS; servers++) {
            int combinations = (int) Math.pow(PRIORITIES.length, servers);
            for (int combination = 0; combination < combinations; combination++) {
                Carriers carriers = carriers(servers, combination);
                for (int data = 0; data <= 7; data += 1 + data / 3) {
                    ClusterSpec clusterSpec = everyKind(carriers, data);
                    View allUp = carriers.view(clusterSpec, (1 << servers) - 1);
                    for (int up = 0; up < 1 << servers; up++) {
                        View now = carriers.view(clusterSpec, up);
                        assertSharded(of(clusterSpec, now, "shard"), carriers.up(up), servers);
                        assertOnlyOrphansMoved(clusterSpec, allUp, now, carriers.up(up));
                        assertThat(of(clusterSpec, now, "replicate").values()).allMatch(carriers.up(up)::equals);
                        assertThat(of(clusterSpec, now, "singleton").values())
                                .allMatch(carriers.up(up).stream().limit(1).toList()::equals);
                    }
                }
            }
        }
    }

    /**
     * Several systems of all kinds, each with its own servers, groups, preferences and priorities, with exclusions and
     * an arbiter.
     */
    @Test
    void everyGroupIsPlacedOnceOnAnEligibleServerForAllConfigurations() {
        for (long seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Server> servers = new ArrayList<>();
            int count = random.nextInt(1, MAX_SERVERS + 1);
            for (int each = 0; each < count; each++) {
                servers.add(random.nextBoolean() ? server("s" + each) : server("s" + each, random.nextInt(4)));
            }
            servers.add(server("arbiter", 0));
            SystemSpec[] specs = IntStream.rangeClosed(1, random.nextInt(1, 4))
                    .mapToObj(number -> named(any(random, count), "system " + number))
                    .toArray(SystemSpec[]::new);
            ClusterSpec clusterSpec = clusterSpec(servers, specs);
            int upBits = random.nextInt(1 << count);
            View view = Given.placed(
                    clusterSpec,
                    excluding(new Carriers(servers).view(clusterSpec, upBits), exclusions(random, clusterSpec, count)));

            Exclusion[] ofTheUp = view.exclusions().stream()
                    .filter(each -> view.isUp(each.server()))
                    .toArray(Exclusion[]::new);

            for (SystemSpec spec : clusterSpec.systems().values()) {
                Map<String, ImmutableList<ServerId>> now = Placement.of(spec, view);
                for (DataGroup group : spec.groups()) {
                    ImmutableList<ServerId> owners = Objects.requireNonNull(now.get(group.name()));
                    assertThat(owners)
                            .as("seed %s: %s of %s in %s", seed, group, spec, view)
                            .hasSize(holders(spec, group, view))
                            .doesNotHaveDuplicates()
                            .allMatch(spec.servers()::contains)
                            .allMatch(view::isUp)
                            .allMatch(owner -> mayHave(owner, spec, group, view));
                }
                assertThat(now).hasSameSizeAs(spec.groups());
                assertThat(Placement.of(spec, Given.placed(clusterSpec, excluding(view, ofTheUp))))
                        .as("without what servers asked for that are not up")
                        .isEqualTo(now);
            }
        }
    }

    /** Makes a system of any kind on some of the servers. */
    private static SystemSpec any(SplittableRandom random, int servers) {
        List<String> carriers = IntStream.range(0, servers)
                .filter(each -> random.nextInt(4) > 0)
                .mapToObj(each -> "s" + each)
                .toList();
        Kind kind = KINDS.get(random.nextInt(KINDS.size()));
        List<DataGroup> groups = new ArrayList<>();
        for (int group = random.nextInt(9); group > 0; group--) {
            groups.add(
                    switch (random.nextInt(3)) {
                        case 0 -> Given.group("datum " + group);
                        case 1 -> Given.group("group " + group, group + "a", group + "b");
                        default -> Given.preferring("datum " + group, "s" + random.nextInt(servers));
                    });
        }
        return spec(kind, carriers, groups);
    }

    private static Exclusion[] exclusions(SplittableRandom random, ClusterSpec clusterSpec, int servers) {
        List<Exclusion> exclusions = new ArrayList<>();
        for (SystemSpec spec : clusterSpec.systems().values()) {
            for (DataGroup group : spec.groups()) {
                for (int each = 0; each < servers; each++) {
                    if (random.nextInt(5) == 0) {
                        exclusions.add(new Exclusion(Given.id("s" + each), spec.name(), group.name()));
                    }
                }
            }
        }
        return exclusions.toArray(Exclusion[]::new);
    }

    /** Number of servers that should hold a group. */
    private static int holders(SystemSpec spec, DataGroup group, View view) {
        List<ServerId> up = spec.servers().stream().filter(view::isUp).toList();
        int allowed = (int)
                up.stream().filter(each -> !isExcluded(each, spec, group, view)).count();
        return spec.kind() == Kind.REPLICATE ? allowed == 0 ? up.size() : allowed : Math.min(up.size(), 1);
    }

    /**
     * Checks that no excluded server holds the group, unless all are excluded, and that the preferred one does if it
     * may.
     */
    private static boolean mayHave(ServerId owner, SystemSpec spec, DataGroup group, View view) {
        List<ServerId> allowed = spec.servers().stream()
                .filter(view::isUp)
                .filter(each -> !isExcluded(each, spec, group, view))
                .toList();
        Optional<ServerId> preferred = spec.kind() == Kind.REPLICATE
                ? Optional.empty()
                : group.preferred().stream().filter(allowed::contains).findFirst();
        return preferred.map(owner::equals).orElse(allowed.isEmpty() || allowed.contains(owner));
    }

    private static boolean isExcluded(ServerId server, SystemSpec spec, DataGroup group, View view) {
        return view.exclusions().contains(new Exclusion(server, spec.name(), group.name()));
    }

    private static Carriers carriers(int servers, int combination) {
        List<Server> all = new ArrayList<>();
        int rest = combination;
        for (int each = 0; each < servers; each++) {
            all.add(server("s" + each, PRIORITIES[rest % PRIORITIES.length]));
            rest /= PRIORITIES.length;
        }
        return new Carriers(all);
    }

    /** Makes a system of each kind, with the same servers and data. */
    private static ClusterSpec everyKind(Carriers carriers, int data) {
        List<String> names =
                carriers.all().stream().map(each -> each.id().value()).toList();
        List<DataGroup> groups = IntStream.range(0, data)
                .mapToObj(each -> Given.group("d" + each))
                .toList();
        List<Server> roster = new ArrayList<>(carriers.all());
        roster.add(server("arbiter", 0));
        return clusterSpec(
                roster,
                named(spec(Kind.SHARD, names, groups), "shard"),
                named(spec(Kind.REPLICATE, names, groups), "replicate"),
                named(spec(Kind.SINGLETON, names, groups.stream().limit(1).toList()), "singleton"));
    }

    private static Map<String, ImmutableList<ServerId>> of(ClusterSpec clusterSpec, View view, String system) {
        return Placement.of(Objects.requireNonNull(clusterSpec.systems().get(system)), view);
    }

    private static void assertSharded(Map<String, ImmutableList<ServerId>> owners, List<ServerId> up, int servers) {
        Map<ServerId, Integer> counts = new TreeMap<>();
        up.forEach(each -> counts.put(each, 0));
        owners.values().forEach(each -> {
            assertThat(each).hasSize(Math.min(up.size(), 1));
            each.forEach(owner -> counts.merge(owner, 1, Integer::sum));
        });
        assertThat(counts.keySet()).as("who has something").hasSameElementsAs(up);
        int most = counts.values().stream().mapToInt(Integer::intValue).max().orElse(0);
        int fewest = counts.values().stream().mapToInt(Integer::intValue).min().orElse(0);
        if (up.size() >= servers - 1) {
            assertThat(most - fewest).as("%s", owners).isLessThanOrEqualTo(1);
        }
    }

    private static void assertOnlyOrphansMoved(ClusterSpec clusterSpec, View allUp, View now, List<ServerId> up) {
        for (String kind : List.of("shard", "singleton")) {
            Map<String, ImmutableList<ServerId>> owners = of(clusterSpec, now, kind);
            of(clusterSpec, allUp, kind).forEach((group, home) -> {
                if (up.containsAll(home)) {
                    assertThat(owners.get(group)).isEqualTo(home);
                }
            });
        }
    }
}
