package flip.agent.kernel;

import static java.nio.charset.StandardCharsets.UTF_8;

import flip.membership.protocol.Moment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Resets TCP connections through a child process, which starts with the first connection.
 *
 * <p>Whoever sends SOCK_DESTROY waits for the lock of the socket. Any user can hold that lock, and not even SIGKILL
 * ends the wait. A JVM with such a thread could not exit, and would keep the driver's lock. So {@code dd} sends the
 * requests: it copies them from a pipe to a netlink socket.
 *
 * <p>Each method may wait for the child without limit, but the JVM can exit meanwhile. Not thread-safe.
 */
public final class SocketDestroyer implements AutoCloseable {
    private static final int PIPE_BUF = 4096;

    /** A pipe does not split a write of this many requests, so the child reads only whole ones. */
    private static final int BATCH_SIZE = PIPE_BUF / SockDiag.DESTROY_REQUEST_SIZE;

    private final Kernel kernel;
    private final NetlinkSocket socket;
    private final List<NetlinkMessage> batch = new ArrayList<>();
    private final List<Integer> descriptors = new ArrayList<>();
    private @Nullable Child child;
    private int count;

    private record Child(ChildProcess process, int input, int errors) {}

    public SocketDestroyer(Kernel kernel) {
        this.kernel = kernel;
        this.socket = new NetlinkSocket(kernel, NetlinkSocket.NETLINK_SOCK_DIAG);
    }

    /** Queues a connection. It is reset when {@link #close} returns, or earlier. */
    public void destroy(SockDiag.Connection connection) throws IOException {
        Child running = child();
        count++;
        batch.add(connection.destroyRequest());
        if (batch.size() == BATCH_SIZE) {
            flush(running);
        }
    }

    /** Returns how many connections were queued. */
    public int count() {
        return count;
    }

    /** Runs a child without work. That checks the program, and brings it from the disk into memory. */
    public static void warmUp(Kernel kernel) throws IOException {
        try (SocketDestroyer destroyer = new SocketDestroyer(kernel)) {
            destroyer.flush(destroyer.child());
        }
    }

    private Child child() throws IOException {
        if (child == null) {
            child = start();
        }
        return child;
    }

    private Child start() throws IOException {
        Optional<Path> program = ChildProcess.find("dd");
        if (program.isEmpty()) {
            throw new IOException("dd is not on the PATH: install coreutils");
        }
        Kernel.Pipe input = pipe();
        Kernel.Pipe errors = pipe();
        ChildProcess process = ChildProcess.start(
                kernel,
                List.of(program.get().toString(), "bs=" + BATCH_SIZE * SockDiag.DESTROY_REQUEST_SIZE),
                List.of(input.readEnd(), socket.fd(), errors.writeEnd()));
        closeEnd(input.readEnd());
        closeEnd(errors.writeEnd());
        return new Child(process, input.writeEnd(), errors.readEnd());
    }

    private Kernel.Pipe pipe() throws ErrnoException {
        Kernel.Pipe pipe = kernel.pipe();
        descriptors.add(pipe.readEnd());
        descriptors.add(pipe.writeEnd());
        return pipe;
    }

    private void closeEnd(int fd) {
        descriptors.remove(Integer.valueOf(fd));
        kernel.close(fd);
    }

    private void flush(Child running) throws ErrnoException {
        kernel.write(running.input(), NetlinkMessage.encode(batch));
        batch.clear();
    }

    /**
     * Waits until all queued connections are reset.
     *
     * @throws IOException if the kernel keeps one; with EOPNOTSUPP if it lacks CONFIG_INET_DIAG_DESTROY
     */
    @Override
    public void close() throws IOException {
        try (socket) {
            if (child != null) {
                try {
                    flush(child);
                } finally {
                    awaitExit(child);
                }
                checkAnswers();
            }
        } finally {
            for (int fd : descriptors) {
                kernel.close(fd);
            }
        }
    }

    private void awaitExit(Child running) throws IOException {
        closeEnd(running.input());
        // The child writes an error or a summary at its end. This waits for it without polling.
        byte[] message = kernel.read(running.errors()).orElseThrow();
        if (running.process().await(Moment.FOREVER).orElseThrow() != 0) {
            throw new IOException("dd has failed: " + new String(message, UTF_8).strip());
        }
    }

    /** The kernel answers only the requests that fail. A connection that has ended meanwhile is no failure. */
    private void checkAnswers() throws IOException {
        for (NetlinkMessage answer : socket.notifications().messages()) {
            int errno = -answer.u32(0);
            if (errno != ErrnoException.ENOENT) {
                throw new ErrnoException("the kernel keeps a connection", errno);
            }
        }
    }
}
