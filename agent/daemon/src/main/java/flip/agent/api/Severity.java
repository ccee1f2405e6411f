package flip.agent.api;

import com.google.gson.annotations.JsonAdapter;

/** Severity of an event or a problem, the worst first (RFC 5424, section 6.2.1). */
@JsonAdapter(LowerCaseEnums.class)
public enum Severity {
    EMERGENCY,
    ALERT,
    CRITICAL,
    ERROR,
    WARNING,
    NOTICE,
    INFO,
    DEBUG
}
