package flip.agent.cli.migrate;

import com.google.common.base.Joiner;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.Terminal;
import flip.agent.cli.common.WitnessOption;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.json.Problem;
import flip.agent.dump.PrivateFile;
import flip.agent.os.IoErrors;
import flip.agent.os.TextSanitizer;
import flip.membership.protocol.Witness;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Translates the configuration of another program. */
@Command(
        name = "import",
        description = {
            "Converts a keepalived or vippy configuration into one for flip.",
            "It lists everything that has no equivalent in flip, with what to do instead. Import once,"
                    + " and copy the result to all servers.",
            "Two servers need a tiebreaker: a witness, or a third server that only votes (an arbiter)."
        },
        exitCodeList = {
            "0:The file is written, and can be used. There may be notes that are good to know.",
            "1:No file is written.",
            "2:The file is written, but you must act before you use it. The first notes say how."
        },
        footer = {
            "  flip import keepalived web1.conf web2.conf \\",
            "      web1=10.0.0.1 web2=10.0.0.2 --witness ssh",
            "  flip import vippy /etc/vippy.conf --arbiter arbiter=10.0.0.3"
        })
public final class ImportCommand implements Callable<Integer> {
    private static final int MIN_VOTERS = 3;
    private static final int ACTION_NEEDED = 2;
    private static final Pattern SERVER = Pattern.compile("([^=/]+)=(.*)");
    private static final String NO_QUORUM = "without a tiebreaker, nothing fails over when a server is lost";

    private enum Source {
        KEEPALIVED,
        VIPPY
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "PROGRAM", description = "keepalived or vippy.")
    private Source source = Source.KEEPALIVED;

    @Parameters(index = "1", paramLabel = "FILE", description = "Its configuration file.")
    private Path file = Path.of("");

    @Parameters(
            index = "2..*",
            paramLabel = "FILE|NAME=IP",
            description = "For keepalived, the files of the other routers, and then all routers in the order"
                    + " of their files. For vippy, the files of the other nodes in the order of `nodes`,"
                    + " and the addresses of nodes whose names are not host names.")
    private List<String> arguments = new ArrayList<>();

    @Mixin
    private final PriorityOptions priorities;

    @Option(
            names = "--arbiter",
            paramLabel = "NAME=IP",
            description = "A server that only votes, and can be a small machine.")
    private Map<String, String> arbiters = new LinkedHashMap<>();

    @Option(names = "--witness", paramLabel = "KIND", description = WitnessOption.DESCRIPTION)
    private Optional<String> witness = Optional.empty();

