package flip.agent.script;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.process.ProcessTree;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The end of a run's processes, of which there are none here. */
class TerminationTest {
    private final ProcessThreads threads = new ProcessThreads("flip-test");
    private final List<Boolean> lockedWhenTold = new ArrayList<>();
    private final Termination termination =
            new Termination(new ProcessTree(Set.of(), List::of), threads, this::survived);

    private void survived() {
        lockedWhenTold.add(Thread.holdsLock(termination));
    }

    /** A callback takes the lock of the run. Other threads hold that one, and wait for this lock. */
    @Test
    void callbacksRunWithoutTheLockWhileTheAgentEnds() {
        threads.shutdown();

        termination.begin(Duration.ofHours(1));

        assertThat(lockedWhenTold).containsExactly(false);
    }

    @Test
    void noProcessIsEndedAfterTheEndOfTheRun() {
        threads.shutdown();
        termination.finish();

        termination.begin(Duration.ZERO);
        termination.kill();

        assertThat(lockedWhenTold).isEmpty();
    }
}
