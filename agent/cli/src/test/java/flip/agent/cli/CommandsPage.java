package flip.agent.cli;

import static java.util.stream.Collectors.joining;

import flip.agent.cli.common.AdminClient;
import flip.agent.cli.help.ManPage;
import flip.agent.reference.Markdown;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The text of docs/reference/commands.md, from the same words as the help. */
public final class CommandsPage {
    private static final List<String> ARGUMENTS_HEAD = List.of("Argument", "Meaning");

    /** Most commands have these options, so the page has them once. */
    private final List<OptionSpec> clientOptions =
            CommandSpec.forAnnotatedObject(new AdminClient()).options();

    private final List<String> blocks = new ArrayList<>();

    private CommandsPage() {}

    public static String text() {
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        CommandLine flip = Commands.commandLine(new String[0], (config, id) -> 0, nowhere, nowhere);
        return new CommandsPage().written(flip.getCommandSpec());
    }

    private String written(CommandSpec flip) {
        index(flip);
        blocks.add("## Options to reach an agent\n");
        blocks.add(Markdown.table(ARGUMENTS_HEAD, clientOptions.stream().map(CommandsPage::row)));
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
        arguments(command);
        if (!usage.exitCodeList().isEmpty()) {
            blocks.add(Markdown.table(
                    List.of("Exit code", "Meaning"),
                    usage.exitCodeList().entrySet().stream().map(it -> List.of(it.getKey(), prose(it.getValue())))));
        }
        blocks.add(fenced(
                "sh",
                Stream.of(usage.footer()).map(it -> it.replaceFirst("^  ", "").replace("%%", "%"))));
        below(command).forEach(it -> section(level + "#", it));
    }

    private void arguments(CommandSpec command) {
        boolean isClient = clientOptions.stream().map(CommandsPage::row).allMatch(rows(command)::contains);
        List<List<String>> rows = rows(command);
        if (isClient) {
            rows.removeAll(clientOptions.stream().map(CommandsPage::row).toList());
            rows.add(List.of(
                    Markdown.codes(
                            clientOptions.stream().map(OptionSpec::shortestName).toList()),
                    "[Which agent to ask](#options-to-reach-an-agent)."));
        }
        if (!rows.isEmpty()) {
            blocks.add(Markdown.table(ARGUMENTS_HEAD, rows.stream()));
        }
    }

    private static List<List<String>> rows(CommandSpec command) {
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
