package flip.agent.election;

import com.google.common.base.Ascii;
import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import flip.agent.api.EventCode;
import flip.agent.os.TextSanitizer;
import flip.agent.telemetry.Events;
import flip.membership.protocol.Moment;
import flip.membership.protocol.RateLimit;
import flip.systems.election.EndReason;
import flip.systems.election.Leader;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the changes of this server's leaders. Beyond a rate it only counts them, or they would push failovers out
 * of the journal.
 */
final class LeaderEvents {
    static final int MAX_BURST = 50;
    static final Duration INTERVAL = Duration.ofMinutes(1);

    private static final Logger log = LoggerFactory.getLogger(LeaderEvents.class);

    private final RateLimit rate = new RateLimit(INTERVAL, MAX_BURST);
    private final Multiset<EventCode> suppressed = EnumMultiset.create(EventCode.class);

    void elected(Moment now, String path, Leader leader) {
        publish(now, EventCode.LEADER_ELECTED, path, leader, "", "is elected, with token " + leader.token());
    }

    void resumed(Moment now, String path, Leader leader) {
        publish(now, EventCode.LEADER_RESUMED, path, leader, "", "goes on leading, with token " + leader.token());
    }

    void deposed(Moment now, String path, Leader leader, EndReason reason) {
        publish(
                now,
                EventCode.LEADER_DEPOSED,
                path,
                leader,
                Ascii.toLowerCase(reason.name()),
                "leads no more: " + EventEncoder.describe(reason));
    }

    /** Moment at which {@link #tick} has a summary to publish. */
    Moment wakeAt() {
        return suppressed.isEmpty() ? Moment.FOREVER : rate.readyAt();
    }

    void tick(Moment now) {
        if (!suppressed.isEmpty() && rate.tryAcquire(now)) {
            flush();
        }
    }

    /** Publishes the summary at once, if there is one. */
    void flush() {
        if (!suppressed.isEmpty()) {
            int elected = suppressed.count(EventCode.LEADER_ELECTED);
            int deposed = suppressed.count(EventCode.LEADER_DEPOSED);
            int resumed = suppressed.count(EventCode.LEADER_RESUMED);
            suppressed.clear();
            Events.of(EventCode.LEADERS_CHANGED)
                    .with("elected", elected)
                    .with("deposed", deposed)
                    .publish(
                            "more leaders have changed here: {} elected, {} deposed{}",
                            elected,
                            deposed,
                            resumed == 0 ? "" : ", " + resumed + " resumed");
        }
    }

    private void publish(Moment now, EventCode code, String path, Leader leader, String reason, String predicate) {
        String id = TextSanitizer.printable(leader.id());
        String subject = id.isEmpty() ? "a program" : id;
        if (suppressed.isEmpty() && rate.tryAcquire(now)) {
            Events.of(code)
                    .with("path", path)
                    .with("candidate", id)
                    .with("token", leader.token())
                    .with("reason", reason)
                    .publish("election {}: {} {}", path, subject, predicate);
        } else {
            suppressed.add(code);
            log.debug("election {}: {} {}", path, subject, predicate);
        }
    }
}
