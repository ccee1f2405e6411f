package flip.agent.config;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.io.ByteStreams;
import flip.agent.config.json.Json;
import flip.agent.config.json.JsonParser;
import flip.agent.config.json.Problem;
import flip.agent.config.json.Problems;
import flip.agent.config.json.SourcePosition;
import flip.agent.os.FileAccess;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Document;
import flip.systems.catalog.Program;
import flip.systems.placement.DocumentDraft;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The configuration file, which describes the cluster and says which server this one is. */
public final class ConfigurationFile {
    /** Path of the file, unless a command names another one. */
    public static final String DEFAULT_PATH = "/etc/flip/flip.json";

    /** Largest file. What the servers agree on must be much smaller. */
    static final int MAX_BYTES = 4 * 1024 * 1024;

    private static final String TOO_LARGE = "the file has more than " + MAX_BYTES + " bytes";

    private ConfigurationFile() {}

    /**
     * Reads a file.
     *
     * @param strict true if keys without an effect are errors
     */
    public static ReadResult read(Path file, LocalIdSource self, boolean strict) {
        try {
            return read(text(file), file, self, strict);
        } catch (UnreadableFileException e) {
            return refused(file, String.valueOf(e.getMessage()), e.remedy());
        }
    }

    /** A file that cannot be read as text. The message says why. */
    public static final class UnreadableFileException extends Exception {
        private static final long serialVersionUID = 1L;

        private final String remedy;

        private UnreadableFileException(String what, String remedy) {
            super(what);
            this.remedy = remedy;
        }

        public String remedy() {
            return remedy;
        }
    }

    /** The text of a file, without a byte order mark. */
    public static String text(Path file) throws UnreadableFileException {
        if (Files.isDirectory(file)) {
            throw new UnreadableFileException(
                    "this is a directory, not a file", "Give the path of the file in it, such as flip.json.");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = ByteStreams.limit(in, MAX_BYTES + 1L).readAllBytes();
            if (bytes.length > MAX_BYTES) {
                throw new UnreadableFileException(TOO_LARGE, "");
            }
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            return text.startsWith("\ufeff") ? text.substring(1) : text;
        } catch (NoSuchFileException e) {
            throw new UnreadableFileException(
                    "there is no such file",
                    "Correct its path, copy it from another server, or write the file with `flip init`.");
        } catch (AccessDeniedException e) {
            throw new UnreadableFileException(
                    "user " + System.getProperty("user.name") + " is not permitted to read the file",
                    "Run this as root, or as the user of the agent.");
        } catch (CharacterCodingException e) {
            throw new UnreadableFileException("the file is not UTF-8 text", "Save it as UTF-8.");
        } catch (IOException e) {
            throw new UnreadableFileException(
                    "the file cannot be read: " + e.getMessage(), "Correct the cause, or the path.");
        }
    }

    /**
     * Reads the text of a file.
     *
     * @param file its path, even if it does not exist. Relative paths in the text start at its folder
     * @param strict true if keys without an effect are errors
     */
    public static ReadResult read(String text, Path file, LocalIdSource self, boolean strict) {
        if (text.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
            return refused(file, TOO_LARGE, ""); // A command asks before it writes such a file.
        }
        String withoutMark = text.startsWith("\ufeff") ? text.substring(1) : text;
        Problems problems = new Problems(file.toString(), withoutMark, strict);
        Optional<JsonFields> fields =
                JsonParser.parse(problems).flatMap(root -> JsonFields.of(root, ConfigKeys.FILE, problems));
        if (fields.isEmpty()) {
            return new ReadResult.Refused(problems.all(), FallbackPaths.defaults(file));
        }
        LocalSettingsReader.Own own = new LocalSettingsReader(fields.get(), file).read();
        Optional<Settings> settings = settings(fields.get(), own, file, self);
        return settings.isPresent()
                ? new ReadResult.Accepted(settings.get())
                : new ReadResult.Refused(problems.all(), FallbackPaths.of(own, file));
    }

    /**
     * Checks all that the text of a file can tell by itself. It needs no key, and nothing of this host. Paths count as
     * if the file were at {@link #DEFAULT_PATH}.
     *
     * @param problems has the text, and gets all problems
     * @return the cluster's part; empty if the file has errors
     */
    public static Optional<ClusterSpec> checkOffline(Problems problems) {
        return JsonParser.parse(problems)
                .flatMap(root -> JsonFields.of(root, ConfigKeys.FILE, problems))
                .flatMap(ConfigurationFile::checkOffline)
                .filter(it -> !problems.hasErrors());
    }

