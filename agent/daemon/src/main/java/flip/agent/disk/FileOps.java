package flip.agent.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** The steps of an atomic write. A test can stop after any of them, like a crash. */
interface FileOps {
    /** Permissions of each new file. The state names every server, and nobody else may take the lock. */
    String PRIVATE = "rw-------";

    FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(PRIVATE));

    /** Most bytes of one write. Java copies them to memory outside the heap, which is scarce. */
    int PIECE_BYTES = 256 * 1024;

    /** Creates the file anew, writes the content, and returns when it is durable. */
    void write(Path file, byte[] content) throws IOException;

    /** Writes the content over the start of a file, and returns when it is durable. That needs no room on the disk. */
    void overwrite(Path file, byte[] content) throws IOException;

    /** Renames {@code from} to {@code to} in one step, and replaces what was there. */
    void replace(Path from, Path to) throws IOException;

    /** Returns when the names in this folder are durable. */
    void syncFolder(Path folder) throws IOException;

    /**
     * Takes all rights to a file from other users. Fails for a link. This goes through the folder, because the view of
     * {@link Files} follows a link, despite {@code NOFOLLOW_LINKS}.
     */
    static void makePrivate(Path file) throws IOException {
        Path folder = file.toAbsolutePath().resolveSibling("");
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
            if (!(entries instanceof SecureDirectoryStream<Path> secure)) {
                throw new IOException("this Java cannot change a mode without following links");
            }
            secure.getFileAttributeView(file.getFileName(), PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .setPermissions(PosixFilePermissions.fromString(PRIVATE));
        }
    }

    /** The real file system. */
    FileOps SYSTEM = new FileOps() {
        @Override
        public void write(Path file, byte[] content) throws IOException {
            if (!Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
                Files.deleteIfExists(file); // The name may be a link to another file.
            }
            write(file, content, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
        }

        @Override
        public void overwrite(Path file, byte[] content) throws IOException {
            write(
                    file,
                    content,
                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS));
        }

        private void write(Path file, byte[] content, Set<? extends OpenOption> options) throws IOException {
            try (FileChannel channel = FileChannel.open(file, options, OWNER_ONLY)) {
                int at = 0;
                while (at < content.length) {
                    at += channel.write(ByteBuffer.wrap(content, at, Math.min(PIECE_BYTES, content.length - at)));
                }
                channel.force(true);
            }
        }

        @Override
        public void replace(Path from, Path to) throws IOException {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        }

        @Override
        public void syncFolder(Path folder) throws IOException {
            try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    };
}
