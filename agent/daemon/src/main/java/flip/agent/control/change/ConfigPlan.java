package flip.agent.control.change;

import flip.membership.protocol.ServerId;
import flip.systems.placement.DocumentDraft;
import java.util.List;

/**
 * A draft of the next document, with what the check of its configuration has found.
 *
 * @param differences of the configuration, a line each
 * @param warnings for the operator, before the change is made
 * @param silent servers that are up, and have not said in time whether the configuration works there
 */
public record ConfigPlan(DocumentDraft draft, List<String> differences, List<String> warnings, List<ServerId> silent) {
    /** Plan of a draft that keeps the configuration. Its orders or keys may differ. */
    static ConfigPlan sameConfiguration(DocumentDraft draft) {
        return new ConfigPlan(draft, List.of(), List.of(), List.of());
    }

    /** Returns whether the draft changes nothing. */
    public boolean isEmpty() {
        return !draft.isChanged();
    }
}
