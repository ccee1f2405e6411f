package flip.agent.control;

import flip.systems.placement.DocumentDraft;
import java.util.List;

/**
 * A command, as a draft of the next document.
 *
 * @param summary what it does, as a statement
 * @param undo command that takes it back; empty if there is none
 * @param hint what the operator does next; empty if nothing
 * @param differences of the configuration, a line each
 */
record PlannedChange(
        DocumentDraft draft, String summary, String undo, String hint, List<String> differences) {
    /** A change of the orders or keys alone. */
    PlannedChange(DocumentDraft draft, String summary, String undo) {
        this(draft, summary, undo, "", List.of());
    }

    boolean isEmpty() {
        return differences.isEmpty() && !draft.hasOtherConstraintsOrKeys();
    }
}
