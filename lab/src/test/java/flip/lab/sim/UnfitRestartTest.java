package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Fitness;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A server that lacks an interface says so before it asks to come up. */
class UnfitRestartTest {
    /** Which message is the first that counts depends on the moment of the start. */
    @Test
    void aRestartOfAServerWithoutItsInterfaceMovesNothing() {
        SimFixture stage = SimFixture.with(SimFixture.simConfig(3, 2, Swarm.timing(1000, 1500, 375, 0, 3), "x"));
        SimHost unfit = stage.host("a");
        unfit.health().hostBecomes(stage.cluster().simConfig().systems().get(0).name(), Fitness.UNFIT);
        stage.run(5_000);
        int before = stage.lines().size();

        for (int offset = 0; offset < 1000; offset += 50) {
            unfit.crash();
            stage.run(10_000 + offset);
            unfit.start();
            stage.run(5_000);
        }

        List<String> lines = stage.lines();
        assertThat(lines.subList(before, lines.size()))
                .anyMatch(line -> line.contains("a up"))
                .noneMatch(line -> line.matches(".* go(es)? (from .* )?to a\\b.*"));
    }
}
