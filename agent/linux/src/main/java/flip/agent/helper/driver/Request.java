package flip.agent.helper.driver;

import flip.agent.os.PercentEncoding;
import java.util.List;
import java.util.Optional;

/** The arguments of an {@code alive} or a {@code down}, with decoded names. */
public record Request(String system, String datum, String configJson) {
    /** Reads SYSTEM DATUM CONFIG_JSON. Returns nothing if a part is missing. */
    static Optional<Request> parse(String text) {
        String[] parts = text.split(" ", 3);
        if (parts.length < 3 || List.of(parts).contains("")) {
            return Optional.empty();
        }
        return Optional.of(new Request(PercentEncoding.decode(parts[0]), PercentEncoding.decode(parts[1]), parts[2]));
    }
}
