package flip.agent.cli;

import static java.util.Comparator.comparingInt;

import com.google.common.collect.ImmutableListMultimap;
import flip.agent.cli.agent.AgentCommand;
import flip.agent.cli.agent.AgentRunner;
import flip.agent.cli.cluster.OrderCommands;
import flip.agent.cli.cluster.RecoverCommand;
import flip.agent.cli.cluster.TokenCommand;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.PrintableWriter;
import flip.agent.cli.common.Terminal;
import flip.agent.cli.common.TextColors;
import flip.agent.cli.debug.DebugCommand;
import flip.agent.cli.demo.DemoCommand;
import flip.agent.cli.doctor.DoctorCommand;
import flip.agent.cli.doctor.ValidateCommand;
import flip.agent.cli.elect.ElectCommand;
import flip.agent.cli.events.EventsCommand;
import flip.agent.cli.events.WhyCommand;
import flip.agent.cli.help.HelpCommand;
import flip.agent.cli.help.ManualCommand;
import flip.agent.cli.help.UsageError;
import flip.agent.cli.init.InitCommand;
import flip.agent.cli.migrate.ImportCommand;
import flip.agent.cli.release.ReleaseCommand;
import flip.agent.cli.status.PlanCommand;
import flip.agent.cli.status.StatusCommand;
import flip.agent.config.host.DefaultPaths;
import flip.agent.os.FlipVersion;
import flip.agent.os.TextSanitizer;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The root of the {@code flip} command line. It registers the subcommands with picocli, groups them for the help, and
 * turns their failures into error messages and exit codes.
 */
@Command(
        name = "flip",
        description = {
            "Moves a floating IP (VIP) or a job to another server when its server fails.",
            "The flip agents, one on each server, decide by majority which server is down, so that a broken"
                    + " cable does not cause a split brain (two servers with one address)."
        },
        synopsisSubcommandLabel = "COMMAND",
        versionProvider = Commands.VersionLine.class,
        footer = {
            "  flip demo --pair   runs two servers and a witness on this machine",
            "  flip init          configures a cluster of your own",
            "  flip drain web1    moves everything off web1, until `flip undrain web1`",
            "  flip help status   explains a command, with an example"
        })
public final class Commands implements Runnable {
    /** Options that may also stand before the command. Each has a value. */
    private static final Set<String> CLIENT_OPTIONS =
            Set.of("-s", "--socket", "-u", "--url", "--token-file", "--ca-file");

    private static final int HELP_COLUMNS = 80;

    /** The commands, as the help groups them. */
    private static final ImmutableListMultimap<String, String> GROUPS = ImmutableListMultimap.<String, String>builder()
            .putAll("Look", "status", "why", "events", "plan", "help")
            .putAll(
                    "Operate",
                    "drain",
                    "undrain",
                    "move",
                    "failback",
                    "disable",
                    "enable",
                    "pause",
                    "resume",
                    "drill",
                    "wait",
                    "elect")
            .putAll(
                    "Configure",
                    "init",
                    "witness",
                    "import",
                    "validate",
                    "apply",
                    "config",
                    "data",
                    "server",
                    "key",
                    "token")
            .putAll("Rescue", "doctor", "recover")
            .putAll("For systemd and developers", "agent", "reload", "release", "demo", "debug")
            .build();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    private Commands() {}

    /** Runs one command on the standard streams, and returns the exit code. */
    public static int run(String[] arguments, AgentRunner agents) {
        return run(arguments, agents, printable(System.out), printable(System.err));
    }

    private static PrintWriter printable(PrintStream stream) {
        PrintWriter plain = new PrintWriter(stream, false, terminalCharset());
        return new PrintWriter(new PrintableWriter(plain)) {
            @Override
            public boolean checkError() {
                return plain.checkError(); // Only the stream knows that its reader is gone.
            }
        };
    }

    /** Runs one command on the given streams, and returns the exit code. */
    public static int run(String[] given, AgentRunner agents, PrintWriter out, PrintWriter err) {
        String[] arguments = commandFirst(List.of(given));
        int code = commandLine(arguments, agents, out, err).execute(arguments);
        out.flush();
        err.flush();
        return code;
    }

