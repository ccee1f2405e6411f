package flip.agent.cli.cluster;

import flip.agent.api.Explanation;
import flip.agent.cli.common.CliException;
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
        exitCodeList = {
            "0:It is explained.",
            "1:There is no such system or datum.",
            "3:No agent answers."
        },
        footer = "  flip explain ip 10.0.0.50")
final class ExplainCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "SYSTEM", description = "The system, such as ip.")
    private String system = "";

    @Parameters(index = "1", paramLabel = "DATUM", description = "The address or job.")
    private String datum = "";

    @Mixin private QueryCommand question = new QueryCommand();

    @Override
    public Integer call() throws CliException {
        String path =
                "/v1/explain?system="
                        + URLEncoder.encode(system, StandardCharsets.UTF_8)
                        + "&datum="
                        + URLEncoder.encode(datum, StandardCharsets.UTF_8);
        return question.show(path, Explanation.class, ExplainCommand::lines);
    }

    private static List<String> lines(Explanation it) {
        int columns = Terminal.columns();
        String owners = it.owners().isEmpty() ? "nobody" : String.join(", ", it.owners());
        List<String> lines = new ArrayList<>();
        lines.add(
                Terminal.wrapped(
                        it.system()
                                + "/"
                                + it.datum()
                                + " belongs to "
                                + owners
                                + ": "
                                + it.reason(),
                        columns));
        lines.add("");
        Table table = new Table("SERVER", "ROLE", "COULD HAVE IT");
        it.servers()
                .forEach(
                        each ->
                                table.add(
                                        each.server(),
                                        each.role(),
                                        each.obstacle().isEmpty()
                                                ? "yes"
                                                : "no: " + each.obstacle()));
        lines.addAll(table.lines(TextColors.ofOutput(), columns));
        if (!it.wouldMove().isEmpty()) {
            lines.addAll(List.of("", "It moves"));
            it.wouldMove().forEach(line -> lines.add(Terminal.wrapped("  " + line, columns)));
        }
        return lines;
    }
}
