package flip.agent.cli.help;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The completion for bash. It knows only flip's own words, and leaves file names to bash.
 *
 * <p>Other users choose file names, and root presses the key. So the script evaluates nothing. That of picocli passes
 * file names to {@code compgen -W}, which runs the commands in them.
 */
final class BashCompletion {
    private static final String SCRIPT = """
            # Completes the commands and options of flip. Bash itself completes file names.
            _complete_flip() {
                local -A words=(
            %s
                )
                local command=flip typed=${COMP_WORDS[COMP_CWORD]} known each
                for each in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
                    for known in "${!words[@]}"; do
                        if [[ $known == "$command $each" && $each != help ]]; then
                            command=$known
                            break
                        fi
                    done
                done
                local IFS=' '
                COMPREPLY=()
                for each in ${words[$command]}; do
                    # Options come only after a hyphen.
                    if [[ $each == "$typed"* && ( $each != -* || $typed == -* ) ]]; then
                        COMPREPLY+=("$each")
                    fi
                done
            }
            complete -F _complete_flip -o default flip
            """;

    private BashCompletion() {}

    static String of(CommandLine flip) {
        List<String> lines = new ArrayList<>();
        list(flip.getCommandSpec(), lines);
        return SCRIPT.formatted(String.join("\n", lines));
    }

    /** Adds a line with the words that may follow the command, and one for each command below. */
    private static void list(CommandSpec command, List<String> lines) {
        List<String> words = new ArrayList<>();
        for (CommandLine below : command.subcommands().values()) {
            if (!below.getCommandSpec().usageMessage().hidden()) {
                words.add(below.getCommandName());
                list(below.getCommandSpec(), lines);
            }
        }
        for (OptionSpec option : command.options()) {
            if (!option.hidden()) {
                words.addAll(List.of(option.names()));
            }
        }
        lines.add("        ['%s']='%s'".formatted(command.qualifiedName(), String.join(" ", words)));
    }
}
