package flip.agent.election;

import com.google.common.base.Suppliers;
import com.google.common.collect.Comparators;
import flip.agent.kernel.PeerProcesses;
import flip.agent.os.ProcFs;
import flip.agent.os.Threads;
import flip.membership.protocol.Moment;
import flip.systems.election.Peer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the process of each connection, and notices its exit. Only on the {@link ElectionLoop}.
 *
 * <p>Java's selector takes no pidfd, so a timer asks the kernel. A process closes its sockets just before its exit. So
 * the first checks come quickly, and later ones ever more slowly.
 */
final class PeerMonitor {
    private static final Duration MIN_CHECK_DELAY = Duration.ofMillis(1);
    private static final Duration MAX_CHECK_DELAY = Duration.ofMillis(50);
    private static final Logger log = LoggerFactory.getLogger(PeerMonitor.class);

    private final ElectionLoop loop;
    private final LongConsumer exited;
    private final UserNames users = new UserNames(Path.of("/etc/passwd"));

    /** Loaded for the first connection, so that an agent without elections saves the memory. */
    private final Supplier<CompletableFuture<Optional<PeerProcesses>>> kernel = Suppliers.memoize(this::load);

    /** The pid of each open connection, if it is known. */
    private final Map<Long, Integer> pids = new HashMap<>();

    /** The process that the candidates of each open connection have named; empty if they differ. */
    private final Map<Long, Optional<String>> declared = new HashMap<>();

    /** The {@link ProcFs#identity} of each such connection's peer. */
    private final Map<Long, CompletableFuture<Optional<String>>> identities = new HashMap<>();

    private final Map<Long, Watch> watches = new HashMap<>();
    private boolean hasWarned;

    /**
     * Makes the monitor.
     *
     * @param exited gets the connection whose process has exited, in a task of its own
     */
    PeerMonitor(ElectionLoop loop, LongConsumer exited) {
        this.loop = loop;
        this.exited = exited;
    }

    /** Runs a task on the loop, as soon as {@link #identify} may be called. */
    void whenReady(Runnable task) {
        if (kernel.get().isDone()) {
            task.run();
        } else {
            Threads.reportIfFails(kernel.get().thenRunAsync(task, loop));
        }
    }

    /** Returns the peer of a new connection, and remembers it until {@link #forget}. */
    Peer identify(long connection, SocketChannel socket) {
        Optional<PeerProcesses> processes = kernel.get().join();
        if (processes.isEmpty()) {
            return Peer.UNKNOWN;
        }
        try {
            PeerProcesses.Credentials peer = processes.get().credentials(socket);
            if (peer.pid() != 0) {
                pids.put(connection, peer.pid());
            }
            return new Peer(users.of(peer.uid()), peer.pid());
        } catch (IOException e) {
            warnOnce(e);
            return Peer.UNKNOWN;
        }
    }

    /** Records the process that a candidate names as the only one that acts on its permits. */
    void declareExclusive(long connection, String process) {
        Integer pid = pids.get(connection);
        if (pid != null) {
            declared.merge(connection, Optional.of(process), (former, next) -> former.filter(process::equals));
            identities.computeIfAbsent(
                    connection,
                    it -> Threads.supplyAsync(() -> ProcFs.identity(pid)).exceptionally(failure -> {
                        loop.execute(() -> warnOnce(failure));
                        return Optional.empty();
                    }));
        }
    }

    /** Returns whether the peer is known to be the process that was named, and so is no proxy. */
    private boolean isDeclaredProcess(long connection) {
        CompletableFuture<Optional<String>> identity = identities.get(connection);
        return identity != null
                && identity.getNow(Optional.empty()).isPresent()
                && identity.join().equals(declared.get(connection));
    }

    /** Watches the process of a connection for so long. An unknown process never counts as exited (E1). */
    void awaitExit(long connection, Duration timeout) {
        Integer pid = pids.get(connection);
        if (pid != null && isDeclaredProcess(connection)) {
            watches.computeIfAbsent(connection, it -> new Watch(connection, pid))
                    .extend(timeout);
        }
    }

    /** Forgets a closed connection. Its watch goes on. */
    void forget(long connection) {
        pids.remove(connection);
        declared.remove(connection);
        identities.remove(connection);
    }

    private CompletableFuture<Optional<PeerProcesses>> load() {
        return Threads.supplyAsync(() -> {
                    try {
                        users.read();
                        return Optional.of(PeerProcesses.load());
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                })
                .exceptionally(failure -> {
                    loop.execute(() -> warnOnce(failure));
                    return Optional.empty();
                });
    }

    private void warnOnce(Throwable cause) {
        if (!hasWarned) {
            hasWarned = true;
            log.warn(
                    "the agent cannot see the process of a candidate, so a killed leader keeps its lock for its ttl: {}",
                    cause.getMessage());
        }
    }

    private final class Watch {
        private final long connection;
        private final int pid;
        private final Moment startedAt = ElectionLoop.now();
        private final ElectionLoop.Timer timer = loop.newTimer(this::check);
        private Moment endsAt = startedAt;

        Watch(long connection, int pid) {
            this.connection = connection;
            this.pid = pid;
        }

        void extend(Duration timeout) {
            endsAt = Moment.later(endsAt, ElectionLoop.now().plus(timeout));
            timer.runBy(startedAt);
        }

        private void check() {
            Moment now = ElectionLoop.now();
            Optional<IOException> failure = Optional.empty();
            try {
                if (kernel.get().join().orElseThrow().hasExited(pid)) {
                    watches.remove(connection);
                    exited.accept(connection);
                    return;
                }
            } catch (IOException e) {
                // The kernel may refuse a process that its parent is just reaping. Only a lasting failure matters.
                failure = Optional.of(e);
            }
            Duration delay =
                    Comparators.max(MIN_CHECK_DELAY, now.since(startedAt).dividedBy(4));
            Moment next = now.plus(Comparators.min(delay, MAX_CHECK_DELAY));
            if (next.isBefore(endsAt)) {
                timer.runBy(next);
            } else {
                watches.remove(connection);
                failure.ifPresent(PeerMonitor.this::warnOnce);
            }
        }
    }
}
