package flip.agent.kernel;

import com.sun.jna.NativeLong;
import com.sun.jna.Platform;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SocketChannel;

/**
 * Asks the kernel which process has connected to a Unix socket, and whether that process has exited. The JDK knows no
 * pid of a peer. No call blocks, reads {@code /proc}, or needs a privilege. Thread-safe.
 */
public final class PeerProcesses {
    private static final int SOL_SOCKET = 1;
    private static final int SO_PEERCRED = Platform.isPPC() ? 21 : 17;
    private static final int UCRED_BYTES = 3 * Integer.BYTES;

    /** Since Linux 5.3. Older C libraries have no function for it. */
    private static final NativeLong SYS_PIDFD_OPEN = new NativeLong(434);

    private static final short POLLIN = 1;

    /**
     * The process that has connected.
     *
     * @param pid 0 if the process is outside the pid namespace of this one
     */
    public record Credentials(int pid, long uid) {}

    private final Method descriptorOf;

    private PeerProcesses(Method descriptorOf) {

        this.descriptorOf = descriptorOf;
    }

    /** Loads JNA, which may write to the disk. */
    public static PeerProcesses load() throws IOException {
        NativeKernel.load();
        try {
            // The manifest of the jar exports this package.
            Method descriptorOf = Class.forName("sun.nio.ch.SelChImpl").getMethod("getFDVal");
            return new PeerProcesses(descriptorOf);
        } catch (ReflectiveOperationException e) {
            throw new IOException("this Java does not give the descriptor of a socket: " + e, e);
        }
    }

    /** Returns the credentials of the peer. No other thread may close the connection meanwhile. */
    public Credentials credentials(SocketChannel connection) throws IOException {
        int[] ucred = new int[UCRED_BYTES / Integer.BYTES];
        int[] length = {UCRED_BYTES};
        try {
            int descriptor = (Integer) descriptorOf.invoke(connection);
            Libc.check("getsockopt", Libc.getsockopt(descriptor, SOL_SOCKET, SO_PEERCRED, ucred, length));
        } catch (ReflectiveOperationException | ErrnoException e) {
            throw new IOException("cannot read SO_PEERCRED: " + e.getMessage(), e);
        }
        if (length[0] != UCRED_BYTES) {
            throw new IOException("SO_PEERCRED has another number on " + Platform.ARCH);
        }
        return new Credentials(ucred[0], Integer.toUnsignedLong(ucred[1]));
    }

    /**
     * Returns whether all threads of a process have ended. Its parent need not have asked for the exit code.
     *
     * <p>The kernel reuses a pid only after its process has exited. So a reused pid may hide an exit, but cannot feign
     * one.
     *
     * @param pid from {@link #credentials}
     * @throws IOException if the kernel does not say, as for the pid 0
     */
    public boolean hasExited(int pid) throws IOException {
        int pidfd;
        try {
            pidfd = Libc.check("pidfd_open", Libc.syscall(SYS_PIDFD_OPEN, new NativeLong(pid), new NativeLong(0)));
        } catch (ErrnoException e) {
            if (e.errno() == ErrnoException.ESRCH) {
                return true;
            }
            throw e;
        }
        try {
            ByteBuffer pollfd = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
            Libc.check("poll", Libc.poll(pollfd.putInt(pidfd).putShort(POLLIN).array(), new NativeLong(1), 0));
            return (pollfd.getShort() & POLLIN) != 0;
        } finally {
            Libc.close(pidfd);
        }
    }
}
