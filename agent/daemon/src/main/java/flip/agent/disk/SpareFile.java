package flip.agent.disk;

import flip.agent.os.FileAccess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that takes the next state, with room for it. So a server whose disk is full can still vote.
 *
 * <p>A state is written over the spare, and then the two files swap names. The file in force is never written to, and
 * the spare is never read. A file system that copies on write, such as Btrfs or ZFS, reserves nothing this way.
 */
final class SpareFile {
    static final String NAME = "promise.spare";

    /** Room that even the smallest state gets for the conditions of a failover. */
    private static final int MIN_ROOM_BYTES = 16 * 1024;

    private static final Logger log = LoggerFactory.getLogger(SpareFile.class);

    private final FileOps ops;
    private final Path folder;
    private final Path spare;
    private final Path temporary;

    /** Whether the last swap is durable. Until then, a crash could put the spare back in force. */
    private boolean isSynced;

    /**
     * Names the spare of a folder.
     *
     * @param temporary a free name, which the file in force has during a swap
     */
    SpareFile(Path folder, Path temporary, FileOps ops) {
        this.ops = ops;
        this.folder = folder;
        this.temporary = temporary;
        spare = folder.resolve(NAME);
    }

    /**
     * Replaces a file atomically, and returns when that is durable. The new file has further bytes after the content.
     */
    void replace(Path file, byte[] content) throws IOException {
        if (!isSynced) {
            ops.syncFolder(folder);
        }
        reserve(content.length);
        ops.overwrite(spare, content);
        isSynced = false;
        boolean isKept = keep(file);
        ops.replace(spare, file);
        if (isKept) {
            ops.replace(temporary, spare);
        }
        ops.syncFolder(folder);
        isSynced = true;
        reserve(content.length);
    }

    /** Gives the file a second name, so that its blocks are not freed. Another program would take them. */
    private boolean keep(Path file) throws IOException {
        Files.deleteIfExists(temporary);
        try {
            Files.createLink(temporary, file);
            return true;
        } catch (IOException | UnsupportedOperationException e) {
            log.debug(
                    "{} is not kept as the spare: {}", file, e.toString()); // Before the first write, there is no file.
            return false;
        }
    }

    /** Makes room for a state that has doubled, as it does with a proposed configuration. */
    private void reserve(int stateBytes) throws IOException {
        if (Files.exists(spare, LinkOption.NOFOLLOW_LINKS) && !isOwn()) {
            Files.delete(spare);
        }
        long needed = Math.min(2L * stateBytes + MIN_ROOM_BYTES, StateFileFormat.MAX_FILE_BYTES);
        if (spare.toFile().length() >= needed) {
            return;
        }
        long wanted = Math.min(needed + needed / 2, StateFileFormat.MAX_FILE_BYTES);
        Set<OpenOption> options =
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND, LinkOption.NOFOLLOW_LINKS);
        try (FileChannel channel = FileChannel.open(spare, options, FileOps.OWNER_ONLY)) {
            for (long left = wanted - channel.size(); left > 0; ) {
                left -= channel.write(ByteBuffer.allocate((int) Math.min(left, FileOps.PIECE_BYTES)));
            }
        } catch (IOException e) {
            log.debug("no more room is reserved in {}: {}", spare, e.toString()); // The state may still fit.
        }
    }

    /**
     * Returns whether the spare is private, and has no second name. A write would otherwise change a file that was set
     * aside.
     */
    private boolean isOwn() throws IOException {
        PosixFileAttributes attributes =
                Files.readAttributes(spare, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        return attributes.isRegularFile()
                && PosixFilePermissions.toString(attributes.permissions()).equals(FileOps.PRIVATE)
                && Files.getAttribute(spare, "unix:nlink", LinkOption.NOFOLLOW_LINKS)
                        .equals(1)
                && FileAccess.of(spare).filter(FileAccess::isForeign).isEmpty();
    }
}
