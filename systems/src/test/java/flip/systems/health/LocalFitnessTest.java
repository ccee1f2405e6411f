package flip.systems.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.HealthCondition.Flag;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.placement.Plan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reports of a server whose plan is outdated. Both servers are avoided. */
class LocalFitnessTest {
    private static final ServerId SELF = Given.id("a");
    private static final ClusterSpec FILE =
            Given.clusterSpec(List.of(Given.server("a"), Given.server("b")), Given.spec(List.of("a", "b"), "x"));

    private final LocalFitness fitness = new LocalFitness(SELF, "ip");
    private Moment now = Given.at(0);

    @BeforeEach
    void avoid() {
        fitness.health().hostChecked(now, Fitness.AVOIDED, "a reason", Routing.COMPLETE);
    }

    @Test
    void aTieEndsOnlyUnderTheCurrentPlan() {
        Plan onOther = plan(false);

        fitness.setPlanCurrent(false);
        assertThat(List.of(report(onOther), report(onOther))).noneMatch(HealthCondition::standby);

        fitness.setPlanCurrent(true);
        report(onOther);
        assertThat(report(onOther).standby()).isTrue();
    }

    @Test
    void aHoldDownBeginsOnlyUnderTheCurrentPlanAndOutlastsIt() {
        Plan here = plan(true);
        for (int move = 0; move < HoldDown.MAX_MOVES; move++) {
            fitness.planned(now, plan(false), here);
        }

        fitness.setPlanCurrent(false);
        assertThat(report(here).flags()).doesNotContain(Flag.HOLD_DOWN_OWNER);

        fitness.setPlanCurrent(true);
        assertThat(report(here).flags()).contains(Flag.HOLD_DOWN_OWNER);

        fitness.setPlanCurrent(false);
        assertThat(report(here).flags()).contains(Flag.HOLD_DOWN_OWNER);
    }

    private HealthCondition report(Plan plan) {
        now = now.plus(Duration.ofSeconds(5));
        return fitness.update(now, plan, LocalFitness.Standing.UP, new Links().verdict("ip"), Set.of())
                .orElseThrow();
    }

    private static Plan plan(boolean isOwner) {
        View view = Given.view(1, FILE, "a", "b");
        Map<ServerId, ServerConditions> conditions = Map.of(SELF, avoided(!isOwner), Given.id("b"), avoided(isOwner));
        return new Plan(FILE, view.with(view.exclusions(), conditions), SELF);
    }

    private static ServerConditions avoided(boolean standby) {
        HealthCondition health =
                new HealthCondition(Fitness.AVOIDED, "a reason", standby).withFlags(Set.of(Flag.CHECK_FAILS));
        return new ServerConditions(
                ImmutableSortedMap.of("ip", health), ImmutableSortedSet.of(), ImmutableSortedSet.of());
    }
}
