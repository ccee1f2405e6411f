package flip.agent.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Fitness;
import flip.systems.Event;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Findings on their way to the node. */
class UntoldFindingsTest {
    private static final Event.Checked DB_FAILS = new Event.Checked("db", Fitness.UNFIT, "refused");
    private static final Event.Checked WEB_FAILS =
            new Event.Checked("web", Fitness.UNFIT, "status 500");
    private static final Event.Checked WEB_PASSES = new Event.Checked("web", Fitness.FIT, "");

    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final List<Event> told = new ArrayList<>();
    private final UntoldFindings untold =
            new UntoldFindings((pause, task) -> timers.add(task), told::add);

    @Test
    void manyFindingsCostOneStepAndTheLatestOfEachSystemCounts() {
        List.of(WEB_FAILS, DB_FAILS, WEB_PASSES).forEach(untold::add);

        timers.remove().run();

        assertThat(told)
                .containsExactly(new Event.CheckedTogether(ImmutableList.of(DB_FAILS, WEB_PASSES)));
        assertThat(timers).isEmpty();
    }

    @Test
    void eachFindingIsToldOnce() {
        untold.add(DB_FAILS);
        untold.tell();
        untold.add(WEB_FAILS);

        timers.forEach(Runnable::run);

        assertThat(told)
                .containsExactly(
                        new Event.CheckedTogether(ImmutableList.of(DB_FAILS)),
                        new Event.CheckedTogether(ImmutableList.of(WEB_FAILS)));
    }
}
