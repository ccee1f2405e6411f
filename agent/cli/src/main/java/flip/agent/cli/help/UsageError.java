package flip.agent.cli.help;

import flip.agent.config.json.CloseMatch;
import java.util.Collection;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Says in one line what is wrong with a command line, and what was probably meant. */
public final class UsageError {
    private UsageError() {}

    public static String line(ParameterException failure) {
        CommandSpec command = failure.getCommandLine().getCommandSpec();
        return failure instanceof UnmatchedArgumentException unmatched
                ? unmatched(unmatched.getUnmatched().get(0), command)
                : withHelp(reworded(String.valueOf(failure.getMessage())), command);
    }

    /** Puts a message of picocli on one line, without the names of Java's types. */
    private static String reworded(String message) {
        return message.replaceAll("\\s*\\R\\s*", " ").replaceFirst("is not (a long|an int)$", "is not a whole number");
    }

    private static String unmatched(String written, CommandSpec command) {
        if (written.startsWith("-")) {
            List<String> options = command.options().stream()
                    .filter(option -> !option.hidden())
                    .map(OptionSpec::longestName)
                    .toList();
            return unknown("option", written, options, command);
        }
        return command.subcommands().isEmpty()
                ? withHelp("\"" + written + "\" is one argument too many", command)
                : noCommand(written, command);
    }

    /** The sentence for a command that does not exist below another one. */
    static String noCommand(String written, CommandSpec above) {
        List<String> names = above.subcommands().entrySet().stream()
                .filter(each -> !each.getValue().getCommandSpec().usageMessage().hidden())
                .map(each -> each.getKey())
                .toList();
        return unknown("command", written, names, above);
    }

    private static String unknown(String kind, String written, Collection<String> known, CommandSpec command) {
        String sentence = "there is no " + kind + " \"" + written + "\"";
        return CloseMatch.of(written, known)
                .map(meant -> sentence + ": did you mean \"" + meant + "\"?")
                .orElse(withHelp(sentence, command));
    }

    private static String withHelp(String sentence, CommandSpec command) {
        return sentence + "; see `" + command.qualifiedName() + " --help`";
    }
}
