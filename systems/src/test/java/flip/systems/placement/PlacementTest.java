package flip.systems.placement;

import static flip.systems.Given.clusterSpec;
import static flip.systems.Given.documented;
import static flip.systems.Given.excluding;
import static flip.systems.Given.group;
import static flip.systems.Given.id;
import static flip.systems.Given.preferring;
import static flip.systems.Given.server;
import static flip.systems.Given.spec;
import static flip.systems.Given.view;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.SystemSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PlacementTest {
    private static final int MAX_SERVERS = 6;
    private static final int MAX_DATA = 9;

    /** Deployment with a number of servers, their priorities, and a number of data. */
    private record Deployment(List<Server> servers, ClusterSpec clusterSpec) {
        List<String> names() {
            return servers.stream().map(server -> server.id().value()).toList();
        }

        View viewOf(int upBits) {
            return view(
                    1,
                    clusterSpec,
                    IntStream.range(0, servers.size())
                            .filter(bit -> (upBits >> bit & 1) == 1)
                            .mapToObj(bit -> names().get(bit))
                            .toArray(String[]::new));
        }
    }

    private static List<Deployment> everyDeployment() {
        List<Deployment> all = new ArrayList<>();
        for (int servers = 0; servers <= MAX_SERVERS; servers++) {
            for (int data = 0; data <= MAX_DATA; data++) {
                for (int priorities = 0; priorities < 1 << servers; priorities++) {
                    all.add(deployment(servers, data, priorities));
                }
            }
        }
        return all;
    }

    /** A server has a priority where its bit is set. There is always an arbiter, too. */
    private static Deployment deployment(int servers, int data, int priorities) {
        List<Server> roster = new ArrayList<>();
        for (int bit = 0; bit < servers; bit++) {
            boolean first = (priorities >> bit & 1) == 1;
            roster.add(first ? server("s" + bit, 1) : server("s" + bit));
        }
        List<Server> withArbiter = new ArrayList<>(roster);
        withArbiter.add(server("arbiter", 0));
        List<String> names = roster.stream().map(server -> server.id().value()).toList();
        String[] ids = IntStream.range(0, data).mapToObj(i -> "10.0.0." + i).toArray(String[]::new);
        return new Deployment(roster, clusterSpec(withArbiter, spec(names, ids)));
    }

    private static Map<String, ImmutableList<ServerId>> owners(ClusterSpec clusterSpec, View view) {
        return Placement.of(Given.ip(clusterSpec), Given.placed(clusterSpec, view));
    }

    @Test
    void everyDatumIsOnExactlyOneServerThatIsUpAndNoneHasTwoMoreThanAnother() {
        for (Deployment deployment : everyDeployment()) {
            for (int up = 0; up < 1 << deployment.servers().size(); up++) {
                View view = deployment.viewOf(up);
                Map<ServerId, Integer> counts = new TreeMap<>();
                deployment.servers().stream()
                        .map(Server::id)
                        .filter(view::isUp)
                        .forEach(server -> counts.put(server, 0));

                Map<String, ImmutableList<ServerId>> owners = owners(deployment.clusterSpec(), view);

                for (ImmutableList<ServerId> each : owners.values()) {
                    assertThat(each).hasSize(up == 0 ? 0 : 1);
                    each.forEach(owner -> counts.merge(owner, 1, Integer::sum));
                }
                if (up != 0) {
                    assertThat(counts).hasSize(Integer.bitCount(up));
                }
                // After a second failure the load is only roughly even: nothing moves twice.
                if (up != 0 && Integer.bitCount(up) >= deployment.servers().size() - 1) {
                    assertThat(Collections.max(counts.values()) - Collections.min(counts.values()))
                            .as("%s of %s", owners, view)
                            .isLessThanOrEqualTo(1);
                }
            }
        }
    }

    @Test
    void onlyOrphansMove() {
        for (Deployment deployment : everyDeployment()) {
            int all = (1 << deployment.servers().size()) - 1;
            Map<String, ImmutableList<ServerId>> homes = owners(deployment.clusterSpec(), deployment.viewOf(all));
            for (int up = 1; up <= all; up++) {
                View view = deployment.viewOf(up);

                Map<String, ImmutableList<ServerId>> owners = owners(deployment.clusterSpec(), view);

                homes.forEach((group, home) -> {
                    if (view.isUp(home.get(0))) {
                        assertThat(owners.get(group)).isEqualTo(home);
                    }
                });
            }
        }
    }

    @Test
    void theOrderInWhichServersAndDataAreConfiguredDoesNotMatter() {
        for (Deployment deployment : everyDeployment()) {
            List<Server> servers = new ArrayList<>(
                    deployment.clusterSpec().configuration().roster().servers());
            SystemSpec spec = Given.ip(deployment.clusterSpec());
            Collections.reverse(servers);
            List<String> names = new ArrayList<>(deployment.names());
            Collections.reverse(names);
            ClusterSpec reversed =
                    clusterSpec(servers, spec(spec.kind(), names, spec.groups().reverse()));
            for (int up = 0; up < 1 << deployment.servers().size(); up++) {
                View view = deployment.viewOf(up);
                assertThat(owners(reversed, view)).isEqualTo(owners(deployment.clusterSpec(), view));
            }
        }
    }

    @Test
    void theDocumentedExampleIsAsDocumented() {
        ClusterSpec clusterSpec = documented();

        assertThat(owners(clusterSpec, view(1, clusterSpec, "flip", "flip1", "flip2")))
                .isEqualTo(table("192.168.0.1", "flip1", "192.168.0.2", "flip"));
        assertThat(owners(clusterSpec, view(1, clusterSpec, "flip", "flip2")))
                .isEqualTo(table("192.168.0.1", "flip", "192.168.0.2", "flip"));
        assertThat(owners(clusterSpec, view(1, clusterSpec, "flip1", "flip2")))
                .isEqualTo(table("192.168.0.1", "flip1", "192.168.0.2", "flip1"));
    }

    /** Round 1 places the groups on a, b, c, a, b. So round 2 begins at c. */
    @Test
    void round2BeginsAfterTheServerThatGotTheLastGroup() {
        List<String> names = List.of("a", "b", "c");
        ClusterSpec clusterSpec =
                clusterSpec(List.of(server("a"), server("b"), server("c")), spec(names, "1", "2", "3", "4", "5"));

        assertThat(owners(clusterSpec, view(1, clusterSpec, "b", "c")))
                .isEqualTo(table("1", "c", "2", "b", "3", "c", "4", "b", "5", "b"));
        assertThat(owners(clusterSpec, view(1, clusterSpec, "a", "b")))
                .isEqualTo(table("1", "a", "2", "b", "3", "a", "4", "a", "5", "b"));
    }

    @Test
    void aServerThatANewConfigurationLacksIsGivenNothing() {
        ClusterSpec before = documented();
        ClusterSpec after = clusterSpec(1, List.of(server("flip"), server("flip2")), Given.ip(before));

        assertThat(owners(after, view(1, before, "flip", "flip1", "flip2")))
                .isEqualTo(table("192.168.0.1", "flip", "192.168.0.2", "flip"));
    }

    @Test
    void aPreferredServerHoldsItsGroupWheneverItIsUp() {
        ClusterSpec clusterSpec = clusterSpec(
                List.of(server("a"), server("b"), server("c")),
                spec(
                        SystemSpec.Kind.SHARD,
                        List.of("a", "b"),
                        List.of(group("1"), group("2"), preferring("0", "b"), group("3"))));

        assertThat(owners(clusterSpec, view(1, clusterSpec, "a", "b", "c")))
                .isEqualTo(table("0", "b", "1", "a", "2", "a", "3", "b"));
        assertThat(owners(clusterSpec, view(1, clusterSpec, "a", "c")))
                .isEqualTo(table("0", "a", "1", "a", "2", "a", "3", "a"));
    }

    @Test
    void aPreferredServerOutsideTheSystemIsIgnored() {
        ClusterSpec clusterSpec = clusterSpec(
                List.of(server("a"), server("b"), server("c")),
                spec(SystemSpec.Kind.SHARD, List.of("a", "b"), List.of(preferring("0", "c"), group("1"))));

        assertThat(owners(clusterSpec, view(1, clusterSpec, "a", "b", "c"))).isEqualTo(table("0", "a", "1", "b"));
    }

    @Test
    void anExclusionMovesOnlyTheExcludedGroup() {
        ClusterSpec clusterSpec = clusterSpec(
                List.of(server("a"), server("b"), server("c")),
                spec(List.of("a", "b", "c"), "1", "2", "3", "4", "5", "6", "7"));
        for (int up = 1; up < 8; up++) {
            View view = new Deployment(threeOf(clusterSpec), clusterSpec).viewOf(up);
            Map<String, ImmutableList<ServerId>> before = owners(clusterSpec, view);
            for (Map.Entry<String, ImmutableList<ServerId>> entry : before.entrySet()) {
                ServerId owner = entry.getValue().get(0);
                Exclusion exclusion = new Exclusion(owner, "ip", entry.getKey());

                Map<String, ImmutableList<ServerId>> after =
                        new TreeMap<>(owners(clusterSpec, excluding(view, exclusion)));

                if (Integer.bitCount(up) == 1) {
                    assertThat(after).as("nobody else is there").isEqualTo(before);
                } else {
                    assertThat(after.get(entry.getKey())).isNotEqualTo(entry.getValue());
                    after.put(entry.getKey(), entry.getValue());
                    assertThat(after).isEqualTo(before);
                }
            }
        }
    }

    private static List<Server> threeOf(ClusterSpec clusterSpec) {
        return clusterSpec.configuration().roster().servers();
    }

    @Test
    void exclusionsOfAllServersDoNotCount() {
        ClusterSpec clusterSpec = documented();
        View view = view(1, clusterSpec, "flip", "flip1", "flip2");

        View excluding = excluding(
                view, new Exclusion(id("flip"), "ip", "192.168.0.1"), new Exclusion(id("flip1"), "ip", "192.168.0.1"));

        assertThat(owners(clusterSpec, excluding)).isEqualTo(owners(clusterSpec, view));
    }

    @Test
    void aReplicatedSystemIsOnEveryServerOfItThatIsUp() {
        ClusterSpec clusterSpec = clusterSpec(
                List.of(server("a"), server("b", 1), server("c"), server("d")),
                spec(SystemSpec.Kind.REPLICATE, List.of("a", "b", "c"), List.of(group("1"), group("2"))));

        assertThat(owners(clusterSpec, view(1, clusterSpec, "a", "b", "d")).values())
                .hasSize(2)
                .allMatch(ImmutableList.of(id("b"), id("a"))::equals);
        assertThat(owners(clusterSpec, view(1, clusterSpec, "d")).values())
                .hasSize(2)
                .allMatch(List::isEmpty);
    }

    @Test
    void aSingletonIsOnTheFirstEligibleServer() {
        DataGroup everything = Given.group("vip", "1", "2", "3");
        ClusterSpec clusterSpec = clusterSpec(
                List.of(server("a"), server("b", 1), server("c")),
                spec(SystemSpec.Kind.SINGLETON, List.of("a", "b", "c"), List.of(everything)));
        View all = view(1, clusterSpec, "a", "b", "c");

        assertThat(owners(clusterSpec, all)).isEqualTo(table("vip", "b"));
        assertThat(owners(clusterSpec, view(1, clusterSpec, "a", "c"))).isEqualTo(table("vip", "a"));
        assertThat(owners(clusterSpec, excluding(all, new Exclusion(id("b"), "ip", "vip"))))
                .isEqualTo(table("vip", "a"));
        assertThat(owners(clusterSpec, view(1, clusterSpec)).get("vip")).isEmpty();
    }

    @Test
    void beforeAClusterFormsNoServerHoldsAnything() {
        assertThat(owners(documented(), View.NONE).values()).hasSize(2).allMatch(List::isEmpty);
    }

    /** Pairs of group and owner. */
    private static ImmutableSortedMap<String, ImmutableList<ServerId>> table(String... pairs) {
        ImmutableSortedMap.Builder<String, ImmutableList<ServerId>> table = ImmutableSortedMap.naturalOrder();
        for (int at = 0; at < pairs.length; at += 2) {
            table.put(pairs[at], ImmutableList.of(id(pairs[at + 1])));
        }
        return table.buildOrThrow();
    }
}
