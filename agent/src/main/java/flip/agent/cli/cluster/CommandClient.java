package flip.agent.cli.cluster;

import flip.agent.api.ApiJson;
import flip.agent.api.CommandResponse;
import flip.agent.cli.common.AdminClient;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.Table;
import flip.agent.cli.common.Terminal;
import flip.agent.cli.common.TextColors;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Common part of the commands that change the cluster: options, the request, and its answer. */
@Command(
        exitCodeList = {
            "0:It is done, or there was nothing to do.",
            "1:It was refused. Nothing has changed.",
            "2:It is not complete yet, or its outcome is not known.",
            "3:No agent answers."
        })
final class CommandClient {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Mixin private AdminClient client = new AdminClient();

    @Option(names = "--dry-run", description = "Only show what would change, and what would move.")
    private boolean dryRun;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    /** Makes a request. Names and values of its fields come in turn. */
    static Map<String, Object> request(String command, Object... fields) {
        Map<String, Object> request = new TreeMap<>();
        request.put("command", command);
        request.put(
                "author",
                Optional.ofNullable(System.getenv("SUDO_USER"))
                        .orElse(System.getProperty("user.name")));
        for (int at = 0; at < fields.length; at += 2) {
            request.put(fields[at].toString(), fields[at + 1]);
        }
        return request;
    }

    boolean isDryRun() {
        return dryRun;
    }

    /** Carries a command out, prints the answer, and returns the exit code. */
    int run(String command, Object... fields) throws CliException {
        return print(send(request(command, fields), dryRun));
    }

    CommandResponse send(Map<String, Object> request, boolean isPreview) throws CliException {
        Map<String, Object> whole = new TreeMap<>(request);
        whole.put("dry_run", isPreview);
        AdminClient.Response answer = client.post("/v1/orders", ApiJson.write(whole));
        if (answer.isOk()) {
            return answer.as(text -> ApiJson.read(text, CommandResponse.class));
        }
        if (json) {
            out().print(answer.body());
        }
        String why = answer.errorMessage();
        throw answer.isUnknown()
                ? new CliException(ExitCode.UNFINISHED, why)
                : new CliException(ExitCode.FAILED, "refused: " + why);
    }

    /** Prints an answer, and returns the exit code. */
    int print(CommandResponse answer) {
        if (json) {
            out().println(ApiJson.write(answer));
        } else {
            if (answer.outcome().equals(CommandResponse.PREVIEW)) {
                printPreview(answer);
            }
            out().println(
                            answer.message()
                                    + (answer.undo().isEmpty()
                                            ? ""
                                            : ". To undo: " + answer.undo()));
        }
        return answer.complete() ? 0 : ExitCode.UNFINISHED;
    }

    /** Prints what would change, and what would move. */
    void printPreview(CommandResponse answer) {
        if (json) {
            printWarnings(answer);
            return;
        }
        TextColors colors = TextColors.ofOutput();
        answer.differences()
                .forEach(it -> out().println(it.startsWith("-") ? colors.warning(it) : it));
        Table table = new Table("SYSTEM", "DATUM", "FROM", "TO");
        answer.moves()
                .forEach(
                        it ->
                                table.add(
                                        it.system(),
                                        colors.strong(it.datum()),
                                        names(it.from()),
                                        names(it.to())));
        if (!answer.differences().isEmpty()) {
            out().println();
        }
        (table.isEmpty() ? List.of("Nothing moves.") : table.lines(colors, Terminal.columns()))
                .forEach(out()::println);
        out().println();
        printWarnings(answer);
    }

    private void printWarnings(CommandResponse answer) {
        answer.warnings().forEach(it -> (json ? err() : out()).println("warning: " + it));
    }

    static String names(List<String> servers) {
        return servers.isEmpty() ? "-" : String.join(", ", servers);
    }

    PrintWriter out() {
        return spec.commandLine().getOut();
    }

    PrintWriter err() {
        return spec.commandLine().getErr();
    }
}
