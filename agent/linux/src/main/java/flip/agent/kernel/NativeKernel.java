package flip.agent.kernel;

import static flip.agent.kernel.ErrnoException.EAGAIN;
import static flip.agent.kernel.ErrnoException.EINTR;
import static flip.agent.kernel.ErrnoException.EMFILE;
import static flip.agent.kernel.ErrnoException.ESRCH;
import static flip.agent.kernel.Libc.check;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import com.sun.jna.Platform;
import com.sun.jna.StringArray;
import flip.agent.os.JnaLoader;
import flip.agent.os.NativeLibraryException;
import flip.membership.protocol.Moment;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** The real kernel. The calls use no lambdas, because the first use of each would delay a release. */
public final class NativeKernel implements Kernel {
    private static final int CLOCK_BOOTTIME = 7;
    private static final int O_CLOEXEC = 0x80000;
    private static final int O_NOFOLLOW = Platform.isARM() || Platform.isPPC() ? 0x8000 : 0x20000;
    private static final int LOCK_EX = 2;
    private static final int LOCK_NB = 4;
    private static final int MSG_DONTWAIT = 0x40;
    private static final int SO_ATTACH_FILTER = 26;
    private static final short POLLIN = 1;
    private static final short POLLOUT = 4;
    private static final int WNOHANG = 1;
    private static final int PRIO_PROCESS = 0;
    private static final int SIG_SETMASK = 2;
    private static final int SIGTTOU = 22;
    private static final short POSIX_SPAWN_SETPGROUP = 2;
    private static final short POSIX_SPAWN_SETSIGDEF = 4;
    private static final short POSIX_SPAWN_SETSIGMASK = 8;

    private static final int POLLFD_SIZE = 8;
    private static final int BUFFER_SIZE = 1 << 16;

    /** Enough for each opaque structure of glibc and musl. */
    private static final int OPAQUE_SIZE = 1024;

    private final ThreadLocal<Memory> buffers = ThreadLocal.withInitial(() -> new Memory(BUFFER_SIZE));

    private NativeKernel() {}

    /**
     * Loads the native library.
     *
     * @throws IOException if this host is not supported or the library cannot be loaded
     */
    public static Kernel load() throws IOException {
        // MIPS and SPARC number their errors and flags differently.
        if (!Platform.isLinux() || Platform.isMIPS() || Platform.isSPARC()) {
            throw new NativeLibraryException(
                    "the helper does not run on " + System.getProperty("os.name") + " for " + Platform.ARCH,
                    "use \"alive\": \"ip_up\", \"down\": \"ip_down\"");
        }
        try {
            JnaLoader.load();
            Kernel kernel = new NativeKernel();
            kernel.now();
            return kernel;
        } catch (LinkageError e) {
            throw new IOException("cannot load the native library of JNA: " + e.getMessage(), e);
        }
    }

    @Override
    public Moment now() {
        ByteBuffer time = Structs.allocate(2 * Native.LONG_SIZE);
        if (Libc.clock_gettime(CLOCK_BOOTTIME, time.array()) < 0) {
            throw new AssertionError("no CLOCK_BOOTTIME: error " + Native.getLastError());
        }
        return new Moment(getLong(time) * 1_000_000_000L + getLong(time));
    }

    private static long getLong(ByteBuffer struct) {
        return Native.LONG_SIZE == Long.BYTES ? struct.getLong() : struct.getInt();
    }

    @Override
    public int socket(int domain, int type, int protocol) throws ErrnoException {
        return check("socket", Libc.socket(domain, type | O_CLOEXEC, protocol));
    }

    @Override
    public void bind(int fd, byte[] address) throws ErrnoException {
        check("bind", Libc.bind(fd, address, address.length));
    }

    @Override
    public void setsockopt(int fd, int level, int name, byte[] value) throws ErrnoException {
        check("setsockopt", Libc.setsockopt(fd, level, name, value, value.length));
    }

