package flip.agent.control.change;

import com.google.common.collect.ImmutableList;
import flip.systems.placement.DocumentDraft;
import java.util.List;

/**
 * A command, as a draft of the next document and the texts for its answer.
 *
 * @param summary what the command does, as a statement
 * @param hints sentences on what the operator does next, without full stops
 */
public record PlannedChange(ConfigPlan plan, String summary, Undo undo, List<String> hints) {
    /** Makes a change of the configuration, without an undo or hints. */
    public static PlannedChange of(ConfigPlan plan, String summary) {
        return new PlannedChange(plan, summary, new Undo.None(), List.of());
    }

    /** Makes a change of the orders or keys alone, without an undo or hints. */
    public static PlannedChange of(DocumentDraft draft, String summary) {
        return of(ConfigPlan.sameConfiguration(draft), summary);
    }

    /** Returns a copy that this command line takes back. */
    public PlannedChange undoneBy(String commandLine) {
        return new PlannedChange(plan, summary, new Undo.Command(commandLine), hints);
    }

    /** Returns a copy that the former configuration takes back. */
    public PlannedChange undoneByFormerConfiguration() {
        return new PlannedChange(plan, summary, new Undo.FormerConfiguration(), hints);
    }

    /** Returns a copy with one more hint, after the others. */
    public PlannedChange withHint(String hint) {
        return new PlannedChange(
                plan,
                summary,
                undo,
                ImmutableList.<String>builder().addAll(hints).add(hint).build());
    }

    public DocumentDraft draft() {
        return plan.draft();
    }

    /** Returns whether the command changes nothing. */
    public boolean isEmpty() {
        return plan.isEmpty();
    }
}
