package flip.agent.config;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import flip.agent.config.json.Json;
import flip.agent.config.json.ProblemText;
import flip.agent.os.FileAccess;
import flip.agent.os.HostSyntax;
import flip.agent.os.IpAddress;
import flip.systems.catalog.Program;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.event.Level;

/** Reads the keys that concern one server only. */
final class LocalSettingsReader {
    private static final ImmutableMap<String, Level> LEVELS = ImmutableMap.of(
            "debug", Level.DEBUG,
            "info", Level.INFO,
            "warning", Level.WARN,
            "error", Level.ERROR,
            "fatal", Level.ERROR);

    private final JsonFields file;
    private final Path path;
    private final Path folder;

    /**
     * Makes a reader.
     *
     * @param path of the file, even if it does not exist
     */
    LocalSettingsReader(JsonFields file, Path path) {
        this.file = file;
        this.path = path;
        this.folder = FileAccess.folderOf(path);
    }

    /** Settings that do not depend on which server this is. */
    record Own(
            Optional<SharedSecrets> keys,
            Level logLevel,
            LogSettings log,
            Optional<Path> dataDir,
            ScriptsDirs scriptsDirs,
            Path pluginsDir,
            Optional<String> bind,
            Optional<Path> adminSocket,
            Optional<HttpSettings> http,
            Optional<Path> electionSocket,
            Program alert) {}

    Own read() {
        return read(new SecretsReader(file, path).read());
    }

    /** Reads all but the key, which a pipeline does not have. */
    Own readWithoutKey() {
        return read(Optional.empty());
    }

    private Own read(Optional<SharedSecrets> keys) {
        ScriptsDirs dirs = scriptsDirs();
        Optional<JsonFields> admin =
                file.object().find("admin").flatMap(it -> JsonFields.of(it, ConfigKeys.ADMIN, file.problems()));
        return new Own(
                keys,
                file.choice("log_level", LEVELS).orElse(Level.INFO),
                LogSettingsReader.read(file, folder),
                file.path("data_dir", folder),
                new ScriptsDirs(dirs.folders(), dirs.owners(), programs()),
                file.path("plugins_dir", folder).orElse(folder.resolve("plugins")),
                bind(),
                admin.flatMap(it -> socket(it, "admin", "management")),
                admin.flatMap(this::http),
                file.object()
                        .find("elections")
                        .flatMap(it -> JsonFields.of(it, ConfigKeys.ELECTIONS, file.problems()))
                        .flatMap(it -> socket(it, "elections", "election")),
                SupervisionReader.program(file, "alert"));
    }

    private Optional<String> bind() {
        Optional<String> bind = file.text("bind", "Write an address, such as \"0.0.0.0\".");
        Optional<String> fault = bind.filter(host -> !host.equals("0.0.0.0") && !host.equals("::"))
                .flatMap(host -> IpAddress.isLiteral(host) ? HostSyntax.fault(host) : Optional.of("is not an address"));
        if (fault.isPresent()) {
            file.refuse(
                    "bind",
                    "bind " + ProblemText.quoted(bind.orElse("")) + " " + fault.get(),
                    "Write an address of this host.");
        }
        return bind;
    }

    private ScriptsDirs scriptsDirs() {
        Optional<Json> written = file.object().find("scripts_dir");
        if (written.isEmpty()) {
            return DefaultPaths.scriptsDirs(path);
        }
        ImmutableList<Json> items = file.object().items("scripts_dir");
        ImmutableList.Builder<Path> dirs = ImmutableList.builder();
        for (Json item : items.isEmpty() ? ImmutableList.of(written.get()) : items) {
            Optional<Path> dir = DefaultPaths.of(folder, item);
            if (dir.isEmpty()) {
                file.problems()
                        .error(
                                item.position(),
                                "scripts_dir must be a path or a list of paths, not " + ProblemText.shown(item),
                                "Write [\"/etc/flip/scripts\"].");
            }
            dir.ifPresent(dirs::add);
        }
        return new ScriptsDirs(dirs.build(), ImmutableSet.of());
    }

    private ImmutableSet<String> programs() {
        String remedy = "Write [\"/usr/local/bin/start-job\"].";
        ImmutableSet.Builder<String> paths = ImmutableSet.builder();
        for (Json item : file.items("programs", remedy)) {
            // A final slash marks a folder of scripts in data_dir (ProgramAllowlist).
            if (item instanceof Json.TextNode text && text.value().matches("/\\P{Cntrl}+(?<!/)")) {
                paths.add(text.value());
            } else {
                file.problems()
                        .error(
                                item.position(),
                                "a program must be the absolute path of a file, not " + ProblemText.shown(item),
                                remedy);
            }
        }
        return paths.build();
    }

    private Optional<HttpSettings> http(JsonFields admin) {
        return admin.object()
                .find("http")
                .flatMap(it -> JsonFields.of(it, ConfigKeys.HTTP, file.problems()))
                .map(it -> HttpSettings.read(it, folder));
    }

    private Optional<Path> socket(JsonFields section, String key, String kind) {
        Optional<Path> socket = section.path("socket", folder);
        if (socket.isPresent()
                && socket.get().toString().getBytes(StandardCharsets.UTF_8).length > Settings.MAX_SOCKET_BYTES) {
            file.refuse(
                    key,
                    "the path of the "
                            + kind
                            + " socket may have at most "
                            + Settings.MAX_SOCKET_BYTES
                            + " bytes, but this one is longer: "
                            + socket.get(),
                    "Choose a shorter one.");
        }
        return socket;
    }
}
