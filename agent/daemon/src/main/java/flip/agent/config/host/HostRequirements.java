package flip.agent.config.host;

import flip.agent.config.json.Located;
import flip.agent.config.json.Problem;
import flip.agent.config.json.Problems;
import flip.agent.config.json.SourcePosition;
import flip.agent.config.json.TextFile;
import flip.agent.config.read.ClusterReader;
import flip.agent.config.read.JsonFields;
import flip.agent.config.value.Settings;
import flip.agent.config.value.WrittenAddresses;
import flip.agent.config.value.WrittenCluster;
import flip.agent.config.value.WrittenCluster.WrittenCheck;
import flip.agent.config.value.WrittenCluster.WrittenSystem;
import flip.agent.os.FileAccess;
import flip.agent.os.Interfaces;
import flip.agent.unit.Systemctl;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Program;
import flip.systems.catalog.SystemSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the steps, checks, jobs and hooks that cannot work on this host. Only commands use this class. An agent starts
 * despite such a fault, and is unfit.
 */
public final class HostRequirements {
    private static final Pattern INTERPRETER =
            Pattern.compile("(.*/)?((ba|da|k|z)?sh|python[\\d.]*|perl|ruby|node|php)");

    /** What a configuration can ask of a host by name. */
    public enum Need {
        PROGRAM,
        INTERFACE,
        PLUGIN
    }

    private final Path file;
    private final Settings settings;
    private final Problems problems;

    /** The servers that have an address of this host. */
    private final List<ServerId> here;

    private final Optional<ServerId> self;
    private final Optional<JsonFields> fields;

    private HostRequirements(Path file, Settings settings) throws IOException {
        String text;
        try {
            text = TextFile.read(file);
        } catch (TextFile.UnreadableFileException e) {
            throw new IOException(e.getMessage(), e);
        }
        this.file = file;
        this.settings = settings;
        this.problems = new Problems(file.toString(), text, false);
        this.here = settings.clusterSpec().configuration().roster().servers().stream()
                .filter(server -> server.hosts().stream().anyMatch(Interfaces::hasAddress))
                .map(Server::id)
                .toList();
        this.self = here.size() == 1 ? Optional.of(here.get(0)) : Optional.empty();
        // What the readers find was reported when the settings were read, so it goes to a list of its own.
        this.fields = JsonFields.ofFile(problems.separateList());
    }

    /**
     * Returns an error for each missing thing, and a warning for a user with too much access. Systems count unless this
     * host is known not to carry them.
     *
     * @param file a file that was accepted with these settings
     * @param whyNot tells why the program, interface or plugin of that name is of no use here
     */
    public static List<Problem> of(Path file, Settings settings, BiFunction<Need, String, Optional<String>> whyNot)
            throws IOException {
        HostRequirements host = new HostRequirements(file, settings);
        host.fields.ifPresent(it -> host.checkNeeds(it, whyNot));
        return host.checkUsers();
    }

    /** Like {@link #of}, but only for the key "user", and for files that other users can change. */
    public static List<Problem> ofUsers(Path file, Settings settings) throws IOException {
        return new HostRequirements(file, settings).checkUsers();
    }

    private List<WrittenSystem> systemsHere(WrittenCluster cluster) {
        return cluster.systems().stream()
                .filter(it -> {
                    SystemSpec spec =
                            settings.clusterSpec().systems().get(it.spec().name());
                    return spec != null && (here.isEmpty() || !Collections.disjoint(here, spec.servers()));
                })
                .toList();
    }

    private void checkNeeds(JsonFields top, BiFunction<Need, String, Optional<String>> whyNot) {
        ClusterReader reader = new ClusterReader(top);
        WrittenCluster cluster = reader.read(self); // A server may have its own interface.
        List<Located<Program>> programs =
                new ArrayList<>(cluster.witnessProgram().stream().toList());
        if (settings.alert().isPresent()) {
            programs.add(new Located<>(settings.alert(), cluster.positions().of("alert")));
        }
        for (WrittenSystem system : systemsHere(cluster)) {
            programs.addAll(system.programs());
            system.resourceAgents().forEach(it -> report(it.position(), whyNot.apply(Need.PROGRAM, it.value())));
            system.health().forEach(it -> checkHealthCheck(it, whyNot));
            system.spec()
                    .supervision()
                    .verification()
                    .serviceCheck()
                    .ifPresent(it -> checkCaFile(it, system.positions().of("check")));
            if (system.spec().unit().isPresent()) {
                String remedy = Systemctl.isAvailable()
                        ? ""
                        : "If the file is for another host, check it with `flip validate --offline`.";
                UnitRequirements.faultOfUnits(system.spec())
                        .ifPresent(it -> problems.error(system.positions().of("unit"), it, remedy));
            }
        }
        for (Located<Program> it : programs) {
            report(
                    it.position(),
                    whyNot.apply(Need.PROGRAM, it.value().name())
                            .or(() -> WrappedProgram.whyNotStartable(it.value().words(), self)));
        }
        self.ifPresent(it -> checkAddresses(reader.addresses(), HostAddress.unusable(cluster.specs(), it)));
    }

