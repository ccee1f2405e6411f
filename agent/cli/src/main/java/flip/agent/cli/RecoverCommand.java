package flip.agent.cli;

import com.google.common.collect.Lists;
import com.google.gson.Gson;
import flip.agent.api.RecoveryReport;
import flip.agent.cli.common.AdminClient;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.TextColors;
import flip.agent.config.json.ProblemText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Tells the agent of this host that voters are lost for good. */
@Command(
        name = "recover",
        description = {
            "Forms a new cluster when too many voters are lost for good.",
            "Run it on one of the voters that are left. All of them have to run, and agree. It"
                    + " first asks whether the lost ones are switched off. It can also form a"
                    + " cluster before all its voters exist."
        },
        exitCodeList = {
            "0:The new cluster is formed.",
            "1:The request was refused, or the cluster was not formed in time.",
            "3:No agent answers."
        },
        footer = {"  flip recover --lost web1", "  flip recover --lost web1 arbiter"})
final class RecoverCommand implements Callable<Integer> {
    private static final String PATH = "/v1/recover";

    /** Pause between two questions about the progress. */
    private static final Duration POLL_PERIOD = Duration.ofMillis(200);

    private final InputStream in;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--lost",
            paramLabel = "ID",
            required = true,
            arity = "1..*",
            description = "The voters that are lost for good, all of them.")
    private List<String> lost = List.of();

    @Option(
            names = "--above",
            paramLabel = "EPOCH",
            description = "Go on above this epoch: the highest FLIP_EPOCH that anything has seen."
                    + " For elections: the highest token, divided by a million, and rounded up.")
    private long above;

    @Option(names = "--yes", description = "Do not ask. The lost voters are switched off, and stay off.")
    private boolean yes;

    @Option(names = "--timeout", paramLabel = "SECONDS", description = "How long to wait for the new cluster (60).")
    private int timeoutSeconds = 60;

    @Option(names = "--json", description = "Print the result as JSON, and all else on the standard error.")
    private boolean json;

    @Mixin
    private AdminClient client = new AdminClient();

    RecoverCommand(InputStream in) {
        this.in = in;
    }

    @Override
    public Integer call() throws CliException, IOException, InterruptedException {
        RecoveryReport before = client.get(PATH).as(RecoveryReport::fromJson);
        warnings(before).forEach(messages()::println);
        messages().flush();
        if (!yes && !isConfirmed()) {
            throw new CliException(ExitCode.FAILED, "the answer is not `yes`, so nothing has changed");
        }
        AdminClient.Response response = client.post(PATH, new Gson().toJson(Map.of("lost", lost, "above", above)));
        if (!response.isAccepted()) {
            throw new CliException(ExitCode.FAILED, "refused: " + response.errorMessage());
        }
        await(before);
        return 0;
    }

    private PrintWriter messages() {
        return json ? spec.commandLine().getErr() : spec.commandLine().getOut();
    }

    private List<String> warnings(RecoveryReport before) {
        String risk = "flip cannot check that %s %s off. If %s, an address or job can have two owners."
                .formatted(
                        ProblemText.list(lost),
                        isOneLost() ? "is" : "are",
                        isOneLost() ? "it runs" : "one of them runs");
        List<String> lines = Lists.newArrayList(risk, "Changes that were made without the remaining servers are lost.");
        if (above > 0) {
            lines.add("FLIP_EPOCH will go on above " + above + ".");
        } else if (before.usesTokens()) {
            lines.add(
                    "Fencing tokens go on above this host's clock. If that is wrong, or after an earlier --above, add --above EPOCH.");
        }
        return lines;
    }

    private boolean isOneLost() {
        return lost.size() == 1;
    }

    private boolean isConfirmed() throws CliException, IOException {
        String question = question();
        if (!TextColors.isTerminal(0)) {
            throw new CliException(ExitCode.USAGE, "there is no terminal to ask on. " + question + " If so, add --yes");
        }
        PrintWriter out = messages();
        out.print(question + " [yes/no] ");
        out.flush();
        String line = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).readLine();
        return line != null && isYes(line);
    }

    private String question() {
        return (isOneLost()
                        ? "Is %s switched off, and will it stay off?"
                        : "Are %s switched off, and will they stay off?")
                .formatted(ProblemText.list(lost));
    }

    /** Takes only the whole word, which nobody types by mistake. */
    static boolean isYes(String line) {
        return line.strip().matches("(?i)yes");
    }

    private void await(RecoveryReport before) throws CliException, InterruptedException {
        PrintWriter out = messages();
        long until = System.nanoTime() + Duration.ofSeconds(timeoutSeconds).toNanos();
        String lastDetail = "";
        while (true) {
            RecoveryReport now = client.get(PATH).as(RecoveryReport::fromJson);
            boolean isNewCluster = !now.clusterId().equals(before.clusterId());
            if (now.state().equals(RecoveryReport.FORMED) && isNewCluster) {
                out.println("a new cluster is formed without " + String.join(", ", lost));
                out.println("Empty the data_dir of a lost server before its agent runs again.");
                if (json) {
                    spec.commandLine().getOut().println(now.toJson());
                }
                return;
            }
            if (now.state().equals(RecoveryReport.REFUSED)) {
                throw new CliException(ExitCode.FAILED, "refused: " + now.detail());
            }
            String detail = now.detail();
            if (!detail.equals(lastDetail)) {
                out.println(detail);
                out.flush();
                lastDetail = detail;
            }
            if (System.nanoTime() > until) {
                throw new CliException(
                        ExitCode.FAILED,
                        "the cluster is not formed after "
                                + timeoutSeconds
                                + " s. It goes on by itself: `flip status` says what it waits for");
            }
            Thread.sleep(POLL_PERIOD.toMillis());
        }
    }
}
