package flip.systems.diagnosis;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import java.util.Optional;

/**
 * An alert that is due. It describes the present state, also when it is the retry of an earlier one.
 *
 * @param errors the errors that have lasted; empty if there are none. An outage among them may name no server
 * @param headline the worst of the errors that have lasted; empty if the alert is not about the errors, or is an
 *     all-clear
 * @param failovers ids of the unplanned moves to this server that no alert has reported yet, oldest first
 */
public record Alert(
        News news, ImmutableSortedSet<ProblemId> errors, Optional<Finding> headline, ImmutableList<Long> failovers) {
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
}
