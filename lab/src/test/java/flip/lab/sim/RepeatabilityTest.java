package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same seed gives the same trace. */
@Tag("slow")
class RepeatabilityTest {
    private static final Swarm SWARM = Swarm.ALL.chaos(24);

    @Test
    void theSameSeedGivesTheSameTraceAndOtherSeedsGiveOthers() {
        Set<Long> traces = new HashSet<>();
        for (long seed = 1; seed <= 3; seed++) {
            Report once = Seed.run(seed, SWARM);
            Report again = Seed.run(seed, SWARM);

            assertThat(again.hash()).as("trace of seed %d", seed).isEqualTo(once.hash());
            assertThat(again.steps()).isEqualTo(once.steps());
            assertThat(again.messages()).isEqualTo(once.messages());
            assertThat(again.elapsed()).isEqualTo(once.elapsed());
            traces.add(once.hash());
        }
        assertThat(traces).hasSize(3);
    }

    @Test
    void theSameSeedGivesTheSameWords() {
        Swarm swarm = SWARM.withElections();
        List<String> once = new ArrayList<>();
        List<String> again = new ArrayList<>();

        Report told = Seed.replay(7, swarm, once::add, true);
        Seed.replay(7, swarm, again::add, true);

        assertThat(once).hasSizeGreaterThan(100).isEqualTo(again);
        assertThat(once).anyMatch(it -> it.contains("leads, with token"));
        assertThat(told.hash())
                .as("telling the story changes nothing of it")
                .isEqualTo(Seed.run(7, swarm).hash());
    }

    /** E4: each message, write and notice of the nodes comes at the same nanosecond. */
    @Test
    @Tag("extras")
    void electionsChangeNothingForTheNodes() {
        long leaders = 0;
        for (long seed = 1; seed <= 20 && leaders <= 10; seed++) {
            Trial trial = new Trial(seed, SWARM.withElections(), RealCore::new, new Trace());
            if (trial.electionsCauseViews()) {
                continue;
            }
            Report report = trial.run();
            // Only the run shows whether a leader brings its server up early.
            if (!trial.electionsCauseViews()) {
                leaders += report.leaders();
                assertThat(report.hash())
                        .as("trace of seed %d", seed)
                        .isEqualTo(Seed.run(seed, SWARM).hash());
            }
        }
        assertThat(leaders).isGreaterThan(10);
    }
}
