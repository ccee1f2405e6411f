package flip.systems.failover;

import static flip.systems.Given.at;
import static flip.systems.Given.id;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.placement.MoveCause;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which of the reports from a count for a failover on b. */
class DowntimeReportsTest {
    private static final class Unheard implements FailoverTracker.Listener {
        @Override
        public void changed(FailoverRecord failover) {}

        @Override
        public void stalled(FailoverRecord failover) {}

        @Override
        public void releasedWithoutQuorum(List<DatumName> data) {}

        @Override
        public void send(ImmutableList<ServerId> to, Message.Report report) {}
    }

    private final DowntimeReports reports = new DowntimeReports(id("b"), new Unheard());

    @Test
    void theReportOfAPlannedMoveIsNotTakenForTheLastGoodCheck() {
        reports.received(at(9000), id("a"), new Message.LastServed("ip", Duration.ZERO));
        assertThat(reports.lastServed(id("a"), "ip", MoveCause.FAILBACK)).containsExactly(at(9000));

        reports.received(at(10_000), id("a"), new Message.LastServed("ip", Duration.ofSeconds(2)));

        assertThat(reports.lastServed(id("a"), "ip", MoveCause.UNHEALTHY)).containsExactly(at(8000));
    }
}
