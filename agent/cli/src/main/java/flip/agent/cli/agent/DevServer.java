package flip.agent.cli.agent;

import com.google.common.base.Strings;
import com.google.common.base.Utf8;
import com.google.gson.JsonPrimitive;
import flip.agent.api.StatusReport;
import flip.agent.cli.common.AdminClient;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.config.value.ElectionSettings;
import flip.agent.config.value.Settings;
import flip.agent.config.value.SharedSecrets;
import flip.agent.disk.DataDir;
import flip.agent.disk.DataDirException;
import flip.agent.disk.SideFile;
import flip.agent.net.FreePort;
import flip.agent.os.FileAccess;
import flip.agent.os.FlipVersion;
import flip.agent.os.ShellQuoting;
import flip.agent.os.SocketFile;
import flip.agent.os.Threads;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The cluster of {@code flip agent --dev}: an ordinary agent with a generated configuration.
 *
 * <p>All its files are in a folder beside the election socket. So each socket has its own cluster. The folder stays
 * after the agent's end, so a later start knows that earlier permits may be valid.
 */
final class DevServer {
    private static final String ID = "dev";
    private static final String FOLDER_SUFFIX = ".dev";
    private static final String ADMIN_SOCKET = "flip.sock";
    private static final int MAX_SOCKET_BYTES =
            Settings.MAX_SOCKET_BYTES - (FOLDER_SUFFIX + "/" + ADMIN_SOCKET).length();
    private static final long POLL_PERIOD_MS = 100;

    /**
     * The first start takes ping_timeout. A longer one would not help on a busy host: nobody can vote this server down,
     * and it renews its lease right after a pause.
     */
    private static final String CONFIG = """
            {
              "version": %s,
              "key": "%s",
              "log_level": "warning",
              "data_dir": "data",
              "admin": {"socket": "%s", "http": {"port": %s}},
              "elections": {"socket": %s},
              "gossip_interval": 250,
              "ping_timeout": 1500,
              "guard": 50,
              "mature": 0,
              "max_ttl": %s,
              "servers": {"%s": {"ip": "127.0.0.1", "port": %s}}
            }
            """;

    private final Path socket;
    private final Path folder;
    private final int httpPort = FreePort.onLoopback();

    DevServer(Path socket) {
        this.socket = socket.toAbsolutePath().normalize();
        this.folder = Path.of(this.socket + FOLDER_SUFFIX);
    }

    /** The server of FLIP_ELECT_SOCKET, or else this user's own. */
    static DevServer ofEnvironment() {
        String named = System.getenv("FLIP_ELECT_SOCKET");
        return new DevServer(Strings.isNullOrEmpty(named) ? userFolder().resolve("socket") : Path.of(named));
    }

    /** Unlike /tmp and /run, /var/tmp outlasts a reboot. Unlike a home folder, it exists for every user. */
    private static Path userFolder() {
        return Path.of("/var/tmp/flip-dev-"
                + FileAccess.owner(Path.of("/proc/self")).map(String::valueOf).orElse(System.getProperty("user.name")));
    }

    /** Runs the agent to its end, and returns the exit code. Prints the next steps once it is ready. */
    int run(AgentRunner agents, String maxTtl, PrintWriter out) throws CliException {
        boolean isNew = !Files.exists(folder);
        Path config = writeConfig(maxTtl);
        ScheduledExecutorService poller = Threads.scheduler("flip-dev");
        Runnable poll = () -> {
            if (isReady()) {
                out.println(nextSteps());
                out.flush();
                poller.shutdown();
            }
        };
        var _ = poller.scheduleWithFixedDelay(poll, POLL_PERIOD_MS, POLL_PERIOD_MS, TimeUnit.MILLISECONDS);
        try {
            System.setProperty(ElectionSettings.NEW_DEV_CLUSTER, String.valueOf(isNew));
            return agents.run(config, Optional.of(ID));
        } finally {
            System.clearProperty(ElectionSettings.NEW_DEV_CLUSTER);
            poller.shutdown();
        }
    }

    private Path writeConfig(String maxTtl) throws CliException {
        if (Utf8.encodedLength(socket.toString()) > MAX_SOCKET_BYTES) {
            throw refused("the path is longer than " + MAX_SOCKET_BYTES + " bytes");
        }
        Path config = folder.resolve("flip.json");
        try {
            if (socket.startsWith(userFolder())) {
                createPrivate(userFolder());
            }
            DataDir.withoutAgents(folder.resolve("data")).ifPresent(DataDir::close);
            // An ordinary agent would go on without this socket.
            SocketFile.prepare(socket, folder);
            createPrivate(folder);
            // The former port may be taken by now. Only a higher version can change it.
            long version = System.currentTimeMillis();
            new SideFile(config)
                    .write(CONFIG.formatted(
                            version,
                            SharedSecrets.random(),
                            ADMIN_SOCKET,
                            httpPort,
                            new JsonPrimitive(socket.toString()),
                            new JsonPrimitive(maxTtl),
                            ID,
                            FreePort.onLoopback()));
        } catch (DataDirException e) {
            throw refused(e.isInUse() ? "another `flip agent --dev` runs there" : String.valueOf(e.getMessage()));
        } catch (AccessDeniedException e) {
            throw refused("this user may not write " + e.getFile());
        } catch (IOException e) {
            throw refused(String.valueOf(e.getMessage()));
        }
        return config;
    }

    private static void createPrivate(Path path) throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            Files.createDirectories(
                    path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        // In a shared folder, another user may have been first.
        if (FileAccess.of(path, LinkOption.NOFOLLOW_LINKS)
                .map(FileAccess::isChangeableByOthers)
                .orElse(true)) {
            throw new IOException(path + " is a link, or other users can change it");
        }
    }

    private CliException refused(String reason) {
        return new CliException(
                ExitCode.FAILED,
                "cannot listen on " + socket + ": " + reason + "; set FLIP_ELECT_SOCKET to another path");
    }

    private boolean isReady() {
        try {
            StatusReport status = new AdminClient(folder.resolve(ADMIN_SOCKET)).status();
            return status.lease().held();
        } catch (CliException e) {
            return false; // The agent does not listen yet. If it cannot start, its log says why.
        }
    }

    /** A source tree is not on the PATH. */
    private static String launcher() {
        return FlipVersion.sourceTree()
                .map(it -> ShellQuoting.quoted(it.resolve("bin/flip")))
                .orElse("flip");
    }

    private String nextSteps() {
        return """
               flip is ready: one server, for development only. Ctrl-C stops it.

               Paste this into two other terminals. Stop the leader, and the other takes over:
                 export FLIP_ELECT_SOCKET=%s FLIP_SOCKET=%s
                 %s elect /demo -- sh -c 'echo "I lead with token $FLIP_TOKEN"; sleep 600'

               See who leads:
                 %s status
                 http://127.0.0.1:%s
               """.formatted(
                        ShellQuoting.quoted(socket),
                        ShellQuoting.quoted(folder.resolve(ADMIN_SOCKET)),
                        launcher(),
                        launcher(),
                        httpPort);
    }
}
