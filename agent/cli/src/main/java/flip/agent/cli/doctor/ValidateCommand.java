package flip.agent.cli.doctor;

import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ConfigText;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.Terminal;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.guarantees.Guarantees;
import flip.agent.config.host.FileOnHost;
import flip.agent.config.host.HostFault;
import flip.agent.config.json.Problem;
import flip.agent.config.json.Problems;
import flip.agent.config.value.Settings;
import flip.agent.config.value.SizeLimit;
import flip.agent.control.file.StartSettings;
import flip.systems.catalog.ClusterSpec;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Checks a configuration. */
@Command(
        name = "validate",
        description = {
            "Checks a configuration file, and shows what it guarantees.",
            "All problems are reported at once, each with its place in the file and a way to fix it."
        },
        exitCodeList = {"0:The configuration can be used.", "1:It cannot be used, or is unsafe."},
        footer = {"  flip validate", "  flip validate --strict new.json", "  flip validate --offline flip.json"})
public final class ValidateCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            paramLabel = "FILE",
            arity = "0..1",
            description = "The configuration file. Default: " + ConfigurationFile.DEFAULT_PATH + ".")
    private Path file = Path.of(ConfigurationFile.DEFAULT_PATH);

    @Option(names = "--strict", description = "Also reject settings that have no effect, such as a needless fence.")
    private boolean strict;

    @Option(
            names = "--offline",
            description = "Check only the text of the file, for example in a CI pipeline. The cluster key,"
                    + " programs, users and interfaces that it refers to need not exist on this host.")
    private boolean offline;

    @Override
    public Integer call() throws CliException, IOException {
        if (offline) {
            return checkOffline();
        }
        ReadResult readResult = ConfigurationFile.read(file, new LocalIdSource.Anyone(), strict);
        PrintWriter err = spec.commandLine().getErr();
        if (!readResult.problems().isEmpty()) {
            err.println(readResult.report());
            err.flush();
        }
        if (readResult instanceof ReadResult.Accepted accepted) {
            Settings settings = accepted.settings();
            requireSize(settings.clusterSpec(), () -> StartSettings.active(settings.dataDir(), Optional.empty()));
            List<Problem> missing = missing(settings);
            missing.forEach(problem -> err.println(problem.report()));
            err.flush();
            if (missing.stream().anyMatch(Problem::isError)) {
                return ExitCode.FAILED;
            }
            return conclude(settings.clusterSpec(), accepted.problems(), "can be used");
        }
        return ExitCode.FAILED;
    }

    private int checkOffline() throws CliException {
        Problems problems = ConfigText.read(file, strict, ExitCode.FAILED);
        Optional<ClusterSpec> clusterSpec = ConfigurationFile.checkOffline(problems);
        PrintWriter err = spec.commandLine().getErr();
        problems.all().forEach(problem -> err.println(problem.report()));
        err.flush();
        if (clusterSpec.isEmpty()) {
            return ExitCode.FAILED;
        }
        requireSize(clusterSpec.get(), Optional::empty);
        return conclude(
                clusterSpec.get(), problems.all(), "is valid; the cluster key and the servers were not checked");
    }

    private void requireSize(ClusterSpec clusterSpec, Supplier<Optional<ClusterSpec>> active) throws CliException {
        Optional<String> why = SizeLimit.whyTooLarge(clusterSpec, active);
        if (why.isPresent()) {
            throw new CliException(ExitCode.FAILED, file + " " + why.get());
        }
    }

    /** Prints the verdict on a file without errors, and what the file promises. */
    private int conclude(ClusterSpec clusterSpec, List<Problem> problems, String verdict) {
        if (problems.stream().anyMatch(Problem::isUnsafe)) {
            spec.commandLine().getErr().println(file + " is unsafe: flip will not form a new cluster with it");
            return ExitCode.FAILED;
        }
        PrintWriter out = spec.commandLine().getOut();
        out.println(file + " " + verdict);
        int columns = Terminal.bounded(Terminal.columns());
        Guarantees.of(clusterSpec).sentences().forEach(it -> out.println(Terminal.wrapped(it, columns)));
        return 0;
    }

    private List<Problem> missing(Settings settings) throws IOException {
        if (!Files.isRegularFile(file)) {
            return List.of(); // A pipe cannot be read again, and has no folder of scripts.
        }
        FileOnHost onHost = new FileOnHost(file, settings);
        // The Ansible role validates each changed file on each server, and a standby that has lost an interface must
        // not block an unrelated change.
        List<HostFault> faults = new FaultCheck(settings)
                .faults(
                        onHost.clusterSpec(),
                        onHost.here(),
                        kind -> kind.mayWork() || kind == HostFault.Kind.INTERFACE);
        return Stream.concat(onHost.locate(faults).stream(), onHost.accessWarnings().stream())
                .toList();
    }
}
