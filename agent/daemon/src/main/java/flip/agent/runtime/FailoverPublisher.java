package flip.agent.runtime;

import com.google.common.base.Ascii;
import flip.agent.api.EventCode;
import flip.agent.api.Failover;
import flip.agent.telemetry.EventJournal;
import flip.agent.telemetry.Events;
import java.util.Objects;

/** Keeps failovers in the journal, and publishes their events. */
record FailoverPublisher(EventJournal journal) implements FailoverTracker.Listener {
    @Override
    public void changed(Failover failover) {
        journal.put(failover);
        if (failover.endedAt() != null) {
            event(EventCode.FAILOVER_ENDED, failover)
                    .with("gap_ms", Objects.toString(failover.gapMs(), ""))
                    .with("estimated", failover.estimated())
                    .publish("{}; {}", failover.summary(), failover.gapText());
        }
    }

    @Override
    public void stalled(Failover failover) {
        journal.put(failover);
        event(EventCode.FAILOVER_STALLED, failover).publish("{}; {}", failover.summary(), failover.gapText());
    }

    private static Events.Builder event(EventCode code, Failover failover) {
        return Events.of(code)
                .with("failover", failover.id())
                .with("system", failover.system())
                .with("datum", failover.data().get(0))
                .with("count", failover.count())
                .with("from", String.join(" ", failover.from()))
                .with("to", String.join(" ", failover.to()))
                .with("cause", Ascii.toLowerCase(failover.cause().name()));
    }
}
