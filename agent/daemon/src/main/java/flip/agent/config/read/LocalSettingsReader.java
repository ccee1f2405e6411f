package flip.agent.config.read;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import flip.agent.config.json.Json;
import flip.agent.config.json.ProblemText;
import flip.agent.config.value.HttpSettings;
import flip.agent.config.value.LogSettings;
import flip.agent.config.value.ScriptsDirs;
import flip.agent.config.value.Settings;
import flip.agent.config.value.SharedSecrets;
import flip.agent.os.FileAccess;
import flip.agent.os.HostSyntax;
import flip.agent.os.IpAddress;
import flip.systems.catalog.Program;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.event.Level;

/** Reads the keys that concern one server only. */
public final class LocalSettingsReader {
    private static final ImmutableMap<String, Level> LEVELS = ImmutableMap.of(
            "debug", Level.DEBUG,
            "info", Level.INFO,
            "warning", Level.WARN,
            "error", Level.ERROR,
            "fatal", Level.ERROR);

    private final JsonFields file;
    private final Path path;
    private final Path folder;
    private final ScriptsDirs defaultScriptsDirs;

    /**
     * Makes a reader.
     *
     * @param path of the file, even if it does not exist
     */
    public LocalSettingsReader(JsonFields file, Path path, ScriptsDirs defaultScriptsDirs) {
        this.file = file;
        this.path = path;
        this.folder = FileAccess.folderOf(path);
        this.defaultScriptsDirs = defaultScriptsDirs;
    }

    /** Settings that do not depend on which server this is. */
    public record Own(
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

    public Own read() {
        return read(new SecretsReader(file, path).read());
    }

    /** Reads all but the key, which a pipeline does not have. */
    public Own readWithoutKey() {
        return read(Optional.empty());
    }

    private Own read(Optional<SharedSecrets> keys) {
        ScriptsDirs dirs = scriptsDirs();
        Optional<JsonFields> admin = file.section("admin", ConfigKeys.ADMIN);
        return new Own(
                keys,
                file.choice("log_level", LEVELS).orElse(Level.INFO),
                LogSettingsReader.read(file, folder),
                file.path("data_dir", folder),
                new ScriptsDirs(dirs.folders(), dirs.owners(), programs()),
                file.path("plugins_dir", folder).orElse(folder.resolve("plugins")),
                bind(),
                admin.flatMap(it -> socket(it, "admin", "management")),
                admin.flatMap(it -> it.section("http", ConfigKeys.HTTP)).map(this::http),
                file.section("elections", ConfigKeys.ELECTIONS).flatMap(it -> socket(it, "elections", "election")),
                ProgramReader.read(file, "alert"));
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
            return defaultScriptsDirs;
        }
        ImmutableList<Json> items = file.object().items("scripts_dir");
        ImmutableList.Builder<Path> dirs = ImmutableList.builder();
        for (Json item : items.isEmpty() ? ImmutableList.of(written.get()) : items) {
            Optional<Path> dir = JsonFields.path(folder, item);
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

    /** Opens none of the files. A missing certificate must not keep the agent from starting. */
    private HttpSettings http(JsonFields http) {
        String remedy = "Write \"127.0.0.1\" for this host only, or the address of this server.";
        String text = http.text("ip", remedy).orElse(HttpSettings.DEFAULT_IP);
        Optional<IpAddress> ip = IpAddress.parseVirtual(text);
        if (ip.isEmpty()) {
            http.refuse("ip", "ip must be an address without port or zone, not " + ProblemText.quoted(text), remedy);
        }
        Optional<Path> tokenFile = http.path("token_file", folder);
        Optional<Path> readTokenFile = http.path("read_token_file", folder);
        if (tokenFile.isPresent() && tokenFile.equals(readTokenFile)) {
            http.refuse(
                    "read_token_file",
                    "read_token_file and token_file are the same file",
                    "Give each token its own file.");
        }
        return new HttpSettings(
                ip.or(() -> IpAddress.parse(HttpSettings.DEFAULT_IP)).orElseThrow(),
                http.integer("port", 1, 65_535).map(Long::intValue).orElse(HttpSettings.DEFAULT_PORT),
                tokenFile,
                readTokenFile,
                http.section("tls", ConfigKeys.TLS).flatMap(this::tls));
    }

    private Optional<HttpSettings.Tls> tls(JsonFields tls) {
        tls.require("cert_file", "Give the path of the PEM file with the certificate and its chain.");
        tls.require("key_file", "Give the path of the PEM file with the private key.");
        Optional<Path> keyFile = tls.path("key_file", folder);
        return tls.path("cert_file", folder).flatMap(cert -> keyFile.map(key -> new HttpSettings.Tls(cert, key)));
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
