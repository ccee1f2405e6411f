package flip.systems.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.HealthCondition.Flag;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.systems.Given;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.SystemSpec;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What server a reports about itself. */
class LocalFitnessTest {
    private static final long SEGMENT = 7;
    private static final Moment NOW = new Moment(0);

    private final LocalFitness fitness = new LocalFitness(Given.id("a"));
    private final Links links = new Links();

    @ParameterizedTest
    @ValueSource(strings = {"ip_up", "start_copy"})
    void aDeadPortEndsAHoldDown(String alive) {
        SystemSpec spec = Given.withSteps(Given.spec(List.of("a", "b"), "x"), new ResourceAgent.Scripts(alive, "down"));
        for (int move = 0; move < HoldDown.MAX_MOVES; move++) {
            fitness.holdDown().moved(NOW, List.of(new HoldDown.OwnerChange("x", true, true)));
        }
        assertThat(reportsHoldDown(spec)).isTrue();

        killPort();

        assertThat(reportsHoldDown(spec)).isFalse();
    }

    private void killPort() {
        LinkProbe silence =
                new LinkProbe("eth0", SEGMENT, ImmutableSortedSet.of("ip"), true, ImmutableSortedSet.of(), true);
        for (int round = 0; round < 10; round++) {
            links.received(Given.id("b"), new Message.LinkReport(SEGMENT, false, true, true));
            links.probed(List.of(silence), true);
        }
        assertThat(links.verdict("ip").state()).isEqualTo(Link.State.DEAD);
    }

    private boolean reportsHoldDown(SystemSpec spec) {
        LocalFitness.ServerFacts facts =
                new LocalFitness.ServerFacts(LocalFitness.Standing.UP, true, links, ImmutableSet.of());
        return fitness.update(NOW, spec, facts).has(Flag.HOLD_DOWN);
    }
}