    @Override
    public void attachFilter(int fd, List<Bpf> program) throws ErrnoException {
        byte[] code = Bpf.encode(program);
        int header = 2 * Native.POINTER_SIZE; // struct sock_fprog, which points to the code behind it
        Memory buffer = buffers.get();
        buffer.setShort(0, (short) program.size());
        buffer.setPointer(Native.POINTER_SIZE, buffer.share(header));
        buffer.write(header, code, 0, code.length);
        setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, buffer.getByteArray(0, header));
    }

    @Override
    public void sendto(int fd, byte[] datagram, byte[] address) throws ErrnoException {
        check(
                "send",
                Libc.sendto(
                        fd,
                        datagram,
                        new NativeLong(datagram.length),
                        MSG_DONTWAIT,
                        address.length == 0 ? null : address,
                        address.length));
    }

    @Override
    public Optional<byte[]> recvfrom(int fd, byte[] sender) throws ErrnoException {
        return received(
                "receive",
                Libc.recvfrom(
                        fd, buffers.get(), new NativeLong(BUFFER_SIZE), MSG_DONTWAIT, sender, new int[] {sender.length
                        }));
    }

    @Override
    public void ioctl(int fd, int request, byte[] argument) throws ErrnoException {
        check("ioctl", Libc.ioctl(fd, new NativeLong(request), argument));
    }

    @Override
    public int open(Path path, int flags) throws ErrnoException {
        return check(
                path.toString(), Libc.open(Structs.cString(path.toString()), flags | O_CLOEXEC | O_NOFOLLOW, 0600));
    }

    @Override
    public void setns(Path namespace) throws ErrnoException {
        String link = namespace.toString();
        int fd = check(link, Libc.open(Structs.cString(link), O_RDONLY | O_CLOEXEC, 0));
        try {
            check("setns", Libc.setns(fd, 0));
        } finally {
            close(fd);
        }
    }

    @Override
    public Pipe pipe() throws ErrnoException {
        int[] fds = new int[2];
        check("pipe", Libc.pipe2(fds, O_CLOEXEC));
        return new Pipe(fds[0], fds[1]);
    }

    @Override
    public Optional<byte[]> read(int fd) throws ErrnoException {
        int count;
        do {
            count = Libc.read(fd, buffers.get(), new NativeLong(BUFFER_SIZE));
        } while (failedWith(EINTR, count));
        return received("read", count);
    }

    private Optional<byte[]> received(String operation, int count) throws ErrnoException {
        if (failedWith(EAGAIN, count)) {
            return Optional.empty();
        }
        return Optional.of(buffers.get().getByteArray(0, check(operation, count)));
    }

    @Override
    public int write(int fd, byte[] bytes) throws ErrnoException {
        int count;
        do {
            count = Libc.write(fd, bytes, new NativeLong(bytes.length));
        } while (failedWith(EINTR, count));
        return failedWith(EAGAIN, count) ? 0 : check("write", count);
    }

    @Override
    public void ftruncate(int fd, int length) throws ErrnoException {
        check("ftruncate", Libc.ftruncate(fd, new NativeLong(length)));
    }

    @Override
    public int fcntl(int fd, int command, int argument) throws ErrnoException {
        return check("fcntl", Libc.fcntl(fd, command, new NativeLong(argument)));
    }

    @Override
    public boolean tryLock(int fd) throws ErrnoException {
        int result = Libc.flock(fd, LOCK_EX | LOCK_NB);
        return !failedWith(EAGAIN, result) && check("flock", result) == 0;
    }

    @Override
    public void close(int fd) {
        Libc.close(fd);
    }

    @Override
    public Set<Integer> poll(Collection<Integer> readable, Collection<Integer> writable, Moment deadline)
            throws ErrnoException {
        int count = readable.size() + writable.size();
        ByteBuffer fds = Structs.allocate(count * POLLFD_SIZE);
        for (int fd : readable) {
            fds.putInt(fd).putShort(POLLIN).putShort((short) 0);
        }
        for (int fd : writable) {
            fds.putInt(fd).putShort(POLLOUT).putShort((short) 0);
        }
        int result;
        do {
            result = Libc.poll(fds.array(), new NativeLong(count), millisUntil(deadline));
        } while (failedWith(EINTR, result));
        check("poll", result);
        Set<Integer> ready = new HashSet<>();
        for (int at = 0; at < fds.capacity(); at += POLLFD_SIZE) {
            if (fds.getShort(at + POLLFD_SIZE - Short.BYTES) != 0) {
                ready.add(fds.getInt(at));
            }
        }
        return ready;
    }

    /** Rounds up. Otherwise the caller would spin through the last millisecond. */
    private int millisUntil(Moment deadline) {
        long millis = (deadline.nanos() - now().nanos() + 999_999) / 1_000_000;
        return (int) Math.max(0, Math.min(millis, Integer.MAX_VALUE));
    }

    @Override
    public int spawn(List<String> command, Map<String, String> environment, List<Integer> descriptors)
            throws ErrnoException {
        List<String> variables = new ArrayList<>();
        for (Map.Entry<String, String> each : environment.entrySet()) {
            variables.add(each.getKey() + "=" + each.getValue());
        }
        List<Integer> copies = new ArrayList<>();
        try (Memory actions = new Memory(OPAQUE_SIZE);
                Memory attributes = spawnAttributes();
                StringArray argv = strings(command);
                StringArray envp = strings(variables)) {
            checkCode("spawn", Libc.posix_spawn_file_actions_init(actions));
            try {
                for (int target = 0; target < descriptors.size(); target++) {
                    if (descriptors.get(target) == CLOSED) {
                        checkCode("spawn", Libc.posix_spawn_file_actions_addclose(actions, target));
                        continue;
                    }
                    // A copy above all targets, so that no dup2 overwrites the source of a later
                    // one.
                    copies.add(fcntl(descriptors.get(target), F_DUPFD_CLOEXEC, descriptors.size()));
                    checkCode(
                            "spawn",
                            Libc.posix_spawn_file_actions_adddup2(actions, copies.get(copies.size() - 1), target));
                }
                closeFrom(descriptors.size(), actions);
                int[] pid = new int[1];
                checkCode(
                        "cannot start " + command.get(0),
                        Libc.posix_spawn(pid, Structs.cString(command.get(0)), actions, attributes, argv, envp));
                return pid[0];
            } finally {
                Libc.posix_spawn_file_actions_destroy(actions);
                for (int copy : copies) {
                    close(copy);
                }
            }
        }
    }

    private static StringArray strings(List<String> texts) {
        String[] bytes = new String[texts.size()];
        for (int at = 0; at < bytes.length; at++) {
            bytes[at] = new String(NativeStrings.encode(texts.get(at)), StandardCharsets.ISO_8859_1);
        }
        return new StringArray(bytes, StandardCharsets.ISO_8859_1.name());
    }

    private static Memory spawnAttributes() {
        Memory attributes = new Memory(OPAQUE_SIZE);
        byte[] allSignals = new byte[OPAQUE_SIZE];
        // Not sigfillset: it omits the two signals of glibc, which the child would then ignore.
        Arrays.fill(allSignals, (byte) -1);
        Libc.posix_spawnattr_init(attributes);
        Libc.posix_spawnattr_setsigdefault(attributes, allSignals);
        Libc.posix_spawnattr_setflags(
                attributes, (short) (POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK));
        return attributes;
    }

    /** The JDK opens its files and sockets without O_CLOEXEC. */
    private static void closeFrom(int first, Memory actions) throws ErrnoException {
        String[] open = new File("/proc/self/fd").list();
        if (open == null) {
            throw new ErrnoException("cannot list /proc/self/fd", EMFILE);
        }
        for (String name : open) {
            int fd = Integer.parseInt(name);
            if (fd >= first) {
                checkCode("spawn", Libc.posix_spawn_file_actions_addclose(actions, fd));
            }
        }
    }

    @Override
    public OptionalInt waitpid(int pid) throws ErrnoException {
        int[] status = new int[1];
        return check("waitpid", Libc.waitpid(pid, status, WNOHANG)) == 0
                ? OptionalInt.empty()
                : OptionalInt.of(status[0]);
    }

    @Override
    public boolean kill(int pid, int signal) throws ErrnoException {
        int result = Libc.kill(pid, signal);
        return !failedWith(ESRCH, result) && check("kill", result) == 0;
    }

    @Override
    public void prctl(int option, int value) throws ErrnoException {
        check("prctl", Libc.prctl(option, new NativeLong(value)));
    }

    @Override
    public void setpriority(int pid, int nice) throws ErrnoException {
        check("setpriority", Libc.setpriority(PRIO_PROCESS, pid, nice));
    }

    @Override
    public boolean setForegroundGroup(int group) {
        int terminal = Libc.open(Structs.cString("/dev/tty"), O_RDWR | O_CLOEXEC, 0);
        if (terminal < 0) {
            return false;
        }
        byte[] blocked = new byte[OPAQUE_SIZE];
        byte[] former = new byte[OPAQUE_SIZE];
        Libc.sigaddset(blocked, SIGTTOU); // It would stop a process in the background.
        Libc.pthread_sigmask(SIG_SETMASK, blocked, former);
        int result = Libc.tcsetpgrp(terminal, group);
        Libc.pthread_sigmask(SIG_SETMASK, former, null);
        close(terminal);
        return result == 0;
    }

    private static boolean failedWith(int errno, int result) {
        return result < 0 && Native.getLastError() == errno;
    }

    /** For the functions that return their error number. */
    private static void checkCode(String operation, int errno) throws ErrnoException {
        if (errno != 0) {
            throw new ErrnoException(operation, errno);
        }
    }
}
