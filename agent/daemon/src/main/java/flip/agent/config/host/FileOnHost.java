package flip.agent.config.host;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Streams;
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
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An accepted file, read again as it applies to this host. It finds the line of each {@link HostFault}, and the users
 * who have too much access.
 */
public final class FileOnHost {
    private static final Pattern INTERPRETER =
            Pattern.compile("(.*/)?((ba|da|k|z)?sh|python[\\d.]*|perl|ruby|node|php)");

    private final Path file;
    private final Settings settings;
    private final Problems problems;
    private final List<ServerId> here;
    private final JsonFields fields;
    private final ClusterReader reader;
    private final WrittenCluster cluster;

    /** Reads a file that was accepted with these settings. */
    public FileOnHost(Path file, Settings settings) throws IOException {
        this.file = file;
        this.settings = settings;
        try {
            problems = new Problems(file.toString(), TextFile.read(file), false);
        } catch (TextFile.UnreadableFileException e) {
            throw new IOException(e.getMessage(), e);
        }
        here = settings.clusterSpec().configuration().roster().servers().stream()
                .filter(server -> server.hosts().stream().anyMatch(Interfaces::hasAddress))
                .map(Server::id)
                .toList();
        // What the readers find was reported when the settings were read, so it goes to a list of its own.
        fields = JsonFields.ofFile(problems.separateList()).orElseThrow(this::changed);
        reader = new ClusterReader(fields);
        cluster = reader.read(HostInspector.only(here));
    }

    private IOException changed() {
        return new IOException(file + " has changed while it was being checked");
    }

    /** Returns the servers that have an address of this host. */
    public List<ServerId> here() {
        return here;
    }

    /** Returns the cluster's part, with the settings of this host's server, which may have its own interface. */
    public ClusterSpec clusterSpec() throws IOException {
        return reader.spec(cluster).orElseThrow(this::changed);
    }

    /** Returns the faults as problems at their places in the file. */
    public List<Problem> locate(List<HostFault> faults) {
        Problems located = problems.separateList();
        Supplier<WrittenAddresses> addresses = Suppliers.memoize(reader::addresses);
        for (HostFault fault : faults) {
            SourcePosition position = positions(fault, addresses).findFirst().orElse(SourcePosition.WHOLE);
            if (fault.isError()) {
                boolean lacksSystemd = fault.kind() == HostFault.Kind.UNIT && !Systemctl.isAvailable();
                located.error(
                        position,
                        fault.sentence(),
                        lacksSystemd
                                ? "If the file is for another host, check it with `flip validate --offline`."
                                : "");
            } else {
                located.warning(position, fault.sentence(), "");
            }
        }
        return located.all();
    }

    private Stream<SourcePosition> positions(HostFault fault, Supplier<WrittenAddresses> addresses) {
        String subject = fault.subject();
        List<WrittenSystem> system = cluster.systems().stream()
                .filter(it -> it.spec().name().equals(fault.system()))
                .toList();
        Stream<WrittenCheck> checks = system.stream().flatMap(it -> it.health().stream());
        return switch (fault.kind()) {
            case SCRIPT, PROGRAM, WITNESS, ALERT, BYTE_ORDER_MARK ->
                programs(system)
                        .filter(it -> HostInspector.commandLine(it.value()).equals(subject))
                        .map(Located::position);
            case CHECKED_INTERFACE -> targets(checks, HealthCheck.Kind.INTERFACE, subject);
            case PLUGIN -> targets(checks, HealthCheck.Kind.PLUGIN, subject);
            case CA_FILE ->
                Stream.concat(
                        checks.filter(it -> it.check().http().caFile().equals(subject))
                                .map(it -> it.positions().of("ca_file")),
                        system.stream().map(it -> it.positions().of("check")));
            case USER ->
                system.stream()
                        .flatMap(UserAccess::users)
                        .filter(it -> it.value().toString().equals(subject))
                        .map(Located::position);
            case UNIT -> system.stream().map(it -> it.positions().of("unit"));
            case INTERFACE ->
                addresses(addresses.get(), fault.system())
                        .flatMap(it -> here.stream().map(it.configs()::get).filter(Objects::nonNull))
                        .filter(it -> it.settings().interfaceName().equals(Optional.of(subject)))
                        .map(it -> it.positions().of("interface"));
            case ADDRESS, SUBNET ->
                addresses(addresses.get(), fault.system())
                        .filter(it -> it.id().equals(subject))
                        .map(WrittenAddresses.FloatingIp::position);
        };
    }

    private static Stream<SourcePosition> targets(Stream<WrittenCheck> checks, HealthCheck.Kind kind, String target) {
        return checks.filter(
                        it -> it.check().kind() == kind && it.check().target().equals(target))
                .map(WrittenCheck::target);
    }

    /** Returns the programs of these systems, followed by those that belong to no system. */
    private Stream<Located<Program>> programs(List<WrittenSystem> systems) {
        return Streams.concat(
                systems.stream()
                        .flatMap(it -> it.resourceAgents().stream())
                        .map(it -> new Located<>(new Program(ImmutableList.of(it.value())), it.position())),
                systems.stream().flatMap(it -> it.programs().stream()),
                cluster.witnessProgram().stream(),
                Stream.of(new Located<>(settings.alert(), cluster.positions().of("alert"))));
    }

    private static Stream<WrittenAddresses.FloatingIp> addresses(WrittenAddresses all, String system) {
        return all.systems().stream().filter(it -> it.name().equals(system)).flatMap(it -> it.addresses().stream());
    }

    /** Warns of each "user" who can control the cluster, and of files that other users can change. */
    public List<Problem> accessWarnings() {
        checkOwners();
        Path keyFile = fields.text("key_file", "")
                .map(FileAccess.folderOf(file)::resolve)
                .orElse(file.toAbsolutePath());
        cluster.systems().stream()
                .filter(it ->
                        here.isEmpty() || !Collections.disjoint(here, it.spec().servers()))
                .forEach(new UserAccess(keyFile, settings.adminSocket(), problems)::check);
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
