package flip.agent.disk;

import com.google.common.collect.ImmutableSet;
import flip.agent.os.FileAccess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * File with the persistent state of this server, in a folder that no other agent uses.
 *
 * <p>After a crash at any moment, {@link #load} returns the payload of the last {@link #store} that returned, or of one
 * that had begun. Otherwise it reports damage.
 *
 * <p>Not thread-safe.
 */
public final class StateFile implements AutoCloseable {
    /** Length of the longest payload. */
    public static final int MAX_PAYLOAD_BYTES = StateFileFormat.MAX_PAYLOAD_BYTES;

    static final String NAME = "promise";
    private static final String PROGRAMS_NAME = "programs";
    static final String TEMPORARY_NAME = "promise.new";
    static final String ASIDE_PREFIX = "promise.aside-";

    /** Limit on files that were set aside. An operator should have looked long before. */
    private static final int MAX_ASIDE = 1000;

    private static final Logger log = LoggerFactory.getLogger(StateFile.class);

    private final DataDir dataDir;
    private final FileOps ops;
    private final Path file;
    private final Path temporary;
    private final SpareFile spare;

    /** The last note of programs, to write it again if somebody deletes it. */
    private Optional<Set<String>> programs = Optional.empty();

    private StateFile(DataDir dataDir, FileOps ops) {
        this.dataDir = dataDir;
        this.ops = ops;
        this.file = dataDir.file(NAME);
        this.temporary = dataDir.file(TEMPORARY_NAME);
        this.spare = new SpareFile(dataDir.folder(), temporary, ops);
    }

    /** Creates the folder if it is missing, locks it, and removes what a crash left. */
    public static StateFile open(Path dataDir) throws DataDirException {
        return open(dataDir, FileOps.SYSTEM);
    }

    static StateFile open(Path path, FileOps ops) throws DataDirException {
        DataDir dataDir = DataDir.open(path, ops);
        StateFile stateFile = new StateFile(dataDir, ops);
        try {
            Files.deleteIfExists(stateFile.temporary);
        } catch (IOException e) {
            dataDir.close();
            throw DataDirException.of("remove", stateFile.temporary, e);
        }
        return stateFile;
    }

    /** Path of the file, for messages. */
    public Path path() {
        return file;
    }

    /** Reads the state file in a folder, which may be missing or in use by another agent. */
    public static StateFileContent peek(Path dataDir) throws DataDirException {
        if (!existsSafely(dataDir.toAbsolutePath())) {
            return new StateFileContent.Absent();
        }
        // Root may look for an agent that runs as the owner of the folder.
        Path file = dataDir.resolve(NAME);
        if (!FileAccess.owner(file).equals(FileAccess.owner(dataDir))) {
            checkOwner(file);
        }
        // A running agent may make the file its spare, and write to it, while it is read here.
        StateFileContent content = load(file);
        return content instanceof StateFileContent.Damaged ? load(file) : content;
    }

    /**
     * Tells whether a folder exists. It checks from the root down, so that no user can create a part of the path after
     * its check.
     *
     * @throws DataDirException when another user has made a part of it, in a folder such as /tmp
     */
    private static boolean existsSafely(Path folder) throws DataDirException {
        Path parent = folder.getParent();
        if (parent == null) {
            return true;
        }
        if (!existsSafely(parent)) {
            return false;
        }
        Optional<FileAccess> found = FileAccess.of(folder, LinkOption.NOFOLLOW_LINKS);
        if (found.filter(FileAccess::isForeign).isPresent()
                && FileAccess.of(parent).filter(FileAccess::isWrittenByOthers).isPresent()) {
            throw new DataDirException("cannot use "
                    + found.get()
                    + ": another user made it. Do this as that user, or run `"
                    + found.get().remedy()
                    + "`");
        }
        // If this user may not look, the attempt to read says so.
        return found.isPresent() || !Files.isExecutable(parent);
    }

    /** Reads the state file. */
    public StateFileContent load() throws DataDirException {
        checkOwner(file);
        return load(file);
    }

    static void checkOwner(Path file) throws DataDirException {
        Optional<FileAccess> foreign = FileAccess.of(file).filter(FileAccess::isForeign);
        if (foreign.isPresent()) {
            throw new DataDirException("cannot use "
                    + foreign.get()
                    + ": another user made it. If that user ran the agent, run `"
                    + foreign.get().remedy()
                    + "`. If not, remove it");
        }
    }

    private static StateFileContent load(Path file) throws DataDirException {
        DataDir.checkPlain(file);
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            if (Files.size(file) > StateFileFormat.MAX_FILE_BYTES) {
                return new StateFileContent.Damaged(
                        "it is too long: more than " + StateFileFormat.MAX_FILE_BYTES + " bytes");
            }
            return StateFileFormat.read(in);
        } catch (NoSuchFileException e) {
            return new StateFileContent.Absent();
        } catch (IOException e) {
            throw DataDirException.of("read", file, e);
        }
    }

    /**
     * Writes a payload, and returns when it is durable. After an exception the file has either this payload or the one
     * before.
     */
    public synchronized void store(byte[] payload) throws DataDirException {
        // Without the note, the programs of an earlier file could not release their data.
        if (programs.isPresent() && Files.notExists(dataDir.file(PROGRAMS_NAME))) {
            storePrograms(programs.get());
        }
        try {
            spare.replace(file, StateFileFormat.encode(payload));
        } catch (IOException e) {
            throw DataDirException.of("write", file, e);
        }
    }

    private void storeNote(Path file, byte[] payload) throws DataDirException {
        byte[] content = StateFileFormat.encode(payload);
        try {
            ops.write(temporary, content);
            ops.replace(temporary, file);
            ops.syncFolder(dataDir.folder());
        } catch (IOException e) {
            throw DataDirException.of("write", file, e);
        }
    }

    /** Notes, beside the state, the programs that this host offers, a line each. Any thread may call this. */
    public synchronized void storePrograms(Set<String> paths) throws DataDirException {
        programs = Optional.of(ImmutableSet.copyOf(paths));
        Path note = dataDir.file(PROGRAMS_NAME);
        if (FileAccess.of(note).filter(FileAccess::isChangeableByOthers).isPresent()
                || !peekPrograms(dataDir.folder()).equals(Optional.of(paths))) {
            storeNote(note, String.join("\n", paths).getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Reads the note of {@link #storePrograms}, if there is one. A damaged note has no paths. */
    public static Optional<Set<String>> peekPrograms(Path dataDir) throws DataDirException {
        StateFileContent content = load(dataDir.resolve(PROGRAMS_NAME));
        if (content instanceof StateFileContent.Payload payload) {
            return Optional.of(ImmutableSet.copyOf(
                    new String(payload.bytes(), StandardCharsets.UTF_8).lines().toList()));
        }
        return content instanceof StateFileContent.Absent ? Optional.empty() : Optional.of(Set.of());
    }

    /** Tells whether no other user can have changed the state or the note of programs. */
    public static boolean isPrivate(Path dataDir) throws DataDirException {
        return existsSafely(dataDir.toAbsolutePath())
                && Stream.of("", NAME, PROGRAMS_NAME)
                        .flatMap(name -> FileAccess.of(dataDir.resolve(name)).stream())
                        .noneMatch(FileAccess::isChangeableByOthers);
    }

    /**
     * Keeps an unusable file under another name, and never deletes it.
     *
     * @param instead payload of the next file. Empty for none. At no moment is there neither of them, and after an
     *     exception the file is unchanged
     */
    public void setAside(String reason, Optional<byte[]> instead) throws DataDirException {
        Path aside = freeName();
        try {
            keep(aside);
            if (instead.isPresent()) {
                store(instead.get());
            } else {
                Files.delete(file);
                ops.syncFolder(dataDir.folder());
            }
        } catch (IOException e) {
            remove(aside, e);
            throw e instanceof DataDirException refused ? refused : DataDirException.of("set aside", file, e);
        }
        log.warn("{} is set aside: {}; it is kept as {}", file, reason, aside.getFileName());
    }

    /** Keeps the file under a second name: a hard link, or a copy where there are no links. */
    private void keep(Path aside) throws IOException {
        try {
            Files.createLink(aside, file);
        } catch (UnsupportedOperationException | IOException e) {
            Files.copy(file, aside, LinkOption.NOFOLLOW_LINKS);
        }
    }

    /** Removes the second name after a failure, if the first is still there. */
    private void remove(Path aside, IOException because) {
        try {
            if (Files.exists(file)) {
                Files.deleteIfExists(aside);
            }
        } catch (IOException e) {
            because.addSuppressed(e);
        }
    }

    /** Lets another agent use the folder. */
    @Override
    public void close() {
        dataDir.close();
    }

    private Path freeName() throws DataDirException {
        for (int number = 1; number <= MAX_ASIDE; number++) {
            Path candidate = dataDir.file(ASIDE_PREFIX + number);
            if (Files.notExists(candidate, LinkOption.NOFOLLOW_LINKS)) {
                return candidate;
            }
        }
        throw new DataDirException("cannot set aside "
                + file
                + ": "
                + MAX_ASIDE
                + " files were set aside already; check the disk, then remove them");
    }
}
