package flip.systems.diagnosis;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.Moment;
import java.util.Optional;

/**
 * An alert that is due. It describes the present state, also when it is the retry of an earlier one.
 *
 * @param key what a pager can merge alerts by. It stays the same up to the all-clear. It is also the same on all
 *     servers of a cluster, unless the first alert was about an error that the others cannot see
 * @param errors the errors that have lasted; empty if there are none. An outage among them may name no server
 * @param headline the worst of the errors that have lasted; empty if the alert is not about the errors, or is an
 *     all-clear
 * @param failovers ids of the unplanned moves to this server that no alert has reported yet, oldest first
 * @param mayBeOlder whether the trouble was there when this agent first looked, so that it may have begun earlier
 * @param endedAt last moment at which there was an error, apart from the short waits of later moves
 */
public record Alert(
        News news,
        Level level,
        String key,
        ImmutableSortedSet<ProblemId> errors,
        Optional<Finding> headline,
        ImmutableList<Long> failovers,
        Incident incident,
        boolean mayBeOlder,
        Moment endedAt) {
    /** What an alert says about the errors. */
    public enum News {
        /** They have not changed since the last alert, so this one only reports failovers. */
        NONE,
        /** They differ from those of the last alert that was delivered, or an outage has spread to further data. */
        CHANGED,
        /** They are the same as a day ago. */
        REMINDER,
        /** They have all ended. */
        ALL_CLEAR
    }

    /** How urgent an alert is. The constants are frozen, because a user's script gets them in lower case. */
    public enum Level {
        /** Clients are not served, may not be, or may reach two servers. */
        CRITICAL,
        /** Everything is served, but something is wrong. */
        WARNING,
        /** The alert reports a failover whose cause has already ended, so no all-clear follows. */
        INFO,
        /** The alert is an all-clear. */
        OK
    }
}
