package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Server;
import flip.systems.catalog.SystemSpec;
import org.junit.jupiter.api.Test;

/** The servers d and e do not vote, ping only the voters, and reach each other only through those. */
class CutLinkHandoverTest {
    @Test
    void aServerThatReturnsLearnsThatTheOtherOneHasSettled() {
        SimConfig all = SimFixture.simConfig(5, 5, Swarm.timing(250, 1000, 375, 0, 0));
        ImmutableList<Server> servers = all.servers().stream()
                .map(it -> new Server(
                        it.id(),
                        it.hosts(),
                        it.port(),
                        it.priority(),
                        it.id().value().compareTo("d") < 0))
                .collect(ImmutableList.toImmutableList());
        SystemSpec system = SimFixture.system(
                "lock",
                SystemSpec.NoQuorumPolicy.STOP,
                ImmutableList.copyOf(SimFixture.ids("ad")),
                ImmutableList.of(Swarm.group("x")));
        SimFixture stage = SimFixture.with(SimConfig.of(1, all.timing(), servers, ImmutableList.of(system)));
        stage.part("d", "e", true);
        stage.host("d").crash();
        stage.settle(SimFixture.ids("abce"));

        stage.host("d").start();
        stage.settle(SimFixture.ids("abcde"));
        stage.host("a").crash();
        stage.run(10_000);

        assertThat(stage.cluster().checks().noLoss().missing(SimFixture.ids("bcde")))
                .isEmpty();
    }
}