    /** Sets up the commands that these arguments may need. Without arguments, those are all. */
    static CommandLine commandLine(String[] arguments, AgentRunner agents, PrintWriter out, PrintWriter err) {
        CommandLine line = new CommandLine(new Commands());
        List<Object> commands =
                new ArrayList<>(List.of(new StatusCommand(), new ReleaseCommand(DefaultPaths.stateDirectory())));
        // Monitoring asks for the status again and again, and each command takes time to set up.
        if (arguments.length == 0 || !List.of("status", "release").contains(arguments[0])) {
            commands.addAll(OrderCommands.all(System.in));
            Collections.addAll(
                    commands,
                    new InitCommand(System.in, () -> TextColors.isTerminal(0)),
                    new ImportCommand(System.in, () -> TextColors.isTerminal(0)),
                    new EventsCommand(),
                    new WhyCommand(),
                    new PlanCommand(),
                    new ElectCommand(),
                    new DoctorCommand(),
                    new ValidateCommand(),
                    new TokenCommand(),
                    new AgentCommand(agents),
                    new RecoverCommand(System.in),
                    new DebugCommand(),
                    new DemoCommand(),
                    new HelpCommand(),
                    new ManualCommand());
        }
        List<String> order = GROUPS.values().asList();
        boolean needsOne = arguments.length > 0 && order.contains(arguments[0]) && !arguments[0].equals("help");
        commands.stream()
                .filter(it -> !needsOne || nameOf(it).equals(arguments[0]))
                .map(it -> it instanceof CommandLine commandLine ? commandLine : new CommandLine(it))
                .sorted(comparingInt(it -> order.indexOf(it.getCommandName())))
                .forEach(line::addSubcommand);
        line.setOut(out)
                .setErr(err)
                .setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF))
                .setExpandAtFiles(false) // A datum may begin with an @.
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setParameterExceptionHandler(
                        (failure, all) -> exitCode(failure.getCommandLine(), reportUsageError(failure, err)))
                .setExecutionExceptionHandler(
                        (failure, command, all) -> exitCode(command, reportFailure(failure, err)));
        addHelp(line);
        // The sections are set on the spec, because the setters of a command line would also change its subcommands.
        Map<String, IHelpSectionRenderer> sections = new LinkedHashMap<>(line.getHelpSectionMap());
        sections.remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        sections.put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, Commands::groups);
        line.getCommandSpec().usageMessage().sectionMap(sections);
        return line;
    }

    private static String nameOf(Object command) {
        return command instanceof CommandLine line
                ? line.getCommandName()
                : command.getClass().getAnnotation(Command.class).name();
    }

    private static String groups(CommandLine.Help help) {
        StringBuilder text = new StringBuilder();
        GROUPS.asMap().forEach((heading, names) -> {
            text.append('\n').append(heading).append(":\n");
            for (String name : names) {
                String purpose = Objects.requireNonNull(help.subcommands().get(name))
                        .commandSpec()
                        .usageMessage()
                        .description()[0];
                text.append(Terminal.labeled("  %-10s".formatted(name), purpose, HELP_COLUMNS))
                        .append('\n');
            }
        });
        return text.toString();
    }

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    /** Turns {@code -s PATH status} into {@code status -s PATH}. */
    private static String[] commandFirst(List<String> given) {
        int command = 0;
        while (command < given.size() && CLIENT_OPTIONS.stream().anyMatch(given.get(command)::startsWith)) {
            command += CLIENT_OPTIONS.contains(given.get(command)) ? 2 : 1;
        }
        List<String> words = new ArrayList<>(given);
        int end = given.contains("--") ? given.indexOf("--") : given.size();
        if (command > 0 && command >= end) {
            return new String[0]; // Without a command, flip shows its help.
        }
        Collections.rotate(words.subList(0, end), -command);
        return words.toArray(String[]::new);
    }

    /** Gives all commands the same shape of help. */
    private static void addHelp(CommandLine line) {
        CommandSpec command = line.getCommandSpec();
        command.mixinStandardHelpOptions(true);
        UsageMessageSpec usage = command.usageMessage();
        usage.width(HELP_COLUMNS)
                .descriptionHeading("%n")
                .parameterListHeading("%n")
                .optionListHeading("%n")
                .commandListHeading("%nCommands:%n")
                .footerHeading("%nExamples:%n");
        if (!usage.exitCodeList().isEmpty()) {
            Map<String, String> codes = new TreeMap<>(comparingInt(Integer::parseInt));
            codes.putAll(usage.exitCodeList());
            codes.putIfAbsent(String.valueOf(exitCode(line, ExitCode.USAGE)), "The command line is wrong.");
            usage.exitCodeListHeading("%nExit codes:%n").exitCodeList(codes);
        }
        line.getSubcommands().values().forEach(Commands::addHelp);
    }

    /** Exit code of a command that has failed. */
    private static int exitCode(CommandLine command, int usual) {
        return command.getCommandSpec().userObject() instanceof StatusCommand ? ExitCode.UNKNOWN : usual;
    }

    private static int reportUsageError(ParameterException failure, PrintWriter err) {
        err.println("flip: " + UsageError.line(failure));
        err.flush();
        return ExitCode.USAGE;
    }

    private static int reportFailure(Exception failure, PrintWriter err) {
        if (failure instanceof CliException expected) {
            String.valueOf(expected.getMessage()).lines().forEach(line -> err.println("flip: " + line));
            err.flush();
            return expected.exitCode();
        }
        // A fault in flip. Its message may quote a hostile file.
        err.print(TextSanitizer.printableTrace(failure));
        return ExitCode.FAILED;
    }

    /** The character set of the terminal, which has only ASCII in a POSIX locale. */
    private static Charset terminalCharset() {
        String name = System.getProperty("stdout.encoding", "");
        if (name.isEmpty()) {
            name = System.getProperty("native.encoding", "");
        }
        return Charset.isSupported(name) && !name.isEmpty() ? Charset.forName(name) : StandardCharsets.UTF_8;
    }

    /** The version of the jar, and its commit. */
    static final class VersionLine implements IVersionProvider {
        @Override
        public String[] getVersion() {
            String commit =
                    FlipVersion.commit().map(id -> " (commit " + id + ")").orElse("");
            return new String[] {"flip " + FlipVersion.ofJar() + commit};
        }
    }
}
