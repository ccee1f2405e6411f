package flip.agent.cli.cluster;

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
            "Restores the quorum after too many voters are lost for good.",
            "The remaining voters form a new cluster without the lost ones. Run the command on one of them,"
                    + " while the agents of all of them are running. You can also use it to start a new cluster"
                    + " before all its voters exist.",
            "It first asks you to confirm that the lost servers are switched off, because one that still"
                    + " runs can cause a split brain, in which two servers hold the same address."
        },
        exitCodeList = {
            "0:The new cluster was formed.",
            "1:The request was refused, or the cluster was not formed in time.",
            "3:No agent answers."
        },
        footer = {"  flip recover --lost web1", "  flip recover --lost web1 arbiter"})
public final class RecoverCommand implements Callable<Integer> {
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
            description = "All the voters that are lost for good.")
    private List<String> lost = List.of();

    @Option(
            names = "--above",
            paramLabel = "EPOCH",
            description = "Make FLIP_EPOCH continue above this number. Give the highest FLIP_EPOCH that any"
                    + " script or job has seen. If you use elections, give the highest fencing token, divided"
                    + " by a million and rounded up.")
    private long above;

    @Option(
            names = "--yes",
            description = "Do not ask. You confirm that the lost voters are switched off and will stay off.")
    private boolean yes;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long to wait for the new cluster. Default: 60.")
    private int timeoutSeconds = 60;

    @Option(names = "--json", description = "Print the result as JSON, and send all other output to standard error.")
    private boolean json;

    @Mixin
    private AdminClient client = new AdminClient();

    public RecoverCommand(InputStream in) {
        this.in = in;
    }

    @Override
    public Integer call() throws CliException, IOException, InterruptedException {
        RecoveryReport before = client.get(PATH).as(RecoveryReport::fromJson);
        warnings(before).forEach(messages()::println);
        messages().flush();
        if (!yes && !isConfirmed()) {
            throw new CliException(ExitCode.FAILED, "the answer was not `yes`, so nothing has changed");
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
        String risk = ("flip cannot check that %s %s off. If %s, you risk a split brain, in which an address or"
                        + " job has two owners.")
                .formatted(
                        ProblemText.list(lost),
                        isOneLost() ? "is" : "are",
                        isOneLost() ? "it runs" : "one of them runs");
        List<String> lines =
                Lists.newArrayList(risk, "Any changes that the remaining servers have not received will be lost.");
        if (above > 0) {
            lines.add("FLIP_EPOCH will continue above " + above + ".");
        } else if (before.usesTokens()) {
            lines.add("New fencing tokens will be based on this host's clock. If the clock is wrong, or if an"
                    + " earlier recovery used --above, add --above EPOCH.");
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
            boolean isOverdue = System.nanoTime() > until;
            // The operator may start the lost server next, so the record should be at the witness by then.
            if (now.state().equals(RecoveryReport.FORMED) && isNewCluster && (!now.recording() || isOverdue)) {
                out.println("a new cluster was formed without " + String.join(", ", lost));
                if (!now.detail().isEmpty()) {
                    out.println(now.detail());
                }
                out.println("Before you start the agent of a lost server again, empty its data_dir.");
                if (json) {
                    spec.commandLine().getOut().println(now.toJson());
                }
                return;
            }
            if (now.state().equals(RecoveryReport.REFUSED)) {
                throw new CliException(ExitCode.FAILED, "refused: " + now.detail());
            }
            String detail = now.detail();
            if (!detail.equals(lastDetail) && !now.recording()) {
                out.println(detail);
                out.flush();
                lastDetail = detail;
            }
            if (isOverdue) {
                throw new CliException(
                        ExitCode.FAILED,
                        "the cluster has not formed after "
                                + timeoutSeconds
                                + " s. The recovery continues in the background, and `flip status`"
                                + " shows what it is waiting for");
            }
            Thread.sleep(POLL_PERIOD.toMillis());
        }
    }
}
