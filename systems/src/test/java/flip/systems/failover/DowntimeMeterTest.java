package flip.systems.failover;

import static flip.systems.Given.at;
import static flip.systems.Given.id;
import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Server;
import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.placement.MoveCause;
import flip.systems.placement.Plan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What b measures of a move from a that is agreed after ten seconds. */
class DowntimeMeterTest {
    private static final ClusterSpec FILE = Given.clusterSpec(
            List.of(Given.server("a"), Given.server("b"), Given.server("c")), Given.spec(List.of("a", "b", "c"), "x"));
    static final Plan PLAN = new Plan(FILE, Given.view(1, FILE, "a", "b", "c"), id("b"));

    static DowntimeMeter meter(MoveCause cause, long lastHeldMillis) {
        return new DowntimeMeter(
                id("b"), id("a"), cause, new FailoverTimeline(at(10_000)), Optional.of(at(lastHeldMillis)));
    }

    @Test
    void aQuickMoveGetsAnEstimateFromWhenTheOwnerStoppedServing() {
        DowntimeMeter meter = meter(MoveCause.ORDER, 9500);

        meter.lastServed(at(10_020));
        meter.end(at(10_050), id("b"), PLAN, false);

        assertThat(meter.downtime()).contains(new Downtime(Duration.ofMillis(30), false));
    }

    @Test
    void anUpperBoundCountsFromTheLastEvidence() {
        DowntimeMeter meter = meter(MoveCause.SERVER_DOWN, 8500);

        meter.end(at(10_050), id("b"), PLAN, true);

        assertThat(meter.downtime()).contains(new Downtime(Duration.ofMillis(1550), true));
    }

    @Test
    void thereIsNoFigureWithoutEvidence() {
        DowntimeMeter meter = meter(MoveCause.SERVER_DOWN, 8500);

        meter.invalidate();
        meter.end(at(10_050), id("b"), PLAN, true);

        assertThat(meter.downtime()).isEmpty();
    }

    @Test
    void aDeadServiceGetsAFigureOnlyWithItsLastGoodCheck() {
        DowntimeMeter untold = meter(MoveCause.UNHEALTHY, 9900);
        untold.serviceFailed();
        DowntimeMeter told = untold.copy();

        told.lastServed(at(7000));
        List.of(untold, told).forEach(it -> it.end(at(10_050), id("b"), PLAN, false));

        assertThat(untold.downtime()).isEmpty();
        assertThat(told.downtime()).contains(new Downtime(Duration.ofMillis(3050), true));
    }

    @Test
    void aNewOwnerThatSeldomHearsTheFormerOneShowsAnEstimateButReportsABound() {
        ClusterSpec file = Given.clusterSpec(
                List.of(nonVoter("a"), nonVoter("b"), Given.server("c"), Given.server("d"), Given.server("e")),
                Given.spec(List.of("a", "b"), "x"));
        Plan plan = new Plan(file, Given.view(1, file, "a", "b", "c"), id("b"));
        DowntimeMeter meter = meter(MoveCause.LEADER_CHANGED, 9600);

        meter.end(at(15_000), id("b"), plan, false);

        assertThat(meter.downtime()).contains(new Downtime(Duration.ofSeconds(5), false));
        assertThat(meter.gapToReport(plan)).isEqualTo(Duration.ofMillis(5400));
    }

    private static Server nonVoter(String name) {
        return new Server(id(name), "192.0.2.1", 2200, Server.LAST, false);
    }

    @Test
    void theFigureOfTheNewOwnerIsAdoptedUnlessItIsTooShort() {
        DowntimeMeter plausible = meter(MoveCause.SERVER_DOWN, 5000);
        DowntimeMeter tooShort = plausible.copy();

        plausible.endAsReported(at(11_000), id("c"), Duration.ofMillis(5900), PLAN, true);
        tooShort.endAsReported(at(11_000), id("c"), Duration.ofMillis(1500), PLAN, true);

        assertThat(plausible.downtime()).contains(new Downtime(Duration.ofMillis(5900), true));
        assertThat(tooShort.downtime()).contains(new Downtime(Duration.ofSeconds(6), true));
    }
}
