package flip.agent.election;

import flip.agent.config.value.ElectionSettings;
import flip.agent.os.FileAccess;
import flip.agent.os.SocketFile;
import flip.agent.os.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listening socket. It admits the agent's user, and the group {@code flip-elect} if the agent may give files to
 * that.
 */
record ElectionSocket(SocketFile file, ServerSocketChannel channel) {
    private static final String GROUP = "flip-elect";

    /** Groups may come from a directory server that hangs. */
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(ElectionSocket.class);

    /**
     * Opens the socket.
     *
     * @throws IOException with one line for the operator
     */
    static ElectionSocket open(Path path, Path dataDir, Optional<GroupPrincipal> group) throws IOException {
        Path folder = FileAccess.folderOf(path);
        // Any other folder may have files that are not meant for the group.
        boolean sharesFolder = folder.equals(ElectionSettings.SYSTEM_FOLDER) || Files.notExists(folder);
        ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        SocketFile.Binder binder = privatePath -> {
            channel.bind(UnixDomainSocketAddress.of(privatePath), ConnectionQuota.MAX_CONNECTIONS)
                    .configureBlocking(false);
            Files.setPosixFilePermissions(privatePath, PosixFilePermissions.fromString("rw-------"));
            try {
                if (group.isPresent()) {
                    share(privatePath, group.get(), "rw-rw----");
                    if (sharesFolder
                            && !attributes(folder).readAttributes().group().equals(group.get())) {
                        share(folder, group.get(), "rwxr-x---");
                    }
                }
            } catch (FileSystemException e) {
                log.info("{} cannot be given to the group {}: {}", path, GROUP, e.getReason());
            }
        };
        try {
            return new ElectionSocket(SocketFile.create(path, dataDir.toAbsolutePath(), binder), channel);
        } catch (IOException e) {
            channel.close();
            throw new IOException("cannot make the election socket " + path + ": " + e.getMessage(), e);
        }
    }

    /** Looks up the group; empty if this host has none. */
    static Optional<GroupPrincipal> findGroup() {
        try {
            return Optional.of(Threads.callWithTimeout(
                    LOOKUP_TIMEOUT,
                    () -> FileSystems.getDefault()
                            .getUserPrincipalLookupService()
                            .lookupPrincipalByGroupName(GROUP)));
        } catch (ExecutionException | TimeoutException e) {
            if (!(e.getCause() instanceof UserPrincipalNotFoundException)) {
                log.warn("cannot look up the group {}: {}", GROUP, e.toString());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }

    /** Name of the user who has connected, or else the user's number. May wait for a directory server. */
    static String peerUser(SocketChannel connection) {
        try {
            return connection
                    .getOption(ExtendedSocketOptions.SO_PEERCRED)
                    .user()
                    .getName();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void share(Path file, GroupPrincipal group, String mode) throws IOException {
        attributes(file).setGroup(group);
        attributes(file).setPermissions(PosixFilePermissions.fromString(mode));
    }

    private static PosixFileAttributeView attributes(Path file) {
        return Files.getFileAttributeView(file, PosixFileAttributeView.class);
    }
}
