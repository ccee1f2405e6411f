package flip.agent.config.read;

import flip.agent.config.json.ProblemText;
import flip.membership.wire.Wire;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Checks names of systems and data, because they become arguments of scripts and words in the log. */
final class NameSyntax {
    private NameSyntax() {}

    /** Says what is wrong with a name, to follow "a system's name"; empty if it is valid. */
    static Optional<String> fault(String name) {
        if (name.isEmpty()) {
            return Optional.of("must have at least one character");
        }
        if (name.charAt(0) == '-') {
            return Optional.of("must not begin with a hyphen, unlike " + ProblemText.quoted(name));
        }
        if (name.chars().anyMatch(Character::isISOControl)) {
            return Optional.of("must have no control characters");
        }
        return name.getBytes(StandardCharsets.UTF_8).length > Wire.MAX_NAME_LENGTH
                ? Optional.of("must have at most " + Wire.MAX_NAME_LENGTH + " bytes")
                : Optional.empty();
    }
}
