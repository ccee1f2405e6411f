package flip.agent.helper.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.Kernel;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;

/**
 * The {@code flock} of a driver (docs/reference/driver.md). Whoever has it knows that the former driver and its
 * children are gone.
 */
public final class DriverLock implements AutoCloseable {
    private static final Duration RETRY_DELAY = Duration.ofMillis(5);

    /** The agent ends a driver that is silent for 5 s. */
    private static final Duration WAITING_PERIOD = Duration.ofSeconds(2);

    private static final Duration QUICK_RETRY_DELAY = Duration.ofMillis(2);
    private static final int MAX_QUICK_RETRIES = 10;
    private static final int MAX_PID_BYTES = 11;
    private final Kernel kernel;
    private final Path path;
    private final int fd;

    private DriverLock(Kernel kernel, Path path, int fd) {
        this.kernel = kernel;
        this.path = path;
        this.fd = fd;
    }

    /** Opens or makes the file, and does not lock it yet. A file on a read-only disk can be locked, too. */
    public static DriverLock open(Kernel kernel, Path path) throws IOException {
        try {
            int fd = openFile(kernel, path);
            return new DriverLock(kernel, Files.readSymbolicLink(Path.of("/proc/self/fd/" + fd)), fd);
        } catch (ErrnoException e) {
            throw new IOException("cannot open the lock " + e.getMessage(), e);
        }
    }

    private static int openFile(Kernel kernel, Path path) throws ErrnoException {
        try {
            return kernel.open(path, Kernel.O_RDWR | Kernel.O_CREAT);
        } catch (ErrnoException e) {
            if (e.errno() != ErrnoException.EROFS) {
                throw e;
            }
            return kernel.open(path, Kernel.O_RDONLY);
        }
    }

    /** Takes the lock if it is free. Does not touch the disk. */
    public boolean tryAcquire() throws ErrnoException {
        return kernel.tryLock(fd);
    }

    /** Takes the lock if it is free within some milliseconds, as that of a killed process is. */
    public boolean acquireSoon() throws ErrnoException {
        for (int retries = 0; !tryAcquire(); retries++) {
            if (retries == MAX_QUICK_RETRIES) {
                return false;
            }
            kernel.sleep(QUICK_RETRY_DELAY);
        }
        return true;
    }

    /** Waits for the lock, and says {@code waiting} meanwhile. Returns false if the agent goes away first. */
    public boolean acquire(LineChannel agent) throws IOException {
        Moment nextReport = Moment.NEVER;
        while (!tryAcquire()) {
            if (!kernel.now().isBefore(nextReport)) {
                nextReport = kernel.now().plus(WAITING_PERIOD);
                agent.send("waiting", Long.toString(holder(path)));
            }
            agent.flush();
            agent.readAhead();
            if (agent.isClosed()) {
                return false;
            }
            kernel.sleep(RETRY_DELAY);
        }
        recordHolder();
        return true;
    }

    /** Returns the descriptor. A child that inherits it holds the lock, too. */
    public int fd() {
        return fd;
    }

    /** Returns the real path of the file. */
    public Path path() {
        return path;
    }

    /**
     * Returns a name such as flip_1a2b3c4d, which keeps two drivers on one host apart. The digits are FNV-1a of the
     * path.
     */
    public String tag() {
        int hash = 0x811c9dc5;
        for (byte each : path.toString().getBytes(UTF_8)) {
            hash = (hash ^ Byte.toUnsignedInt(each)) * 0x01000193;
        }
        return "flip_" + HexFormat.of().toHexDigits(hash);
    }

    private void recordHolder() {
        try { // A file with a second name may be any file.
            if (Files.getAttribute(Path.of("/proc/self/fd/" + fd), "unix:nlink").equals(1)) {
                kernel.ftruncate(fd, 0);
                kernel.write(fd, (ProcessHandle.current().pid() + "\n").getBytes(UTF_8));
            }
        } catch (IOException e) { // The disk is full or read-only. A successor then says "waiting 0".
        }
    }

    /** Returns the process id in the file if that process has the file open, and otherwise 0. */
    public static long holder(Path path) {
        try (InputStream content = Files.newInputStream(path)) {
            long pid = Long.parseLong(new String(content.readNBytes(MAX_PID_BYTES), UTF_8).strip());
            try (DirectoryStream<Path> open = Files.newDirectoryStream(
                    Path.of("/proc/" + pid + "/fd"), it -> Files.exists(it) && Files.isSameFile(it, path))) {
                return open.iterator().hasNext() ? pid : 0;
            }
        } catch (IOException | DirectoryIteratorException | NumberFormatException e) {
            return 0;
        }
    }

    @Override
    public void close() {
        kernel.close(fd);
    }
}
