package flip.agent.cli.elect;

import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.config.Durations;
import flip.agent.helper.jobs.Cgroup;
import flip.client.ElectionOptions;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs a command while it leads a path, or prints the leaders. */
@Command(
        name = "elect",
        customSynopsis = {
            "flip elect PATH [--id=ID] [--value=VALUE] [--ttl=TIME] -- COMMAND...",
            "       flip elect PATH --watch [--json]"
        },
        description = {
            "Runs a command on one server at a time.",
            "It waits until it leads PATH, and runs COMMAND with the fencing token in FLIP_TOKEN. If it loses the lead, COMMAND and all its descendants get TERM, and KILL 0.1 s later. That also happens if flip elect is killed or paused. Stopping processes of another user needs root, or a delegated cgroup.",
            "COMMAND gets your environment, open files and terminal. HUP, INT, TERM, USR1, USR2 and WINCH are passed on. Processes that it leaves behind get TERM, and KILL 5 s later. Then the next candidate leads.",
            "You must be in the group flip-elect. FLIP_ELECT_SOCKET names another socket than /run/flip-elect/socket."
        },
        exitCodeList = {
            "0:COMMAND succeeded. Its other exit codes are passed on, too.",
            "1:The process that guards COMMAND failed.",
            "75:The lead was lost, and COMMAND was stopped.",
            "126:COMMAND cannot be run.",
            "127:COMMAND was not found."
        },
        footer = {
            "  flip elect /mailer -- ./mailer",
            "  flip elect /db --id web1 --value 10.0.0.1:5432 -- ./primary",
            "  flip elect /db --watch"
        })
public final class ElectCommand implements Callable<Integer> {
    /** Programs that run a command as another user. Only root or a cgroup could kill that. */
    private static final Pattern CHANGES_USER = Pattern.compile("(.*/)?(sudo|su|doas|pkexec)");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "PATH", description = "The election: 1 to 128 visible ASCII characters.")
    private String path = "";

    @Parameters(index = "1..*", paramLabel = "COMMAND", description = "The program and its arguments.")
    private List<String> command = new ArrayList<>();

    @Option(names = "--id", paramLabel = "ID", description = "A label for this candidate, of at most 64 bytes.")
    private String id = "";

    @Option(names = "--value", paramLabel = "VALUE", description = "A text for watchers, of at most 512 bytes.")
    private String value = "";

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "How long the others wait if flip elect is paused: 2s to 1h. Default: 10s.")
    private String ttl = "10s";

    @Option(names = "--watch", description = "Print each leader, and run nothing.")
    private boolean watch;

    @Option(names = "--json", description = "With --watch: print JSON lines.")
    private boolean json;

    @Override
    public Integer call() throws CliException {
        checkUsage();
        PrintWriter err = spec.commandLine().getErr();
        try {
            ElectionOptions options =
                    ElectionOptions.defaults().withId(id).withValue(value).withTtl(parseTtl());
            return watch
                    ? new Watcher(path, json, spec.commandLine().getOut(), err).run(options)
                    : new Candidate(path, err).run(options, command);
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    static void report(PrintWriter err, String line) {
        err.println("flip: " + line);
        err.flush();
    }

    private void checkUsage() throws CliException {
        var parsed = spec.commandLine().getParseResult();
        List<String> words = parsed.originalArgs();
        if (watch) {
            if (!command.isEmpty() || Stream.of("--id", "--value", "--ttl").anyMatch(parsed::hasMatchedOption)) {
                throw usage("--watch takes no command, --id, --value or --ttl");
            }
        } else if (json) {
            throw usage("--json needs --watch");
        } else if (command.isEmpty()
                || !words.subList(words.indexOf("--") + 1, words.size()).equals(command)) {
            throw usage("write `flip elect PATH -- COMMAND`, or `flip elect PATH --watch`");
        } else if (!isKillable(command.get(0), System.getProperty("user.name"))
                && Cgroup.delegated().filter(Cgroup::killsAnyUser).isEmpty()) {
            throw usage("a command under "
                    + command.get(0)
                    + " could not be stopped after a lost lead: write `sudo flip elect PATH -- COMMAND`");
        }
    }

    static boolean isKillable(String program, String user) {
        return user.equals("root") || !CHANGES_USER.matcher(program).matches();
    }

    /** A bare number counts seconds, as on the socket. */
    private Duration parseTtl() throws CliException {
        return Durations.parse(ttl.matches("[\\d.]+") ? ttl + "s" : ttl)
                .orElseThrow(() -> usage("--ttl must be a time from 2s to 1h, but is \"" + ttl + "\""));
    }

    private static CliException usage(String message) {
        return new CliException(ExitCode.USAGE, message);
    }
}
