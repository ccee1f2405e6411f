package flip.agent.api;

import com.google.gson.JsonParseException;
import flip.membership.RecoveryOutcome;
import flip.membership.protocol.View;
import java.util.Optional;

/**
 * Answer to {@code /v1/recover}: the state of an operator's recovery order, as this server knows it.
 *
 * @param state none, asking, refused, forming or formed
 * @param detail a sentence for people
 * @param clusterId id of the cluster; zeros before the cluster is formed
 * @param usesTokens whether this server knows of jobs, scripts or elections, which may use fencing tokens
 * @param recording whether the cluster is formed, and its first attempt to record that at the witness has not ended
 */
public record RecoveryReport(String state, String detail, String clusterId, boolean usesTokens, boolean recording) {
    public static final String NONE = "none";
    public static final String ASKING = "asking";
    public static final String REFUSED = "refused";
    public static final String FORMING = "forming";
    public static final String FORMED = "formed";

    /** Makes a report that announces no record at the witness. */
    public RecoveryReport(String state, String detail, String clusterId, boolean usesTokens) {
        this(state, detail, clusterId, usesTokens, false);
    }

    /** Reports an order that this server refused before it asked the others. */
    public static RecoveryReport refused(String reason) {
        return new RecoveryReport(REFUSED, reason, "", false);
    }

    /**
     * Reports the outcome of an order. The node may have started anew since.
     *
     * @param waitingFor why this server is in no cluster. It has no countdown, because a client prints each new detail
     */
    public static RecoveryReport of(
            RecoveryOutcome outcome, View view, Optional<String> waitingFor, boolean usesTokens) {
        String clusterId = String.format("%016x", view.clusterId());
        if (outcome.state() == RecoveryOutcome.State.REFUSED) {
            return new RecoveryReport(REFUSED, outcome.detail(), clusterId, usesTokens);
        }
        if (!view.isFormed() || outcome.state() == RecoveryOutcome.State.AGREED) {
            return new RecoveryReport(
                    FORMING,
                    waitingFor.orElse("all addresses and jobs are being released first"),
                    clusterId,
                    usesTokens);
        }
        String state = outcome.state() == RecoveryOutcome.State.ASKING ? ASKING : view.isRecovered() ? FORMED : NONE;
        return new RecoveryReport(
                state, outcome.detail(), clusterId, usesTokens, outcome.state() == RecoveryOutcome.State.RECORDING);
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
