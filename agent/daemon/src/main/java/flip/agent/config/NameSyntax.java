package flip.agent.config;

import flip.agent.config.json.ProblemText;
import flip.membership.wire.Wire;
import java.nio.charset.StandardCharsets;

/** Checks names of systems and data, because they become arguments of scripts and words in the log. */
final class NameSyntax {
    private NameSyntax() {}

    /** Says what is wrong with a name, to follow "a system's name"; empty if it is valid. */
    static String fault(String name) {
        if (name.isEmpty()) {
            return "must have at least one character";
        }
        if (name.charAt(0) == '-') {
            return "must not begin with a hyphen, unlike " + ProblemText.quoted(name);
        }
        if (name.chars().anyMatch(Character::isISOControl)) {
            return "must have no control characters";
        }
        return name.getBytes(StandardCharsets.UTF_8).length > Wire.MAX_NAME_LENGTH
                ? "must have at most " + Wire.MAX_NAME_LENGTH + " bytes"
                : "";
    }
}
