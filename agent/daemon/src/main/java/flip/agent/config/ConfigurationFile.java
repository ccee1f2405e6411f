package flip.agent.config;

import com.google.common.collect.ImmutableList;
import flip.agent.config.host.DefaultPaths;
import flip.agent.config.host.HostSecurityCheck;
import flip.agent.config.json.Json;
import flip.agent.config.json.Problem;
import flip.agent.config.json.Problems;
import flip.agent.config.json.SourcePosition;
import flip.agent.config.json.TextFile;
import flip.agent.config.read.ClusterReader;
import flip.agent.config.read.JsonFields;
import flip.agent.config.read.LocalSettingsReader;
import flip.agent.config.rules.ClusterRules;
import flip.agent.config.value.ElectionSettings;
import flip.agent.config.value.Settings;
import flip.agent.config.value.WrittenCluster;
import flip.agent.os.FileAccess;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Document;
import flip.systems.placement.DocumentDraft;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** The configuration file, which describes the cluster and says which server this one is. */
public final class ConfigurationFile {
    /** Path of the file, unless a command names another one. */
    public static final String DEFAULT_PATH = "/etc/flip/flip.json";

    private ConfigurationFile() {}

    /**
     * Reads a file.
     *
     * @param strict true if keys without an effect are errors
     */
    public static ReadResult read(Path file, LocalIdSource self, boolean strict) {
        try {
            return read(TextFile.read(file), file, self, strict);
        } catch (TextFile.UnreadableFileException e) {
            return refused(file, String.valueOf(e.getMessage()), e.remedy());
        }
    }

    /**
     * Reads the text of a file.
     *
     * @param file its path, even if it does not exist. Relative paths in the text start at its folder
     * @param strict true if keys without an effect are errors
     */
    public static ReadResult read(String text, Path file, LocalIdSource self, boolean strict) {
        if (text.getBytes(StandardCharsets.UTF_8).length > TextFile.MAX_BYTES) {
            return refused(file, TextFile.TOO_LARGE, ""); // A command asks before it writes such a file.
        }
        Problems problems = new Problems(file.toString(), TextFile.withoutByteOrderMark(text), strict);
        Optional<JsonFields> fields = JsonFields.ofFile(problems);
        if (fields.isEmpty()) {
            return new ReadResult.Refused(problems.all(), FallbackPaths.defaults(file));
        }
        LocalSettingsReader.Own own = localReader(fields.get(), file).read();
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
        return JsonFields.ofFile(problems)
                .flatMap(ConfigurationFile::checkOffline)
                .filter(it -> !problems.hasErrors());
    }

    private static Optional<ClusterSpec> checkOffline(JsonFields file) {
        Path path = Path.of(DEFAULT_PATH);
        LocalSettingsReader.Own own = localReader(file, path).readWithoutKey();
        ClusterReader reader = new ClusterReader(file);
        Optional<ServerId> self = LocalIdReader.read(new LocalIdSource.Anyone(), reader.servers(), file);
        ClusterPart cluster = readCluster(reader, self, own, file.problems());
        if (cluster.spec().isPresent() && !Settings.isTrial(reader.servers(), own.bind())) {
            checkSafety(cluster, own, path, file.problems());
        }
        return cluster.spec().map(DocumentDraft::first);
    }

    private static LocalSettingsReader localReader(JsonFields file, Path path) {
        return new LocalSettingsReader(file, path, DefaultPaths.scriptsDirs(path));
    }

    private static ClusterPart readCluster(
            ClusterReader reader, Optional<ServerId> self, LocalSettingsReader.Own own, Problems problems) {
        ClusterPart cluster = ClusterPart.ofNew(reader, self, problems);
        own.http().ifPresent(it -> ClusterRules.checkHttpPort(cluster.written(), it, problems));
        return cluster;
    }

    /** Finds what is unsafe in a cluster's part that has no errors. */
    private static void checkSafety(ClusterPart cluster, LocalSettingsReader.Own own, Path path, Problems problems) {
        WrittenCluster written = cluster.written();
        new HostSecurityCheck(path, written.positions(), problems).checkPrograms(written, own.scriptsDirs());
        ClusterRules.checkTiebreaker(written, cluster.spec().orElseThrow(), problems);
        ClusterRules.checkRoleChecks(written, problems);
    }

    /** Returns whether one of the errors of a result is in the text itself, and does not depend on this host. */
    public static boolean isRefusedOnAnyHost(Path file, ReadResult result) throws TextFile.UnreadableFileException {
        Problems offline = new Problems(file.toString(), TextFile.read(file), false);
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
            text = TextFile.read(file);
        } catch (TextFile.UnreadableFileException e) {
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
        return JsonFields.ofFile(problems).flatMap(fields -> settingsInForce(fields, path, source, refused, inForce));
    }

    private static Optional<Settings> settingsInForce(
            JsonFields file,
            Path path,
            LocalIdSource source,
            ReadResult.Refused refused,
            Function<Path, Optional<String>> inForce) {
        LocalSettingsReader.Own own = localReader(file, path).read();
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
        ClusterReader reader = new ClusterReader(file);
        List<Server> servers = reader.servers();
        Optional<ServerId> found = LocalIdReader.read(source, servers, file);
        // Without an id, the cluster spec is read for the first server, so that all its errors are reported.
        Optional<ServerId> self =
                found.or(() -> servers.stream().map(Server::id).findFirst());
        ClusterPart cluster = readCluster(reader, self, own, problems);
        if (problems.hasErrors()
                || found.isEmpty()
                || cluster.spec().isEmpty()
                || own.keys().isEmpty()) {
            return Optional.empty();
        }
        checkSafety(cluster, own, path, problems);
        return Optional.of(settings(file, own, path, found.get(), cluster.spec().get(), List.of()));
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
        boolean alone = Settings.isAlone(clusterSpec, self);
        Path defaultDir = DefaultPaths.dataDir(FileAccess.folderOf(path), self, alone);
        Path dataDir = own.dataDir().orElse(defaultDir);
        HostSecurityCheck safety = new HostSecurityCheck(path, file.positions(), file.problems());
        safety.checkDataDir(dataDir);
        Path socket = own.adminSocket().orElseGet(() -> DefaultPaths.adminSocket(dataDir, self, alone));
        if (!dataDir.equals(socket.getParent())) {
            safety.checkSocket(socket, "admin", "management", "/run/flip");
        }
        own.electionSocket()
                .filter(it -> !dataDir.equals(it.getParent()))
                .ifPresent(it -> safety.checkSocket(it, "elections", "election", "/run/flip-elect"));
        file.path("key_file", FileAccess.folderOf(path)).ifPresent(safety::checkKeyFile);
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
                ClusterReader.programs(file));
    }

    private static ReadResult refused(Path file, String what, String remedy) {
        Problems problems = new Problems(file.toString(), "", false);
        problems.error(SourcePosition.WHOLE, what, remedy);
        return new ReadResult.Refused(problems.all(), FallbackPaths.defaults(file));
    }
}
