package flip.systems.diagnosis;

import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.placement.MoveCause;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What an {@link Incident} needs to know of one failover in the journal, which may be older than the agent.
 *
 * @param to empty while no server can take over
 * @param agreedAt when the cluster decided on the move, if this server has seen that
 * @param endedAt empty while the move is under way
 * @param downtime empty until the end, and if this server could not measure it
 */
public record Move(
        long id,
        String system,
        MoveCause cause,
        boolean isDrain,
        List<ServerId> from,
        List<ServerId> to,
        Moment startedAt,
        Optional<Moment> agreedAt,
        Optional<Moment> endedAt,
        Optional<Duration> downtime) {
    boolean isOver() {
        return endedAt.isPresent();
    }
}
