package flip.agent.driver;

import flip.agent.api.EventCode;
import flip.agent.disk.DataDirException;
import flip.agent.disk.SideFile;
import flip.agent.os.FileAccess;
import flip.agent.os.TemporaryFolder;
import flip.agent.process.HelperLauncher;
import flip.agent.script.ScriptResolver;
import flip.agent.script.ScriptResolver.Found;
import flip.agent.script.StartFailure;
import flip.agent.telemetry.Events;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Starts processes of one resident program. Callers hold no lock, because a disk may not answer. */
public final class DriverStarter {
    private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private static final int MAX_FILE_NAME_LENGTH = 200;

    private final String name;
    private final ScriptResolver folders;
    private final Path dataDir;

    /** Lock file outside data_dir, if that has no place for it. Only one thread at a time uses it. */
    private Optional<Path> temporaryLock = Optional.empty();

    public DriverStarter(String name, ScriptResolver folders, Path dataDir) {
        this.name = name;
        this.folders = folders;
        this.dataDir = dataDir.toAbsolutePath();
    }

    /**
     * Starts a driver, which locks a file of its own.
     *
     * @throws IOException whose message is a sentence
     */
    DriverProcess startDriver() throws IOException {
        Path file = program(); // Before the lock, so that a name without a program leaves no file.
        return startLocked(List.of(file.toString()));
    }

    /** Starts a part of flip's helper, which locks a file of its own. Throws as {@link #startDriver} does. */
    public DriverProcess startHelper(String part) throws IOException {
        return startLocked(HelperLauncher.command(part));
    }

    private DriverProcess startLocked(List<String> command) throws IOException {
        Path lock;
        try {
            lock = lock();
        } catch (IOException e) {
            throw new IOException("cannot create its lock file: " + e.getMessage(), e);
        }
        return start(command, Optional.of(lock));
    }

    /** Returns the usual lock file of the program with this name. */
    public static Path lockIn(Path dataDir, String name) {
        return dataDir.resolve(fileName(name));
    }

    /** Starts a program that locks nothing. Throws as {@link #startDriver} does. */
    public DriverProcess startUnlocked() throws IOException {
        return start(List.of(program().toString()), Optional.empty());
    }

    /** Starts the watch. The shipped one runs inside the address driver, if there is one. */
    public DriverProcess startWatch(DriverRegistry drivers) throws IOException, InterruptedException {
        Optional<DriverProcess> embedded =
                HelperLauncher.isShipped(program(), "ip_watch.sh") ? drivers.startEmbeddedWatch() : Optional.empty();
        return embedded.isPresent() ? embedded.get() : startUnlocked();
    }

    private Path program() throws IOException {
        Found found = folders.find(name);
        if (found instanceof Found.Missing nothing) {
            throw new IOException(nothing.reason());
        }
        return ((Found.Script) found).file();
    }

    private DriverProcess start(List<String> command, Optional<Path> lock) throws IOException {
        // Never the folder of a temporary lock: jobs inherit it, and may load code from there.
        Path folder = Files.isDirectory(dataDir) ? dataDir : Path.of("/");
        try {
            return DriverProcess.start(command, lock, folder);
        } catch (IOException e) {
            throw new IOException(StartFailure.sentence(Path.of(command.getFirst()), folder, e), e);
        }
    }

    /**
     * Returns the lock file in data_dir, or a temporary file if data_dir is read-only. It is the same at every start,
     * because the former process may still have it.
     */
    private Path lock() throws IOException {
        if (temporaryLock.filter(DriverStarter::isStillOurs).isPresent()) {
            return temporaryLock.get();
        }
        Path lock = lockIn(dataDir, name);
        requireOwn(lock);
        try {
            if (!Files.exists(lock)) {
                Files.createFile(lock, OWNER_ONLY); // Whoever may read the file could lock it.
            }
            if (Files.isReadable(lock) && Files.isRegularFile(lock, LinkOption.NOFOLLOW_LINKS)) {
                makePrivate(lock);
                return lock;
            }
            Events.of(EventCode.DRIVER_LOCK_FAILED)
                    .with("driver", name)
                    .publish("driver {} cannot read its lock file {}", name, lock);
        } catch (IOException e) {
            Events.of(EventCode.DRIVER_LOCK_FAILED)
                    .with("driver", name)
                    .publish("cannot create the lock file of driver {} in {}: {}", name, dataDir, e.toString());
        }
        Path other = Files.createTempFile(TemporaryFolder.path(), "flip-", ".lock");
        Events.of(EventCode.DRIVER_LOCK_FAILED)
                .with("driver", name)
                .publish("driver {} uses the temporary lock file {} until this agent stops", name, other);
        temporaryLock = Optional.of(other);
        return other;
    }

    /**
     * Makes a temporary lock again if the host has cleaned it away. Returns false if a user has taken its name
     * meanwhile.
     */
    private static boolean isStillOurs(Path lock) {
        try {
            Files.createFile(lock, OWNER_ONLY);
            return true;
        } catch (IOException e) {
            return FileAccess.of(lock, LinkOption.NOFOLLOW_LINKS)
                    .filter(found -> !found.isForeign() && found.mode() == 0600)
                    .isPresent();
        }
    }

    /**
     * Refuses a lock of another user, who could hold it at any time. Root may release for the user who owns data_dir.
     */
    private void requireOwn(Path lock) throws IOException {
        Optional<FileAccess> foreign = FileAccess.of(lock, LinkOption.NOFOLLOW_LINKS)
                .filter(it -> it.isForeign() && !FileAccess.owner(dataDir).equals(Optional.of(it.owner())));
        if (foreign.isPresent()) {
            throw new IOException("another user made " + foreign.get() + ": remove it");
        }
    }

    /** A failure is no reason for another lock: a driver finds the remains of its predecessor by the path. */
    private void makePrivate(Path lock) {
        try {
            new SideFile(lock).makePrivate();
        } catch (DataDirException e) {
            Events.of(EventCode.DRIVER_LOCK_FAILED)
                    .with("driver", name)
                    .publish("other users may be able to block driver {}: {}", name, e.getMessage());
        }
    }

    /** Returns a file name that no other program has. It is no option, and no syntax of a shell. */
    static String fileName(String name) {
        String spelled = URLEncoder.encode(name, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replaceFirst("^-", "%2D");
        if (spelled.length() > MAX_FILE_NAME_LENGTH) {
            spelled = spelled.substring(0, MAX_FILE_NAME_LENGTH)
                    + "-"
                    + UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
        }
        return spelled + ".lock";
    }
}
