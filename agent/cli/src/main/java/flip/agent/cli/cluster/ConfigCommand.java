package flip.agent.cli.cluster;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.gson.JsonParseException;
import flip.agent.api.ApiJson;
import flip.agent.api.ConfigReport;
import flip.agent.api.StatusReport;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.TextColors;
import flip.agent.config.AgreedSpecReader;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.edit.ConfigDifferences;
import flip.agent.config.edit.ConfigEdit;
import flip.agent.config.json.Problems;
import flip.agent.config.json.SecretMask;
import flip.agent.config.json.TextFile;
import flip.agent.config.value.Settings;
import flip.agent.control.keys.ClusterKeys;
import flip.agent.os.FileAccess;
import flip.agent.os.ShellQuoting;
import flip.agent.os.TextSanitizer;
import flip.agent.script.ProgramAllowlist;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Program;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints the configuration in force, or writes it into this server's file. */
@Command(
        name = "config",
        description = {
            "Prints the active configuration, or saves it to flip.json.",
            "The active configuration is the one on which the cluster last agreed. Commands such as `flip"
                    + " data add` change it without touching flip.json, so the two can differ. The output leaves out"
                    + " the cluster key and the settings that are local to one server, but it has any passwords"
                    + " that are in a program's arguments, a URL or a `config`. Only --diff hides those."
        },
        exitCodeList = {
            "0:The configuration was printed or saved. With --diff: there is no difference.",
            "1:This server has not joined a cluster, or its file cannot be written. With --diff: there are"
                    + " differences.",
            "2:With --diff: this server has not joined a cluster, or the file has errors.",
            "3:No agent answers."
        },
        footer = {"  flip config", "  flip config --diff", "  flip config --save"})
final class ConfigCommand implements Callable<Integer> {
    private static final String PATH = "/v1/config";

    @Option(
            names = "--save",
            description = "Write the active configuration into this server's flip.json, keeping its local"
                    + " settings. The current cluster key replaces the old one, in flip.json or in its"
                    + " key_file. Asks first if this would add a program to the file.")
    private boolean save;

    @Option(
            names = "--diff",
            arity = "0..1",
            paramLabel = "FILE",
            description = "Compare this server's flip.json, or FILE, with the active configuration. + marks what"
                    + " only the file contains, and - marks what it lacks.")
    private Optional<String> diff = Optional.empty();

    @Mixin
    private final ConfirmationPrompt confirmation;

    @Mixin
    private QueryCommand query = new QueryCommand();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    ConfigCommand(InputStream in) {
        confirmation = new ConfirmationPrompt(in);
    }

