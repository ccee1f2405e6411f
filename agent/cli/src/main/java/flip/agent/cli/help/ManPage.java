package flip.agent.cli.help;

import static java.util.stream.Collectors.joining;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The manual page of a command, written in roff from the same words as its help. */
public final class ManPage {
    private final CommandSpec command;
    private final StringBuilder page = new StringBuilder();

    private ManPage(CommandSpec command) {
        this.command = command;
    }

    /** The name of the page, such as {@code flip-status}. */
    public static String name(CommandSpec command) {
        return command.qualifiedName("-");
    }

    static String of(CommandSpec command, String version) {
        return new ManPage(command).written(version);
    }

    private String written(String version) {
        UsageMessageSpec usage = command.usageMessage();
        List<String> description = Arrays.asList(usage.description());
        page.append(".TH ")
                .append(name(command).toUpperCase(Locale.ROOT))
                .append(" 1 \"\" \"")
                .append(version)
                .append("\"\n");
        section("NAME");
        text(name(command) + " - " + description.get(0));
        section("SYNOPSIS");
        if (usage.customSynopsis().length == 0) {
            text(new Help(command, Help.defaultColorScheme(Ansi.OFF))
                    .synopsis(0)
                    .strip());
        }
        for (String form : usage.customSynopsis()) {
            text(form.strip());
            page.append(".br\n");
        }
        section("DESCRIPTION");
        for (String paragraph : description) {
            page.append(".PP\n");
            text(paragraph);
        }
        commands();
        arguments();
        if (!usage.exitCodeList().isEmpty()) {
            section("EXIT STATUS");
            usage.exitCodeList().forEach(this::entry);
        }
        section("EXAMPLES");
        page.append(".nf\n"); // Keeps the lines as they are.
        Arrays.stream(usage.footer()).map(line -> line.replaceFirst("^  ", "")).forEach(this::text);
        page.append(".fi\n");
        return page.toString();
    }

    private void commands() {
        List<CommandSpec> below = command.subcommands().values().stream()
                .map(each -> each.getCommandSpec())
                .filter(each -> !each.usageMessage().hidden())
                .toList();
        if (!below.isEmpty()) {
            section("COMMANDS");
            below.forEach(each -> entry(name(each) + "(1)", each.usageMessage().description()[0]));
        }
    }

    private void arguments() {
        section("OPTIONS");
        for (PositionalParamSpec each : command.positionalParameters()) {
            entry(each.paramLabel(), String.join(" ", each.description()));
        }
        for (OptionSpec each : command.options()) {
            if (!each.hidden()) {
                String value = each.arity().max() > 0 ? " " + each.paramLabel() : "";
                entry(Arrays.stream(each.names()).collect(joining(", ")) + value, String.join(" ", each.description()));
            }
        }
    }

    private void section(String title) {
        page.append(".SH ").append(title).append('\n');
    }

    private void entry(String term, String text) {
        page.append(".TP\n.B ");
        text(term);
        text(text);
    }

    /** Adds text of which roff takes nothing for a request. Its hyphens can be copied. */
    private void text(String text) {
        String plain = text.replace("\\", "\\e").replace("-", "\\-").replace("%%", "%");
        page.append("\\&").append(plain.replace("\n", "\n\\&")).append('\n');
    }
}
