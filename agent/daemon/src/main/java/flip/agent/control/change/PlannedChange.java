package flip.agent.control.change;

import flip.membership.protocol.ServerId;
import flip.systems.placement.DocumentDraft;
import java.util.List;

/**
 * A command, as a draft of the next document.
 *
 * @param summary what it does, as a statement
 * @param undo command that takes it back; empty if there is none
 * @param hint what the operator does next; empty if nothing
 * @param differences of the configuration, a line each
 * @param warnings for the operator, before the change is made
 * @param silent servers that are up, and have not said in time whether the configuration works there
 */
public record PlannedChange(
        DocumentDraft draft,
        String summary,
        String undo,
        String hint,
        List<String> differences,
        List<String> warnings,
        List<ServerId> silent) {
    /** A change without warnings. */
    public PlannedChange(DocumentDraft draft, String summary, String undo, String hint, List<String> differences) {
        this(draft, summary, undo, hint, differences, List.of(), List.of());
    }

    /** A change of the orders or keys alone. */
    public PlannedChange(DocumentDraft draft, String summary, String undo) {
        this(draft, summary, undo, "", List.of());
    }

    /** The same change with its texts. */
    public PlannedChange described(String newSummary, String newUndo, String newHint) {
        return new PlannedChange(draft, newSummary, newUndo, newHint, differences, warnings, silent);
    }

    public boolean isEmpty() {
        return !draft.isChanged();
    }
}