    @Override
    public Integer call() throws CliException {
        if (diff.isPresent()) {
            return diff(diff.get());
        }
        ConfigReport report = query.ask(PATH, ConfigReport.class);
        if (!save) {
            return query.print(report, List.of(ApiJson.write(report.configuration())));
        }
        query.client().requireTrustedAgent(); // Its answer names the file to be written.
        Path file = Path.of(report.file());
        String errorPrefix = "cannot save into " + file + ": ";
        Path before;
        Optional<Path> keyFile = Optional.empty();
        try {
            String old = TextFile.read(file);
            ConfigEdit edit = new ConfigEdit(old).clusterPartOf(report.configuration());
            Optional<List<String>> secrets = newSecrets(edit.text(), report);
            secrets.ifPresent(edit::secrets);
            String text = TextSanitizer.printableJson(edit.text());
            requireAllInEffect(ApiJson.write(report.configuration()));
            requireNotNewer(old, report);
            requireSameDataDir(old, text, report);
            requireSameId(old, text, report);
            confirmPrograms(old, ApiJson.write(report.configuration()));
            if (text.equals(old) && secrets.isEmpty()) {
                // A second save would otherwise replace the copy that has the edits which the first one has removed.
                String message = file + " matches the active configuration";
                return query.print(Map.of("message", message, "undo", ""), List.of(message));
            }
            Path real = file.toRealPath();
            before = real.resolveSibling(real.getFileName() + ".old");
            // A later chmod of the file would miss the copy, so that is private from the start.
            write(before, old, real, PosixFilePermissions.fromString("rw-------"));
            if (secrets.isPresent() && edit.keyFile().isPresent()) {
                Path key =
                        FileAccess.folderOf(file).resolve(edit.keyFile().get()).toRealPath();
                write(key, secrets.get().get(0) + "\n", key, Files.getPosixFilePermissions(key));
                keyFile = Optional.of(key);
            }
            write(real, text, real, Files.getPosixFilePermissions(real));
        } catch (TextFile.UnreadableFileException e) {
            throw new CliException(ExitCode.FAILED, errorPrefix + e.getMessage() + ". " + e.remedy());
        } catch (JsonParseException | IllegalStateException e) {
            throw new CliException(
                    ExitCode.FAILED, errorPrefix + "it is not a JSON object; `flip validate` shows where the error is");
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, errorPrefix + e);
        }
        String message = file + " matches the active configuration"
                + keyFile.map(it -> ", and " + it + " contains the cluster key").orElse("");
        String undo = ShellQuoting.line("mv", before.toString(), file.toString());
        return query.print(Map.of("message", message, "undo", undo), List.of(message + ". To undo: " + undo));
    }

    /** The keys that {@code flip key} has put in force, if the file has others. No answer of the agent has a secret. */
    private static Optional<List<String>> newSecrets(String text, ConfigReport report) throws IOException {
        Optional<Settings> settings = settings(text, report, new LocalIdSource.Named(report.server()));
        if (settings.isEmpty()) {
            return Optional.empty();
        }
        List<String> own = settings.get().keys().values();
        return ClusterKeys.stored(settings.get().dataDir())
                .filter(it -> !it.containsAll(own) || !own.get(0).equals(it.get(0)));
    }

    /** Has the exit codes of diff(1). */
    private int diff(String named) throws CliException {
        if (save) {
            throw new CliException(ExitCode.USAGE, "give --diff or --save, not both");
        }
        ConfigReport report = query.ask(PATH, ConfigReport.class, ExitCode.NOT_COMPARED);
        Path file = Path.of(named.isEmpty() ? report.file() : named);
        List<String> differences = ConfigDifferences.lines(
                report.configuration().toString(),
                ClusterPartReader.read(file, spec.commandLine().getErr(), ExitCode.NOT_COMPARED));
        query.print(
                ImmutableMap.of("file", file.toString(), "differences", differences),
                differences.isEmpty()
                        ? List.of(file + " matches the active configuration")
                        : Stream.concat(Stream.of("--- active", "+++ " + file), differences.stream())
                                .toList());
        return differences.isEmpty() ? 0 : ExitCode.DIFFERENT;
    }

    /** A server that is cut off may not know the configuration in force. Its newer file may be its way back. */
    private void requireNotNewer(String old, ConfigReport report) throws CliException {
        long known = AgreedSpecReader.forAnyServer()
                .read(ApiJson.write(report.configuration()))
                .configuration()
                .version();
        if (settings(old, report, new LocalIdSource.Named(report.server()))
                .filter(it -> it.clusterSpec().configuration().version() > known)
                .isEmpty()) {
            return;
        }
        StatusReport.Quorum quorum = query.client().status().quorum();
        if (quorum.have() < quorum.need()) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot save: this server has no quorum, and its file is newer than the configuration"
                            + " that it knows. Run `flip config --save` on a server that has a quorum");
        }
    }

    /**
     * The default data_dir depends on whether another server has this address. In another one, the agent would have
     * forgotten its promises and its keys.
     */
    private static void requireSameDataDir(String old, String text, ConfigReport report) throws CliException {
        Optional<Path> before = dataDir(old, report);
        Optional<Path> after = dataDir(text, report);
        if (before.isPresent() && after.isEmpty()) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot save: this server would not start with that file. Is it still in the"
                            + " configuration? `flip config > new.json; flip apply --dry-run new.json` shows any"
                            + " other errors");
        }
        if (before.isPresent() && !after.equals(before)) {
            throw new CliException(
                    ExitCode.FAILED,
                    ("cannot save: a server with the same IP address was added or removed, so the default"
                                    + " data_dir would change. First add \"data_dir\": \"%s\" to %s")
                            .formatted(before.get(), report.file()));
        }
    }

    /** Without an id in the file, an agent takes the server with the name or the address of its host. */
    private static void requireSameId(String old, String text, ConfigReport report) throws CliException {
        LocalIdSource atStart = LocalIdSource.of(Optional.empty());
        Optional<ServerId> self = Optional.of(new ServerId(report.server()));
        Optional<ServerId> after = settings(text, report, atStart).map(Settings::self);
        // An agent that is started with its id needs neither file to tell it.
        if (!after.equals(self) && !after.equals(settings(old, report, atStart).map(Settings::self))) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot save: the agent could no longer tell which server it is. First add \"id\": \"%s\" to %s"
                            .formatted(report.server(), report.file()));
        }
    }

    private static Optional<Path> dataDir(String text, ConfigReport report) {
        return settings(text, report, new LocalIdSource.Named(report.server())).map(Settings::dataDir);
    }

    private static Optional<Settings> settings(String text, ConfigReport report, LocalIdSource self) {
        return ConfigurationFile.read(text, Path.of(report.file()), self, false) instanceof ReadResult.Accepted accepted
                ? Optional.of(accepted.settings())
                : Optional.empty();
    }

    /** A part without effect could hide a program, until a later edit gives it one. */
    private static void requireAllInEffect(String inForce) throws CliException {
        try {
            AgreedSpecReader.forAnyServer().check(new Problems("the active configuration", inForce, true));
        } catch (IllegalArgumentException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot save: "
                            + TextSanitizer.printable(String.valueOf(e.getMessage()))
                            + " Review it with `flip config`, and fix it with `flip apply`");
        }
    }

    /** The file decides which programs a server offers. Anybody with the key can name one. */
    private void confirmPrograms(String old, String inForce) throws CliException, IOException {
        Set<Program> added = addedPrograms(read(old), read(inForce).orElseThrow());
        if (!added.isEmpty()) {
            PrintWriter err = spec.commandLine().getErr();
            err.println("These programs are new in the file. Once it is saved, they may run as root:");
            // Whoever is asked has to see the arguments. Otherwise they would only end up in the log of a script.
            boolean isAsked = confirmation.asks() && TextColors.isTerminal(0);
            added.stream()
                    .map(program -> commandLine(program, isAsked))
                    .sorted()
                    .forEach(line -> err.println("  " + TextSanitizer.printable(line)));
            confirmation.require("Do you know and trust each of them?");
        }
    }

    private static String commandLine(Program program, boolean withArguments) {
        return withArguments
                ? String.join(" ", Lists.transform(program.words(), ShellQuoting::quoted))
                : SecretMask.inProgram(String.join(" ", program.words()));
    }

    /** The absolute paths, and the programs with arguments, that a file would newly allow. */
    private static Set<Program> addedPrograms(Optional<ClusterSpec> old, ClusterSpec next) {
        Set<Program> known = old.stream().flatMap(ProgramAllowlist::programsIn).collect(Collectors.toSet());
        // A program that was only a job is new as a script or a hook, because the cluster then chooses its arguments.
        Set<String> newPaths = Sets.difference(
                ProgramAllowlist.pathsIn(next),
                old.map(ProgramAllowlist::pathsIn).orElse(Set.of()));
        return ProgramAllowlist.programsIn(next)
                .filter(it -> it.name().startsWith("/") || !it.arguments().isEmpty())
                .filter(it -> !known.contains(it) || newPaths.contains(it.name()))
                .collect(Collectors.toSet());
    }

    /** Returns nothing for a broken text. */
    private static Optional<ClusterSpec> read(String text) {
        try {
            return Optional.of(AgreedSpecReader.forAnyServer().read(text));
        } catch (IllegalArgumentException broken) {
            return Optional.empty();
        }
    }

    /** Writes a file atomically, with the owner and group of {@code like}. The text has the key. */
    private static void write(Path file, String text, Path like, Set<PosixFilePermission> mode) throws IOException {
        PosixFileAttributes wanted = Files.readAttributes(like, PosixFileAttributes.class);
        Path temporary = Files.createTempFile(file.resolveSibling(""), ".flip", ".json");
        try {
            Files.writeString(temporary, text, StandardOpenOption.SYNC);
            PosixFileAttributeView view = Files.getFileAttributeView(temporary, PosixFileAttributeView.class);
            view.setOwner(wanted.owner());
            view.setGroup(wanted.group());
            view.setPermissions(mode);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