    private static Optional<ClusterSpec> checkOffline(JsonFields file) {
        Path path = Path.of(DEFAULT_PATH);
        LocalSettingsReader.Own own = new LocalSettingsReader(file, path).readWithoutKey();
        ClusterConfigReader cluster = new ClusterConfigReader(file);
        ImmutableList<ServerEntry> entries = cluster.servers();
        List<Server> servers = entries.stream().map(ServerEntry::server).toList();
        Optional<ServerId> self = LocalIdReader.read(new LocalIdSource.Anyone(), servers, file);
        Optional<ClusterSpec> clusterSpec = cluster.checkedClusterSpec(entries, self);
        own.http().ifPresent(it -> it.checkPort(file, servers));
        if (clusterSpec.isPresent() && !HostSecurityCheck.isTrial(servers, own.bind())) {
            new HostSecurityCheck(file, path).checkPrograms(own.scriptsDirs());
            Tiebreaker.check(file, clusterSpec.get().configuration());
        }
        return clusterSpec.map(DocumentDraft::first);
    }

    /** Returns whether one of the errors of a result is in the text itself, and does not depend on this host. */
    public static boolean isRefusedOnAnyHost(Path file, ReadResult result) throws UnreadableFileException {
        Problems offline = new Problems(file.toString(), text(file), false);
        return checkOffline(offline).isEmpty()
                && offline.all().stream().filter(Problem::isError).anyMatch(result.problems()::contains);
    }

    /**
     * Reads the file of an agent that starts. If the file has errors, a member of a cluster takes only its own keys
     * from it, and keeps the configuration in force. So a typing error costs neither a server nor its protection.
     *
     * @param inForce finds the document in force in a data_dir; empty if that has no cluster
     * @param formerTexts finds earlier texts of the file, for when not even its own keys can be read
     */
    public static ReadResult readAtStart(
            Path file,
            LocalIdSource self,
            Function<Path, Optional<String>> inForce,
            Supplier<List<String>> formerTexts) {
        String text;
        try {
            text = text(file);
        } catch (UnreadableFileException e) {
            return refused(file, String.valueOf(e.getMessage()), e.remedy());
        }
        ReadResult result = read(text, file, self, false);
        if (!(result instanceof ReadResult.Refused refused)) {
            return result;
        }
        Function<String, Optional<Settings>> withOwnKeysOf = it -> settingsInForce(it, file, self, refused, inForce);
        return withOwnKeysOf
                .apply(text)
                .or(() -> formerTexts.get().stream()
                        .flatMap(it -> withOwnKeysOf.apply(it).stream())
                        .findFirst())
                .<ReadResult>map(ReadResult.Accepted::new)
                .orElse(refused);
    }

    private static Optional<Settings> settingsInForce(
            String text,
            Path path,
            LocalIdSource source,
            ReadResult.Refused refused,
            Function<Path, Optional<String>> inForce) {
        Problems problems = Problems.ignoringUnknownKeys(path.toString(), text);
        return JsonParser.parse(problems)
                .flatMap(root -> JsonFields.of(root, ConfigKeys.FILE, problems))
                .flatMap(fields -> settingsInForce(fields, path, source, refused, inForce));
    }

    private static Optional<Settings> settingsInForce(
            JsonFields file,
            Path path,
            LocalIdSource source,
            ReadResult.Refused refused,
            Function<Path, Optional<String>> inForce) {
        LocalSettingsReader.Own own = new LocalSettingsReader(file, path).read();
        List<Problem> errors =
                refused.problems().stream().filter(Problem::isError).toList();
        Optional<String> id = source instanceof LocalIdSource.Named named
                ? Optional.of(named.id())
                : file.object().find("id").flatMap(Json::scalar);
        for (Path dataDir : FallbackPaths.of(own, path).dataDirs(Optional.empty(), id)) {
            Optional<String> text = inForce.apply(dataDir).map(Document::filePart);
            if (text.isEmpty()) {
                continue;
            }
            ClusterSpec forAnyServer = AgreedSpecReader.forAnyServer().read(text.get());
            Optional<Settings> settings = LocalIdReader.read(
                            source, forAnyServer.configuration().roster().servers(), file)
                    .filter(self -> !file.problems().hasErrors())
                    .map(self -> settings(file, own, path, self, new AgreedSpecReader(self).read(text.get()), errors))
                    .filter(it -> it.dataDir().equals(dataDir));
            if (settings.isPresent()) {
                return settings;
            }
        }
        return Optional.empty();
    }

