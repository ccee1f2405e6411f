package flip.agent.api;

import com.google.gson.annotations.SerializedName;

/** Severity of an event or a problem, the worst first (RFC 5424, section 6.2.1). */
public enum Severity {
    @SerializedName("emergency")
    EMERGENCY,
    @SerializedName("alert")
    ALERT,
    @SerializedName("critical")
    CRITICAL,
    @SerializedName("error")
    ERROR,
    @SerializedName("warning")
    WARNING,
    @SerializedName("notice")
    NOTICE,
    @SerializedName("info")
    INFO,
    @SerializedName("debug")
    DEBUG
}
