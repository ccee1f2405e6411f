package flip.agent.api;

import com.google.gson.JsonParseException;
import flip.systems.status.NodeStatus;

/**
 * Answer to {@code /v1/recover}: the state of an operator's recovery order, as this server knows it.
 *
 * @param state none, asking, refused, forming or formed
 * @param detail a sentence for people
 * @param clusterId id of the cluster; zeros before the cluster is formed
 * @param usesTokens whether this server knows of jobs, scripts or elections, which may use fencing tokens
 */
public record RecoveryReport(String state, String detail, String clusterId, boolean usesTokens) {
    public static final String NONE = "none";
    public static final String ASKING = "asking";
    public static final String REFUSED = "refused";
    public static final String FORMING = "forming";
    public static final String FORMED = "formed";

    private static final String REFUSAL = "refused: ";
    private static final String AGREED = "agreed: ";

    /** Reports an order that this server refused before it asked the others. */
    public static RecoveryReport refused(String reason) {
        return new RecoveryReport(REFUSED, reason, "", false);
    }

    /** Reports the outcome of an order. The node may have started anew since. */
    public static RecoveryReport of(String outcome, NodeStatus status, boolean usesTokens) {
        String clusterId = String.format("%016x", status.view().clusterId());
        if (outcome.startsWith(REFUSAL)) {
            return new RecoveryReport(REFUSED, outcome.substring(REFUSAL.length()), clusterId, usesTokens);
        }
        if (!status.view().isFormed() || outcome.startsWith(AGREED)) {
            String waiting = status.waitingFor().orElse("everything is released first");
            return new RecoveryReport(FORMING, waiting, clusterId, usesTokens);
        }
        return outcome.isEmpty()
                ? new RecoveryReport(status.view().isRecovered() ? FORMED : NONE, "", clusterId, usesTokens)
                : new RecoveryReport(ASKING, outcome, clusterId, usesTokens);
    }

    public String toJson() {
        return ApiJson.write(this);
    }

    /** Reads the text of {@link #toJson}. Throws JsonParseException when the text is something else. */
    public static RecoveryReport fromJson(String json) {
        RecoveryReport report = ApiJson.read(json, RecoveryReport.class);
        if (report.state() == null || report.detail() == null) {
            throw new JsonParseException("the report has no state");
        }
        return report;
    }
}
