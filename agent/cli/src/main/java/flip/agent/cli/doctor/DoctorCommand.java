package flip.agent.cli.doctor;

import com.google.common.base.Splitter;
import com.google.gson.GsonBuilder;
import flip.agent.api.StatusReport;
import flip.agent.cli.common.AdminClient;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.ServerOptions;
import flip.agent.cli.common.Terminal;
import flip.agent.cli.common.TextColors;
import flip.agent.cli.doctor.Finding.Level;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.edit.ConfigDifferences;
import flip.agent.config.json.Problem;
import flip.agent.config.value.Settings;
import flip.agent.config.value.WatchedAddresses;
import flip.agent.control.file.StartSettings;
import flip.agent.health.BuiltInCheck;
import flip.systems.catalog.AddressTools;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.command.ConfigPolicy;
import flip.systems.diagnosis.ProblemCode;
import java.io.PrintWriter;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Checks whether this host is ready for its configuration. */
@Command(
        name = "doctor",
        description = {
            "Checks whether this host is ready for its configuration.",
            "Prints one line for each check, followed by what to do if something is wrong. It changes"
                    + " nothing, except that it writes some small test objects to a storage witness. Run it as the"
                    + " agent's user, and if possible while the agent is running, because only the agent knows"
                    + " whether it can reach the other servers."
        },
        exitCodeList = {"0:No check failed. There may be warnings.", "1:A check failed."},
        footer = "  flip doctor")
public final class DoctorCommand implements Callable<Integer> {
    /** Width of level and check. A longer name gets a line of its own. */
    private static final int LABEL_COLUMNS = 24;

    private static final Splitter COLONS = Splitter.on(':').omitEmptyStrings();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Option(
            names = {"-s", "--socket"},
            paramLabel = "SOCKET",
            description = "The agent's management socket (by default, the one in the configuration).")
    private Optional<Path> socket = Optional.empty();

    @Option(
            names = "--json",
            description = "Print JSON: {\"findings\": [{\"level\", \"check\", \"found\", \"remedy\"}, ...]}.")
    private boolean json;

    @Option(names = "--test-alert", description = "Also send a test alert through the `alert` hook.")
    private boolean testAlert;

