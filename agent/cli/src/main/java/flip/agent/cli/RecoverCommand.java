package flip.agent.cli;

import com.google.gson.Gson;
import flip.agent.api.RecoveryReport;
import flip.agent.cli.common.AdminClient;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.TextColors;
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
                    + " explains the risk, and asks before it does anything. It can also form a"
                    + " cluster before all its voters exist."
        },
        exitCodeList = {
            "0:The new cluster is formed.",
            "1:The request was refused, or the cluster was not formed in time.",
            "3:No agent answers."
        },
        footer = "  flip recover --lost web1 web2")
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

    @Option(names = "--yes", description = "Do not ask. Only after all that the question demands has been done.")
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
        words().forEach(messages()::println);
        epochWarning(before).forEach(messages()::println);
        messages().flush();
        if (!yes && !isAnswered()) {
            throw new CliException(ExitCode.FAILED, "these are not the names of the lost voters: nothing was done");
        }
        AdminClient.Response said = client.post(PATH, new Gson().toJson(Map.of("lost", lost, "above", above)));
        if (!said.isTaken()) {
            throw new CliException(ExitCode.FAILED, "refused: " + said.errorMessage());
        }
        await(before);
        return 0;
    }

    private PrintWriter messages() {
        return json ? spec.commandLine().getErr() : spec.commandLine().getOut();
    }

    private List<String> words() {
        String all = String.join(", ", lost);
        return List.of(
                "You say that these voters are lost for good: " + all + ".",
                "The remaining voters will form a new cluster. flip cannot check that the lost ones are gone.",
                "If one of them still runs, or starts again, one address can be on two servers.",
                "If it reaches the new cluster, it joins that, and takes its configuration. Never let a drill meet production.",
                "Before you go on:",
                "  - Switch the lost servers off, or cut them off for good. They must not start by themselves.",
                "  - Empty their data_dir before an agent runs there again. They then join as new servers.",
                "  - Check that the agents of all other voters run, with the same configuration file.",
                "  - Wait for ping_timeout + guard after the lost servers went off. If a newer configuration may",
                "    have had longer ones while the others were cut off, wait for those.",
                "The other servers release everything. They take it again after the longest ping_timeout + guard",
                "that they know of.");
    }

    private List<String> epochWarning(RecoveryReport before) {
        if (above > 0) {
            return List.of("FLIP_EPOCH will go on above " + above + ".");
        }
        return List.of(
                "flip cannot know the last FLIP_EPOCH"
                        + (before.clusterId().matches("0+")
                                ? ", because this data_dir is in no cluster."
                                : " if there was another recovery without this server."),
                "It goes on above this host's time in milliseconds. That is too low after a wrong clock or an earlier --above.",
                "If you use it as a fencing token, name the highest one that was seen: --above EPOCH.",
                "For elections, that is the highest token, divided by a million, and rounded up.");
    }

    /** Asks for the names of the lost voters, which nobody types by mistake. */
    private boolean isAnswered() throws CliException, IOException {
        if (!TextColors.isTerminal(0)) {
            throw new CliException(
                    ExitCode.USAGE, "there is no terminal to ask on: once all of this is done, add --yes");
        }
        PrintWriter out = messages();
        out.print("To go on, type the names of the lost voters again: ");
        out.flush();
        String line = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).readLine();
        return line != null && isAnswer(line, lost);
    }

    static boolean isAnswer(String line, List<String> lost) {
        return List.of(line.strip().split("[ ,]+", -1)).equals(lost);
    }

    private void await(RecoveryReport before) throws CliException, InterruptedException {
        PrintWriter out = messages();
        long until = System.nanoTime() + Duration.ofSeconds(timeoutSeconds).toNanos();
        String told = "";
        while (true) {
            RecoveryReport now = client.get(PATH).as(RecoveryReport::fromJson);
            boolean another = !now.clusterId().equals(before.clusterId());
            if (now.state().equals(RecoveryReport.FORMED) && another) {
                out.println("a new cluster is formed without " + String.join(", ", lost));
                if (json) {
                    spec.commandLine().getOut().println(now.toJson());
                }
                return;
            }
            if (now.state().equals(RecoveryReport.REFUSED)) {
                throw new CliException(ExitCode.FAILED, "refused: " + now.detail());
            }
            // A countdown is shown once.
            String words = now.detail().replaceAll(" in \\d+ ms$", " soon");
            if (!words.equals(told)) {
                out.println(words);
                out.flush();
                told = words;
            }
            if (System.nanoTime() > until) {
                throw new CliException(
                        ExitCode.FAILED,
                        "the cluster is not formed after "
                                + timeoutSeconds
                                + " s. It goes on by itself: `flip status` says what it waits for");
            }
            Thread.sleep(POLL_PERIOD.toMillis()); // Nothing waits for this thread.
        }
    }
}
