package flip.agent.cli.cluster;

import flip.agent.api.Explanation;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.Table;
import flip.agent.cli.common.Terminal;
import flip.agent.cli.common.TextColors;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Tells why a datum is where it is. */
@Command(
        name = "explain",
        description = {
            "Tells why an address is where it is, and what would move it.",
            "It shows the last agreement that this server knows. `flip status` shows whether the address is really held."
        },
        exitCodeList = {"0:It is explained.", "1:There is no such system or datum.", "3:No agent answers."},
        footer = "  flip explain 10.0.0.50")
final class ExplainCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "[SYSTEM] DATUM",
            hideParamSyntax = true,
            description =
                    "The address or job. Name the system if several have that datum. A cluster with one datum needs neither.")
    private List<String> words = List.of();

    @Mixin
    private QueryCommand question = new QueryCommand();

    @Override
    public Integer call() throws CliException {
        List<String> named = words.isEmpty() ? onlyDatum() : words;
        if (named.isEmpty() || named.size() > 2) {
            throw new CliException(ExitCode.USAGE, "name one address or job: flip explain 10.0.0.50");
        }
        String system = named.size() == 2 ? named.get(0) : "";
        String datum = named.get(named.size() - 1);
        String path = "/v1/explain?system="
                + URLEncoder.encode(system, StandardCharsets.UTF_8)
                + "&datum="
                + URLEncoder.encode(datum, StandardCharsets.UTF_8);
        return question.show(path, Explanation.class, ExplainCommand::lines);
    }

    /** The system and the datum of a cluster that has only one; otherwise empty. */
    private List<String> onlyDatum() throws CliException {
        List<List<String>> all = new ArrayList<>();
        question.client()
                .status()
                .systems()
                .forEach((name, system) -> system.data().keySet().forEach(datum -> all.add(List.of(name, datum))));
        return all.size() == 1 ? all.get(0) : List.of();
    }

    private static List<String> lines(Explanation it) {
        int columns = Terminal.columns();
        String owners = it.owners().isEmpty() ? "nobody" : String.join(", ", it.owners());
        List<String> lines = new ArrayList<>();
        lines.add(Terminal.wrapped(
                it.system() + "/" + it.datum() + " belongs to " + owners + ": " + it.reason(), columns));
        lines.add("");
        Table table = new Table("SERVER", "ROLE", "COULD HAVE IT");
        it.servers()
                .forEach(each -> table.add(
                        each.server(), each.role(), each.obstacle().isEmpty() ? "yes" : "no: " + each.obstacle()));
        lines.addAll(table.lines(TextColors.ofOutput(), columns));
        if (!it.wouldMove().isEmpty()) {
            lines.addAll(List.of("", "It moves"));
            it.wouldMove().forEach(line -> lines.add(Terminal.wrapped("  " + line, columns)));
        }
        return lines;
    }
}