    @Override
    public Integer call() throws SocketException, InterruptedException {
        ReadResult readResult = StartSettings.read(server.config(), LocalIdSource.of(server.id()));
        List<Finding> findings = new ArrayList<>();
        if (readResult instanceof ReadResult.Accepted accepted
                && accepted.settings().fileErrors().isEmpty()) {
            findings.addAll(of(accepted.settings()));
        } else {
            String errors = readResult instanceof ReadResult.Accepted member
                    ? Problem.errors(member.settings().fileErrors())
                    : readResult.errors();
            for (String line : errors.lines().toList()) {
                findings.add(Finding.fail(
                        "configuration",
                        line,
                        Files.isReadable(server.config())
                                ? "correct the file; `flip validate` shows where the error is"
                                : ""));
            }
        }
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(json(findings));
        } else {
            lines(findings, TextColors.ofOutput(), Terminal.bounded(Terminal.columns()))
                    .forEach(out::println);
        }
        out.flush();
        boolean failed = findings.stream().anyMatch(each -> each.level() == Level.FAIL);
        return failed ? ExitCode.FAILED : 0;
    }

    private List<Finding> of(Settings settings) throws SocketException, InterruptedException {
        List<Finding> findings = new ArrayList<>();
        findings.add(Finding.ok("configuration", server.config() + " is valid, and this host is " + settings.self()));
        for (Problem warning : settings.warnings()) {
            findings.add(
                    warning.isUnsafe()
                            ? Finding.fail("configuration", warning.line(), "")
                            : Finding.warn("configuration", warning.line(), "correct the file"));
        }
        Optional<StatusReport> agent = agent(settings, findings);
        agent.ifPresent(report -> findings.addAll(HelperCheck.ofAgent(report.problems())));
        agent.ifPresent(report -> findings.addAll(monitoring(report)));
        findings.addAll(UsersCheck.ofFile(server.config(), settings));
        agent.ifPresent(report -> findings.addAll(UsersCheck.ofAgent(report)));
        List<SystemSpec> systems = settings.clusterSpec().systems().values().stream()
                .filter(spec -> spec.servers().contains(settings.self()))
                .toList();
        List<SystemSpec> addresses =
                systems.stream().filter(DoctorCommand::usesOurTools).toList();
        HostCheck hostCheck = new HostCheck(addresses, path());
        findings.addAll(hostCheck.findings());
        boolean needsHelper =
                systems.stream().anyMatch(spec -> spec.has(Step.JOB) || (spec.has(Step.DRIVER) && usesOurTools(spec)));
        if (needsHelper || !addresses.isEmpty()) {
            Finding helper = HelperCheck.finding(needsHelper, !addresses.isEmpty());
            findings.add(helper);
            if (helper.level() != Finding.Level.OK) {
                findings.addAll(hostCheck.announcers());
            }
        }
        findings.addAll(
                OtherInterfacesCheck.findings(WatchedAddresses.all(settings.clusterSpec(), settings.self()), agent));
        List<Finding> faults = new FaultCheck(settings).findings();
        findings.addAll(faults);
        findings.addAll(JobsCheck.findings(systems, agent, faults));
        findings.addAll(new SystemsCheck(systems, settings, agent).findings());
        findings.addAll(KernelCheck.findings(systems, settings.self()));
        if (agent.isEmpty()) { // A running agent finds address conflicts and failing checks by itself.
            findings.addAll(NeighboursCheck.findings(systems, settings));
            findings.addAll(failingChecks(systems));
        } else {
            findings.addAll(KeepalivedCheck.findings(systems));
        }
        Settings inForce = StartSettings.inForce(settings);
        if (agent.isEmpty()) { // A running agent reports the difference by itself.
            drift(settings, inForce).ifPresent(findings::add);
        }
        findings.addAll(new MembersCheck(settings, inForce, agent).findings());
        findings.addAll(StoreCheck.ofFile(server.config(), settings));
        findings.addAll(StoreNameCheck.OF_THIS_HOST.findings(settings));
        StoreNameCheck.OF_THIS_HOST
                .storeHost(settings)
                .ifPresent(host -> findings.addAll(StoreRouteCheck.findings(systems, host)));
        agent.ifPresent(report -> findings.addAll(StoreCheck.ofAgent(report)));
        findings.addAll(AlertCheck.findings(server.config(), settings, testAlert));
        findings.addAll(GatewayCheck.findings(settings, agent));

        findings.add(new DiskCheck(
                        settings.dataDir(),
                        settings.clusterSpec().configuration().timing().guard())
                .finding());
        findings.addAll(new ServiceCheck(agent, SandboxCheck.of(settings)).findings());
        return findings;
    }

    /** These are only warnings, because the service may be meant to start later. A role check fails on a replica. */
    private static List<Finding> failingChecks(List<SystemSpec> systems) throws InterruptedException {
        List<Finding> findings = new ArrayList<>();
        for (SystemSpec spec : systems) {
            for (HealthCheck check : spec.supervision().health()) {
                if (!check.role()) {
                    BuiltInCheck.tryOnce(check)
                            .ifPresent(why -> findings.add(Finding.warn(
                                    "health check",
                                    "%s of system %s fails: %s"
                                            .formatted(
                                                    check.nameAmong(
                                                            spec.supervision().health()),
                                                    spec.name(),
                                                    why),
                                    "start the service, or correct the check")));
                }
            }
        }
        return findings;
    }

    /** Finds the differences between the file and the configuration that an earlier run has left. */
    private static Optional<Finding> drift(Settings file, Settings inForce) {
        List<String> differences = ConfigDifferences.paths(
                inForce.clusterSpec().configuration().text(),
                file.clusterSpec().configuration().text());
        if (differences.isEmpty() || ConfigPolicy.isNewer(file.clusterSpec(), inForce.clusterSpec())) {
            return Optional.empty();
        }
        return Optional.of(Finding.warn(
                "configuration",
                ("the agent will use the active configuration that it has stored in %s, and not"
                                + " this file. They differ in %s")
                        .formatted(file.dataDir(), ConfigDifferences.sentence(differences)),
                "to use this file, run `flip apply` once the agent has started. To begin a new"
                        + " cluster instead, empty that directory on all servers"));
    }

    private static boolean usesOurTools(SystemSpec spec) {
        return WatchedAddresses.isBuiltIn(spec)
                || AddressTools.isDown(spec.firstStep().name(Verb.DOWN));
    }

    /** Only the running agent knows whether its HTTP port, certificate and syslog work. */
    private static List<Finding> monitoring(StatusReport report) {
        // The code of a later version is null, which Set.of refuses to look for.
        Set<ProblemCode> codes = EnumSet.of(
                ProblemCode.ALERT_FAILED,
                ProblemCode.HTTP_UNAVAILABLE,
                ProblemCode.CERTIFICATE_EXPIRED,
                ProblemCode.CERTIFICATE_EXPIRING,
                ProblemCode.SYSLOG_UNREACHABLE);
        return Stream.concat(report.problems().stream(), report.warnings().stream())
                .filter(it -> codes.contains(it.code()))
                .map(it -> Finding.warn("monitoring", it.message(), it.remedy()))
                .toList();
    }

    /** The status of the agent that runs here, from any of the sockets that it may have. */
    private Optional<StatusReport> agent(Settings settings, List<Finding> findings) {
        List<Path> sockets = socket.map(List::of)
                .orElseGet(
                        () -> List.of(settings.adminSocket(), settings.dataDir().resolve("flip.sock")));
        List<String> errors = new ArrayList<>();
        Optional<String> otherAgent = Optional.empty();
        for (Path each : sockets) {
            try {
                StatusReport report = new AdminClient(each).status();
                if (report.server().equals(settings.self().value())) {
                    findings.add(Finding.ok(
                            "agent", "is running as process " + report.agent().pid()));
                    return Optional.of(report);
                }
                otherAgent = Optional.of("the agent at " + each + " belongs to server " + report.server());
            } catch (CliException e) {
                errors.add(String.valueOf(e.getMessage()));
            }
        }
        findings.add(
                otherAgent.isEmpty() && isUnused(settings.dataDir())
                        ? Finding.ok(
                                "agent",
                                "has not run here yet. Run `flip doctor` again once it has started, for more checks")
                        : Finding.warn(
                                "agent",
                                "is not running: " + otherAgent.orElseGet(() -> errors.get(0)),
                                "run `flip doctor` again while the agent is running, because some"
                                        + " checks need it"));
        return Optional.empty();
    }

    /** An agent makes files in its data_dir as soon as it starts. */
    private static boolean isUnused(Path dataDir) {
        String[] names = dataDir.toFile().list();
        return names == null ? Files.notExists(dataDir) : names.length == 0;
    }

    /** The folders in which programs are looked up, by scripts, too. */
    private static List<Path> path() {
        String path = Optional.ofNullable(System.getenv("PATH")).orElse("/usr/bin:/bin");
        return COLONS.splitToStream(path + ":/usr/sbin:/sbin").map(Path::of).toList();
    }

    private static String json(List<Finding> findings) {
        return new GsonBuilder()
                .disableHtmlEscaping()
                .setPrettyPrinting()
                .create()
                .toJson(Map.of("findings", findings));
    }

    static List<String> lines(List<Finding> findings, TextColors colors, int columns) {
        List<String> lines = new ArrayList<>();
        String margin = " ".repeat(Math.min(LABEL_COLUMNS, columns / 3));
        for (Finding each : findings) {
            String level = switch (each.level()) {
                case OK -> colors.good("ok  ");
                case WARN -> colors.warning("warn");
                case FAIL -> colors.bad("fail");
            };
            String label = level + "  " + colors.strong(each.check());
            if (Terminal.width(label) + 2 > margin.length()) {
                lines.add(label);
                label = "";
            }
            lines.add(Terminal.labeled(label + margin.substring(Terminal.width(label)), each.found(), columns));
            if (!each.remedy().isEmpty()) {
                lines.add(Terminal.labeled(margin + "-> ", each.remedy(), columns));
            }
        }
        return lines;
    }
}
