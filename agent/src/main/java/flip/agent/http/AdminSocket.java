package flip.agent.http;

import flip.agent.config.Settings;
import flip.agent.os.FileAccess;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/** The file of the management socket: where it may be, and whether another agent uses it. */
final class AdminSocket {
    private static final String PRIVATE_NAME = "s";

    private AdminSocket() {}

    /**
     * Creates the folder, and removes the socket of an agent that was killed.
     *
     * @param trusted an absolute path. The folders on the way to it are not checked
     */
    static void prepare(Path socket, Path trusted) throws AdminBindException {
        if (socket.toString().getBytes(StandardCharsets.UTF_8).length > Settings.MAX_SOCKET_BYTES) {
            throw new AdminBindException(
                    "the path "
                            + socket
                            + " is too long for the management socket; set admin.socket to one of"
                            + " at most "
                            + Settings.MAX_SOCKET_BYTES
                            + " bytes");
        }
        Path folder = Optional.ofNullable(socket.toAbsolutePath().getParent()).orElse(socket);
        try {
            makeFolder(folder, trusted);
            if (!Files.isWritable(folder)) {
                throw refused(socket, "the folder " + folder + " cannot be written by this user");
            }
            removeStale(socket);
        } catch (AdminBindException e) {
            throw e;
        } catch (IOException e) {
            throw refused(socket, reason(e));
        }
    }

    /**
     * Creates a folder and those above it, from the root down. Below a folder such as /tmp, another
     * user may have been first. That user could lead all later steps to any file.
     */
    private static void makeFolder(Path folder, Path trusted) throws IOException {
        Path parent = folder.getParent();
        if (parent == null) {
            return;
        }
        makeFolder(parent, trusted);
        if (!Files.isDirectory(folder)) {
            Files.createDirectories(
                    folder,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwxr-x---")));
        }
        if (!trusted.startsWith(folder)
                && FileAccess.of(parent).filter(FileAccess::isWrittenByOthers).isPresent()
                && !isOwnFolder(folder)) {
            throw new IOException(folder + " is a link, or belongs to another user");
        }
    }

    /** Checks the owner first: in a sticky folder, no other user can exchange a file of ours. */
    private static boolean isOwnFolder(Path folder) {
        return FileAccess.of(folder, LinkOption.NOFOLLOW_LINKS)
                        .filter(found -> !found.isForeign())
                        .isPresent()
                && Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS);
    }

    /**
     * Creates a private folder beside the socket. A new socket may be opened by everybody, so it is
     * made there, where nobody else gets at it.
     */
    static Path privatePath(Path socket) throws AdminBindException {
        Path folder =
                socket.toAbsolutePath()
                        .resolveSibling("." + Long.toString(ProcessHandle.current().pid(), 36));
        try {
            // A killed agent with the same process id may have left them.
            if (isOwnFolder(folder)) {
                Files.deleteIfExists(folder.resolve(PRIVATE_NAME));
            }
            Files.deleteIfExists(folder);
            Files.createDirectory(
                    folder,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
            return folder.resolve(PRIVATE_NAME);
        } catch (IOException e) {
            throw refused(socket, reason(e));
        }
    }

    /**
     * Moves the socket to its final path, once only its owner may open it.
     *
     * @return an id that tells this socket from a later one at the same path
     */
    static Object publish(Path privatePath, Path socket) throws AdminBindException {
        try {
            Files.setPosixFilePermissions(
                    privatePath, PosixFilePermissions.fromString("rw-------"));
            Object fileId = fileId(privatePath);
            Files.move(privatePath, socket, StandardCopyOption.ATOMIC_MOVE);
            return fileId;
        } catch (IOException e) {
            throw refused(socket, reason(e));
        }
    }

    /** Removes the private folder and what may be left in it. */
    static void removePrivate(Path privatePath) throws AdminBindException {
        try {
            Files.deleteIfExists(privatePath);
            Files.delete(privatePath.toAbsolutePath().getParent());
        } catch (IOException e) {
            throw refused(privatePath, reason(e));
        }
    }

    /** Removes the socket, unless another agent has put its own there. */
    static void remove(Path socket, Object fileId) throws IOException {
        if (Files.exists(socket, LinkOption.NOFOLLOW_LINKS) && fileId(socket).equals(fileId)) {
            Files.deleteIfExists(socket);
        }
    }

    private static Object fileId(Path file) throws IOException {
        Object fileId =
                Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                        .fileKey();
        return fileId == null ? file : fileId;
    }

    /** Tells whether an agent listens there, even one that is too busy to answer now. */
    static boolean isAnswered(Path socket) {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.configureBlocking(false);
            channel.connect(UnixDomainSocketAddress.of(socket));
            return true;
        } catch (ConnectException e) {
            return false; // Refused: the agent that made the socket is gone.
        } catch (IOException e) {
            return Files.exists(socket); // For instance, too many connections wait.
        }
    }

    static AdminBindException refused(Path socket, String reason) {
        return new AdminBindException(
                "cannot make the management socket "
                        + socket
                        + ": "
                        + reason
                        + "; set admin.socket to another path");
    }

    private static void removeStale(Path socket) throws IOException {
        if (!Files.exists(socket, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        BasicFileAttributes attributes =
                Files.readAttributes(socket, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        if (!attributes.isOther()) {
            throw refused(socket, "a file is in the way that is not a socket");
        }
        if (isAnswered(socket)) {
            throw refused(socket, "another agent uses it");
        }
        Files.deleteIfExists(socket);
    }

    private static String reason(IOException e) {
        String text = String.valueOf(e.getMessage());
        if (e instanceof FileSystemException file && file.getReason() != null) {
            return file.getFile() + ": " + file.getReason();
        }
        if (e instanceof FileAlreadyExistsException) {
            return text + " is a file, not a folder";
        }
        if (e instanceof java.nio.file.AccessDeniedException) {
            return text + ": permission denied";
        }
        return text;
    }
}
