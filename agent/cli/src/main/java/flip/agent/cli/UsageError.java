package flip.agent.cli;

import flip.agent.config.json.CloseMatch;
import java.util.Collection;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Says in one line what is wrong with a command line, and what was probably meant. */
final class UsageError {
    private UsageError() {}

    static String line(ParameterException failure) {
        CommandSpec command = failure.getCommandLine().getCommandSpec();
        String sentence = failure instanceof UnmatchedArgumentException unmatched
                ? unmatched(unmatched.getUnmatched().get(0), command)
                : String.valueOf(failure.getMessage()).replaceAll("\\s*\\R\\s*", " ");
        return sentence.endsWith("?") ? sentence : sentence + "; see `" + command.qualifiedName() + " --help`";
    }

    private static String unmatched(String written, CommandSpec command) {
        if (written.startsWith("-")) {
            List<String> options = command.options().stream()
                    .filter(option -> !option.hidden())
                    .map(OptionSpec::longestName)
                    .toList();
            return none("option", written, options);
        }
        return command.subcommands().isEmpty()
                ? "\"" + written + "\" is one argument too many"
                : noCommand(written, command);
    }

    /** The sentence for a command that does not exist below another one. */
    static String noCommand(String written, CommandSpec above) {
        List<String> names = above.subcommands().entrySet().stream()
                .filter(each -> !each.getValue().getCommandSpec().usageMessage().hidden())
                .map(each -> each.getKey())
                .toList();
        return none("command", written, names);
    }

    private static String none(String kind, String written, Collection<String> known) {
        String sentence = "there is no " + kind + " \"" + written + "\"";
        return CloseMatch.of(written, known)
                .map(meant -> sentence + ": did you mean \"" + meant + "\"?")
                .orElse(sentence);
    }
}
