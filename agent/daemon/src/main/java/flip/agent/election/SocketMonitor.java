package flip.agent.election;

import flip.agent.api.EventCode;
import flip.agent.api.Problem;
import flip.agent.os.FileAccess;
import flip.agent.os.Threads;
import flip.agent.telemetry.Events;
import flip.systems.diagnosis.ProblemCode;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Owns the election socket, and makes a new one when its file is deleted. Thread-safe. */
final class SocketMonitor implements AutoCloseable {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    private final Path path;
    private final Path dataDir;
    private final Optional<GroupPrincipal> group;
    private final Consumer<ServerSocketChannel> listener;

    /** Checks the file on a thread of its own, because a disk may hang. */
    private final ScheduledExecutorService scheduler = Threads.scheduler("flip-elect-file");

    private ElectionSocket socket;

    /** Owner and mode of the file at the last check that found no problem. */
    private Optional<FileAccess> access;

    private volatile Optional<Problem> problem = Optional.empty();

    /**
     * Opens the socket.
     *
     * @param listener gets each new channel, and closes the previous one
     * @throws IOException with one line for the operator
     */
    SocketMonitor(Path path, Path dataDir, Optional<GroupPrincipal> group, Consumer<ServerSocketChannel> listener)
            throws IOException {
        this.path = path;
        this.dataDir = dataDir;
        this.group = group;
        this.listener = listener;
        socket = ElectionSocket.open(path, dataDir, group);
        access = FileAccess.of(path);
        listener.accept(socket.channel());
    }

    /** Starts the periodic checks. */
    void start() {
        long millis = CHECK_INTERVAL.toMillis();
        Future<?> _ = scheduler.scheduleWithFixedDelay(this::check, millis, millis, TimeUnit.MILLISECONDS);
    }

    Path path() {
        return path;
    }

    /** The fault that the last check could not repair. Does not block. */
    Optional<Problem> problem() {
        return problem;
    }

    synchronized void check() {
        if (scheduler.isShutdown()) {
            return;
        }
        try {
            boolean isMissing = !socket.file().isInPlace();
            if (isMissing) {
                restore();
            }
            checkAccess(isMissing || problem.isPresent());
        } catch (IOException e) {
            report(
                    "the election socket is missing: " + e.getMessage(),
                    "Repair the cause. flip tries again by itself.");
        }
    }

    /** Stops the checks, and removes the socket. */
    @Override
    public synchronized void close() throws IOException {
        scheduler.shutdown();
        socket.file().remove();
        socket.channel().close();
    }

    private void restore() throws IOException {
        // A new folder would be open to the group, and data_dir must not be.
        if (path.startsWith(dataDir.toAbsolutePath()) && Files.notExists(dataDir)) {
            throw new IOException(dataDir + " does not exist");
        }
        socket = ElectionSocket.open(path, dataDir, group);
        listener.accept(socket.channel());
        Events.of(EventCode.ELECTION_SOCKET_FAILED).publish("the election socket {} was deleted, and is back", path);
    }

    /**
     * Reports a restored socket with other permissions. Under the shipped unit the agent cannot change a file's group,
     * so such a socket admits only root.
     */
    private void checkAccess(boolean isRestored) {
        Optional<FileAccess> found = FileAccess.of(path);
        if (found.isEmpty()) {
            return; // The socket was deleted just now. The next check restores it.
        }
        if (isRestored && !found.equals(access)) {
            report(
                    "the election socket " + path + " is back, but without its former owner, group or mode",
                    "Give the socket and its directory their previous permissions, or restart the agent.");
        } else {
            access = found;
            problem = Optional.empty();
        }
    }

    private void report(String message, String remedy) {
        Optional<Problem> found = Optional.of(
                Problem.of(ProblemCode.ELECTION_SOCKET_FAILED, message).withRemedy(remedy));
        if (!found.equals(problem)) {
            Events.of(EventCode.ELECTION_SOCKET_FAILED).publish("{}", message);
        }
        problem = found;
    }
}
