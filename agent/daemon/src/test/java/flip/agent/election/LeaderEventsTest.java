package flip.agent.election;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.api.EventRecord;
import flip.agent.telemetry.EventJournal;
import flip.agent.telemetry.Events;
import flip.membership.protocol.Moment;
import flip.systems.election.EndReason;
import flip.systems.election.Leader;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The journal under a flood of elections. */
class LeaderEventsTest {
    @Test
    void aThousandPathsMakeFewEventsAndASummary(@TempDir Path folder) {
        Leader leader = new Leader("web1", "", NodeStates.A, 7);
        Moment start = new Moment(0);
        LeaderEvents events = new LeaderEvents();
        try (EventJournal journal = new EventJournal(folder)) {
            Events.recordIn(journal);

            for (int i = 0; i < 1000; i++) {
                events.elected(start, "/" + i, leader);
                events.deposed(start, "/" + i, leader, EndReason.SILENT);
                events.tick(start);
            }
            assertThat(events.wakeAt()).isEqualTo(start.plus(LeaderEvents.INTERVAL));
            events.tick(events.wakeAt());

            assertThat(journal.after(0))
                    .filteredOn(it -> it.code().label().startsWith("leader"))
                    .extracting(EventRecord::message)
                    .hasSize(LeaderEvents.MAX_BURST + 1)
                    .startsWith(
                            "election /0: web1 is elected, with token 7",
                            "election /0: web1 leads no more: the connection was silent for its ttl")
                    .endsWith("more leaders have changed here: 975 elected, 975 deposed");
            assertThat(events.wakeAt()).isEqualTo(Moment.FOREVER);
        }
    }
}
