package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Server;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Every change by an operator results in a valid configuration. */
class ConfigChangeTest {
    private static final SimConfig FIRST =
            Swarm.ALL.sizes(3).nonVoters(0).plan(new SplittableRandom(1)).simConfig();

    @Test
    void onlyServersThatDoNotVoteComeAndGo() {
        SimConfig all = withNonVoters();
        TreeSet<Integer> sizes = new TreeSet<>();
        SplittableRandom random = new SplittableRandom(1);
        SimConfig now = all;
        for (int turn = 0; turn < 200; turn++) {
            SimConfig next = ConfigChange.ofRoster(now, all.servers(), random).orElse(now);
            assertThat(all.servers()).containsAll(next.servers());
            assertThat(voters(next)).isEqualTo(voters(all));
            assertThat(next.systems())
                    .allSatisfy(it -> assertThat(it.servers()).isNotEmpty().allMatch(next::has, "is in the roster"));
            sizes.add(next.servers().size());
            now = next;
        }

        assertThat(sizes).containsExactly(3, 4, 5);
        assertThat(now.version()).isGreaterThan(100);
    }

    @Test
    void whereAllVoteNobodyGoes() {
        assertThat(ConfigChange.ofRoster(FIRST, FIRST.servers(), new SplittableRandom(1)))
                .isEmpty();
    }

    /** The first such layout in which every system has a voter, so that both may go. */
    private static SimConfig withNonVoters() {
        for (long seed = 1; ; seed++) {
            SimConfig simConfig =
                    Swarm.ALL.sizes(3).plan(new SplittableRandom(seed)).simConfig();
            boolean any = simConfig.systems().stream()
                    .allMatch(it -> voters(simConfig).stream()
                            .anyMatch(v -> it.servers().contains(v.id())));
            if (simConfig.servers().size() == 5 && any) {
                return simConfig;
            }
        }
    }

    private static List<Server> voters(SimConfig simConfig) {
        return simConfig.servers().stream().filter(Server::voter).toList();
    }
}