    @Option(
            names = "--unsafe",
            description =
                    "Write a file for two servers without a witness. When one of them is lost, nothing fails over.")
    private boolean unsafe;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "The new file to write (" + ConfigurationFile.DEFAULT_PATH + ").")
    private Path target = Path.of(ConfigurationFile.DEFAULT_PATH);

    public ImportCommand(InputStream in, BooleanSupplier isTerminal) {
        priorities = new PriorityOptions(in, isTerminal);
    }

    @Override
    public Integer call() throws CliException {
        Translation translation = translated();
        if (!Collections.disjoint(translation.servers().keySet(), arbiters.keySet())) {
            throw failed("the arbiter has the name of another server: give it its own");
        }
        int voters = translation.servers().size() + arbiters.size();
        Witness thirdVote = parseWitness();
        if (!thirdVote.equals(Witness.NONE)) {
            if (voters != 2) {
                throw failed("a witness is for two servers, not for " + voters + ": leave --witness out");
            }
            translation.useWitness(thirdVote);
        } else if (voters < MIN_VOTERS) {
            if (!unsafe) {
                throw failed(NO_QUORUM + ". Add --witness " + WitnessOption.CHOICES
                        + ". Or add --arbiter NAME=IP, or --unsafe to do without a tiebreaker");
            }
            translation.put("quorum", voters); // Without it, a pair refuses to form.
            translation.note(Rank.INFO, "--unsafe", NO_QUORUM + "; `flip recover` then has to be run by hand");
        }
        String json = translation.toJson(arbiters);
        for (Problem problem : ConfigurationFile.read(json, target, new LocalIdSource.Anyone(), true)
                .problems()) {
            if (problem.isError()) {
                throw failed(file + " cannot be translated: " + problem.what() + ". " + problem.remedy());
            }
        }
        Optional<String> script = translation.notifyScript().text();
        write(json, translation.scriptFile(), script);
        PrintWriter out = spec.commandLine().getOut();
        int columns = Terminal.columns();
        boolean needsAction = translation.notes().containsKey(Rank.ACTION);
        out.printf("%s is written%s.%n", target, needsAction ? ", but it is not ready for use" : "");
        translation.notes().forEach((rank, notes) -> {
            out.printf("%n%s:%n", rank.heading());
            notes.forEach(note -> out.println(Terminal.wrapped("  " + note, columns)));
        });
        out.printf("%nCopy the file to each server, and run `flip doctor` there.%n");
        if (script.isPresent()) {
            out.printf(
                    "Copy %s too, into /etc/flip/scripts of each router. It calls the notify scripts.%n",
                    translation.scriptFile());
        }
        if (thirdVote instanceof Witness.Store) {
            out.println(WitnessOption.advice(thirdVote));
        }
        return needsAction ? ACTION_NEEDED : 0;
    }

    /** Reports a wrong value like the other errors of the import, which all say that no file is written. */
    private Witness parseWitness() throws CliException {
        try {
            return witness.isPresent() ? WitnessOption.parse(witness.get()) : Witness.NONE;
        } catch (CliException e) {
            throw failed(String.valueOf(e.getMessage()));
        }
    }

    private Translation translated() throws CliException {
        List<Path> paths = new ArrayList<>(List.of(file));
        Map<String, String> servers = new LinkedHashMap<>();
        for (String argument : arguments) {
            Matcher server = SERVER.matcher(argument);
            if (server.matches()) {
                servers.put(server.group(1), server.group(2));
            } else if (Files.exists(Path.of(argument))) {
                paths.add(Path.of(argument));
            } else {
                throw failed(argument + " is neither NAME=IP nor a file");
            }
        }
        Translation translation = new Translation(target);
        HostFiles files = new HostFiles.Local();
        try {
            if (source == Source.VIPPY) {
                List<String> texts = new ArrayList<>();
                for (Path path : paths) {
                    texts.add(files.readConfiguration(path));
                }
                VippyFile.translate(texts, translation);
            }
            translation.servers().putAll(servers);
            if (source == Source.KEEPALIVED) {
                new KeepalivedFile(paths, files, translation).translate(priorities);
            }
            priorities.verify();
            return translation;
        } catch (IOException e) {
            throw failed(file + " cannot be read: " + IoErrors.reason(e));
        } catch (IllegalArgumentException e) {
            throw failed((source == Source.VIPPY ? Joiner.on(" or ").join(paths) + ": " : "") + e.getMessage());
        }
    }

    /** Writes both files, or none. */
    private void write(String json, Path scriptFile, Optional<String> script) throws CliException {
        try {
            create(target, json);
            if (script.isPresent()) {
                createScript(scriptFile, script.get());
            }
        } catch (FileAlreadyExistsException e) {
            throw failed(e.getFile() + " already exists: remove it, or choose another file with -o");
        } catch (IOException e) {
            throw failed(target + " cannot be written: " + IoErrors.reason(e)
                    + ": run this as root, or choose another file with -o");
        }
    }

    private void createScript(Path path, String text) throws IOException {
        try {
            Files.createDirectories(
                    path.resolveSibling(""),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
            create(path, text);
            // Arguments may be passwords.
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
        } catch (IOException e) {
            Files.delete(target);
            throw e;
        }
    }

    private static void create(Path path, String text) throws IOException {
        try (OutputStream out = PrivateFile.create(path)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
    }

    private static CliException failed(String why) {
        return new CliException(ExitCode.FAILED, TextSanitizer.printableJson(why) + "\nno file is written");
    }
}
