package flip.agent.control.command;

import flip.agent.control.change.PlannedChange;
import flip.systems.catalog.ClusterSpec;
import flip.systems.command.Handover;
import java.util.List;
import java.util.Optional;

/**
 * What one command adds to the common sequence of {@link Execution}, in the order in which that asks for it. For a
 * command that only plans, a lambda is enough.
 */
@FunctionalInterface
interface CommandHandler {
    /**
     * Turns the command into a change of the active document.
     *
     * @throws BadRequestException if a field is wrong
     * @throws RefusedChangeException for any other refusal, with a sentence for the operator
     */
    PlannedChange plan(CommandDraft draft);

    /** Builds the next document from a change that is not empty, or refuses it. */
    default ClusterSpec build(CommandDraft draft, PlannedChange change) {
        return draft.build(change, change.summary());
    }

    /** Sees the moves before they are proposed, and may refuse them. */
    default void check(Handover handover) {}

    /** Says what a change that is not empty has done, or would do. */
    default String message(Outcome outcome) {
        return outcome.message(outcome.moveClause());
    }

    /** Returns the warnings that only this command has. */
    default List<String> warnings(Outcome outcome) {
        return List.of();
    }

    /** Waits until the servers have acted on the agreement. Returns what is still missing. */
    default Optional<String> await(Rollout rollout) {
        return rollout.await(true);
    }

    /** Returns what the answer adds after a successful wait, in sentences that each begin with a full stop. */
    default String conclusion() {
        return "";
    }
}