    private void checkHealthCheck(WrittenCheck written, BiFunction<Need, String, Optional<String>> whyNot) {
        HealthCheck check = written.check();
        Optional<String> why = switch (check.kind()) {
            case INTERFACE -> whyNot.apply(Need.INTERFACE, check.target());
            case PLUGIN -> whyNot.apply(Need.PLUGIN, check.target());
            case COMMAND -> Optional.empty(); // It is among the programs of its system.
            case HTTP, TCP, PROCESS, PING, FILE -> Optional.empty();
        };
        report(written.target(), why);
        checkCaFile(check, written.positions().of("ca_file"));
    }

    private void checkCaFile(HealthCheck check, SourcePosition position) {
        String caFile = check.http().caFile();
        if (!caFile.isEmpty() && (Files.notExists(Path.of(caFile)) || Files.isDirectory(Path.of(caFile)))) {
            problems.error(
                    position,
                    "this host has no file " + caFile,
                    "Copy the certificate of the CA there, in PEM format.");
        }
    }

    private void checkAddresses(WrittenAddresses addresses, Map<DatumName, String> unusable) {
        for (WrittenAddresses.AddressSystem system : addresses.systems()) {
            system.addresses()
                    .forEach(it -> report(
                            it.position(), Optional.ofNullable(unusable.get(new DatumName(system.name(), it.id())))));
        }
    }

    private void report(SourcePosition position, Optional<String> fault) {
        fault.ifPresent(it -> problems.error(position, it, ""));
    }

    private List<Problem> checkUsers() {
        checkOwners();
        fields.ifPresent(top -> {
            Path keyFile = top.text("key_file", "")
                    .map(FileAccess.folderOf(file)::resolve)
                    .orElse(file.toAbsolutePath());
            systemsHere(new ClusterReader(top).read(self))
                    .forEach(new UserAccess(keyFile, settings.adminSocket(), problems)::check);
        });
        return problems.all();
    }

    /**
     * Warns of each user who can make the agent run their code, by changing the file or one of its programs. These are
     * only warnings, because an agent that refused such a file after an upgrade would cause an outage.
     */
    private void checkOwners() {
        Set<Path> programs = new TreeSet<>();
        files(settings.scriptsDirs().programs()).forEach(programs::add);
        for (Program program : settings.programsInFile()) {
            files(program.words()).filter(Files::isExecutable).forEach(programs::add);
            // An interpreter also runs a script that is not executable. The arguments of other programs are only data.
            if (program.words().stream().anyMatch(INTERPRETER.asMatchPredicate())) {
                files(program.words())
                        .filter(it -> !Files.isExecutable(it))
                        .findFirst()
                        .ifPresent(programs::add);
            }
        }
        warnIfOpen(file, Path.of("/"), "and thereby choose what the agent runs");
        programs.forEach(it -> warnIfOpen(it, file, "which the agent runs with its own privileges"));
    }

    /** Returns the words that are the absolute path of a regular file. */
    private static Stream<Path> files(Collection<String> words) {
        return words.stream()
                .filter(it -> it.startsWith("/") && !it.contains("\0"))
                .map(Path::of)
                .filter(Files::isRegularFile);
    }

    private void warnIfOpen(Path path, Path trusted, String consequence) {
        FileAccess.findUnsafePart(path, trusted)
                .ifPresent(open -> problems.warning(
                        SourcePosition.WHOLE,
                        "other users can change %s, %s, through %s".formatted(path, consequence, open),
                        "Run `" + open.remedy() + "`."));
    }
}
