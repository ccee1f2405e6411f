package flip.agent.cli.agent;

import flip.agent.config.ConfigurationFile;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Arguments of {@code agent -c FILE [-n ID]}. They are read without the parser of the other commands, which would
 * double the time until the first ping is answered.
 *
 * @param config the configuration file
 * @param id of this server
 */
public record AgentArguments(Path config, Optional<String> id) {

    /**
     * Parses the arguments. Returns empty for any other form: then the parser of the commands reports what is wrong, or
     * prints the help.
     */
    public static Optional<AgentArguments> parse(String[] arguments) {
        if (arguments.length % 2 == 0 || !arguments[0].equals("agent")) {
            return Optional.empty();
        }
        Optional<String> config = Optional.empty();
        Optional<String> id = Optional.empty();
        for (int at = 1; at < arguments.length; at += 2) {
            String option = arguments[at];
            Optional<String> value = Optional.of(arguments[at + 1]);
            if ((option.equals("-c") || option.equals("--config")) && config.isEmpty()) {
                config = value;
            } else if ((option.equals("-n") || option.equals("--name")) && id.isEmpty()) {
                id = value;
            } else {
                return Optional.empty();
            }
        }
        try {
            return Optional.of(new AgentArguments(Path.of(config.orElse(ConfigurationFile.DEFAULT_PATH)), id));
        } catch (InvalidPathException e) {
            return Optional.empty();
        }
    }
}