    private static Optional<Settings> settings(
            JsonFields file, LocalSettingsReader.Own own, Path path, LocalIdSource source) {
        Problems problems = file.problems();
        ClusterConfigReader cluster = new ClusterConfigReader(file);
        ImmutableList<ServerEntry> entries = cluster.servers();
        List<Server> servers = entries.stream().map(ServerEntry::server).toList();
        Optional<ServerId> found = LocalIdReader.read(source, servers, file);
        // Without an id, the cluster spec is read for the first server, so that all its errors are reported.
        Optional<ServerId> self =
                found.or(() -> servers.stream().map(Server::id).findFirst());
        Optional<ClusterSpec> clusterSpec = cluster.checkedClusterSpec(entries, self);
        own.http().ifPresent(it -> it.checkPort(file, servers));
        if (problems.hasErrors()
                || found.isEmpty()
                || clusterSpec.isEmpty()
                || own.keys().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(settings(file, own, path, found.get(), clusterSpec.get(), List.of()));
    }

    /**
     * Makes the settings, and checks that they are safe.
     *
     * @param errors of a file whose cluster part is not used
     */
    private static Settings settings(
            JsonFields file,
            LocalSettingsReader.Own own,
            Path path,
            ServerId self,
            ClusterSpec clusterSpec,
            List<Problem> errors) {
        boolean alone = DefaultPaths.isAlone(clusterSpec, self);
        Path defaultDir = DefaultPaths.dataDir(FileAccess.folderOf(path), self, alone);
        Path dataDir = own.dataDir().orElse(defaultDir);
        HostSecurityCheck safety = new HostSecurityCheck(file, path);
        safety.checkDataDir(dataDir);
        Path socket = own.adminSocket().orElseGet(() -> DefaultPaths.adminSocket(dataDir, self, alone));
        if (!dataDir.equals(socket.getParent())) {
            safety.checkSocket(socket, "admin", "management", "/run/flip");
        }
        own.electionSocket()
                .filter(it -> !dataDir.equals(it.getParent()))
                .ifPresent(it -> safety.checkSocket(it, "elections", "election", "/run/flip-elect"));
        file.path("key_file", FileAccess.folderOf(path)).ifPresent(safety::checkKeyFile);
        if (errors.isEmpty()) {
            safety.checkPrograms(own.scriptsDirs());
            Tiebreaker.check(file, clusterSpec.configuration());
        }
        return new Settings(
                self,
                own.keys().orElseThrow(),
                own.logLevel(),
                own.log(),
                dataDir,
                own.scriptsDirs(),
                own.pluginsDir(),
                own.bind(),
                socket,
                own.http(),
                new ElectionSettings(
                        own.electionSocket().orElseGet(() -> DefaultPaths.electionSocket(dataDir, self, alone)),
                        own.electionSocket().isPresent()),
                own.alert(),
                DocumentDraft.first(clusterSpec),
                safety.problems(clusterSpec.configuration().roster().servers(), own.bind()),
                ImmutableList.copyOf(errors),
                programs(file.object()));
    }

    private static ImmutableSet<Program> programs(Json.ObjectNode file) {
        Stream<Json> ofSystems = file.object("cluster").object("system").members().stream()
                .flatMap(system -> system.value().as(Json.ObjectNode.class).stream())
                .flatMap(system -> SupervisionReader.programs(system).stream());
        return Stream.concat(ofSystems, WitnessReader.program(file).stream())
                .map(SupervisionReader::program)
                .collect(ImmutableSet.toImmutableSet());
    }

    private static ReadResult refused(Path file, String what, String remedy) {
        Problems problems = new Problems(file.toString(), "", false);
        problems.error(SourcePosition.WHOLE, what, remedy);
        return new ReadResult.Refused(problems.all(), FallbackPaths.defaults(file));
    }
}
