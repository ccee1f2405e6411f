package flip.agent.cli;

import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.joining;

import flip.agent.cli.help.ManPage;
import flip.agent.reference.Markdown;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The text of docs/reference/commands.md, from the same words as the help. */
public final class CommandsPage {
    private static final List<String> ARGUMENTS_HEAD = List.of("Argument", "Meaning");
    private static final List<String> EXIT_CODES_HEAD = List.of("Exit code", "Meaning");

    /** An option or exit code that so many commands describe in the same words is on the page only once. */
    private static final int MIN_COMMANDS_TO_SHARE = 10;

    private final List<List<String>> sharedOptions;
    private final List<List<String>> sharedExitCodes;
    private final List<String> blocks = new ArrayList<>();

    private CommandsPage(CommandSpec flip) {
        sharedOptions = shared(flip, CommandsPage::arguments);
        sharedExitCodes = shared(flip, CommandsPage::exitCodes);
    }

    public static String text() {
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        CommandSpec flip = Commands.commandLine(new String[0], (config, id) -> 0, nowhere, nowhere)
                .getCommandSpec();
        return new CommandsPage(flip).written(flip);
    }

    private String written(CommandSpec flip) {
        index(flip);
        blocks.add("## Shared options\n");
        blocks.add(Markdown.table(ARGUMENTS_HEAD, sharedOptions.stream()));
        blocks.add("## Shared exit codes\n");
        blocks.add(Markdown.table(
                EXIT_CODES_HEAD, sharedExitCodes.stream().sorted(comparing(it -> Integer.valueOf(it.getFirst())))));
        below(flip).forEach(command -> section("##", command));
        return String.join("\n", blocks);
    }

    private void index(CommandSpec parent) {
        blocks.add(Markdown.table(List.of("Command", "Purpose"), below(parent).map(CommandsPage::link)));
    }

    private void section(String level, CommandSpec command) {
        UsageMessageSpec usage = command.usageMessage();
        blocks.add(level + " " + command.qualifiedName() + "\n");
        blocks.add(fenced("text", synopsis(command)));
        Stream.of(usage.description()).forEach(it -> blocks.add(prose(it) + "\n"));
        if (below(command).findAny().isPresent()) {
            index(command);
        }
        table(ARGUMENTS_HEAD, arguments(command), sharedOptions, "[Shared options](#shared-options)");
        table(EXIT_CODES_HEAD, exitCodes(command), sharedExitCodes, "[Shared exit codes](#shared-exit-codes)");
        blocks.add(fenced(
                "sh",
                Stream.of(usage.footer()).map(it -> it.replaceFirst("^  ", "").replace("%%", "%"))));
        below(command).forEach(it -> section(level + "#", it));
    }

    /** Adds a table of a command's own rows, and a line that only names its shared ones. */
    private void table(List<String> head, List<List<String>> rows, List<List<String>> shared, String link) {
        if (!shared.containsAll(rows)) {
            blocks.add(Markdown.table(head, rows.stream().filter(it -> !shared.contains(it))));
        }
        List<String> names = rows.stream()
                .filter(shared::contains)
                // Of "`-s, --socket SOCKET`", the first name is enough.
                .map(it -> it.getFirst().replaceFirst("[, ].*", "`"))
                .toList();
        if (!names.isEmpty()) {
            blocks.add(link + ": " + String.join(", ", names) + ".\n");
        }
    }

    private static List<List<String>> shared(CommandSpec flip, Function<CommandSpec, List<List<String>>> rows) {
        Map<List<String>, Integer> counts = new LinkedHashMap<>();
        descendants(flip).flatMap(it -> rows.apply(it).stream()).forEach(it -> counts.merge(it, 1, Integer::sum));
        counts.values().removeIf(it -> it < MIN_COMMANDS_TO_SHARE);
        return List.copyOf(counts.keySet());
    }

    private static Stream<CommandSpec> descendants(CommandSpec command) {
        return below(command).flatMap(it -> Stream.concat(Stream.of(it), descendants(it)));
    }

    private static List<List<String>> exitCodes(CommandSpec command) {
        return command.usageMessage().exitCodeList().entrySet().stream()
                .map(it -> List.of(it.getKey(), prose(it.getValue())))
                .toList();
    }

    private static List<List<String>> arguments(CommandSpec command) {
        List<List<String>> rows = new ArrayList<>();
        command.positionalParameters().forEach(it -> rows.add(row(it)));
        options(command).forEach(it -> rows.add(row(it)));
        return rows;
    }

    private static Stream<String> synopsis(CommandSpec command) {
        String[] custom = command.usageMessage().customSynopsis();
        if (custom.length > 0) {
            return Stream.of(custom).map(String::strip);
        }
        List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
        options(command)
                .filter(OptionSpec::required)
                .forEach(it -> words.add(it.longestName() + " " + it.paramLabel()));
        if (options(command).anyMatch(it -> !it.required())) {
            words.add("[OPTIONS]");
        }
        CommandLine.Help help = new CommandLine.Help(command);
        command.positionalParameters()
                .forEach(it -> words.add(help.parameterLabelRenderer()
                        .renderParameterLabel(it, CommandLine.Help.Ansi.OFF, List.of())
                        .plainString()));
        if (below(command).findAny().isPresent()) {
            words.add("COMMAND");
        }
        return Stream.of(String.join(" ", words));
    }

    private static Stream<OptionSpec> options(CommandSpec command) {
        return command.options().stream().filter(it -> !it.hidden() && !it.usageHelp() && !it.versionHelp());
    }

    private static Stream<CommandSpec> below(CommandSpec command) {
        return command.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(it -> !it.usageMessage().hidden());
    }

    private static List<String> link(CommandSpec command) {
        return List.of(
                "[`" + command.qualifiedName() + "`](#" + ManPage.name(command) + ")",
                prose(command.usageMessage().description()[0]));
    }

    private static List<String> row(ArgSpec argument) {
        String name = argument.paramLabel();
        if (argument instanceof OptionSpec option) {
            name = String.join(", ", option.names()) + (option.arity().max() > 0 ? " " + name : "");
        }
        return List.of(Markdown.code(name), prose(String.join(" ", argument.description())));
    }

    private static String prose(String help) {
        return Markdown.text(help.replace("%%", "%"));
    }

    private static String fenced(String language, Stream<String> lines) {
        return lines.collect(joining("\n", "```" + language + "\n", "\n```\n"));
    }
}
