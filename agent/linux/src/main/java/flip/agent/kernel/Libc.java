package flip.agent.kernel;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.NativeLong;
import com.sun.jna.Pointer;
import org.jspecify.annotations.Nullable;

/**
 * Functions of the C library, mapped directly by JNA. A result of type {@code ssize_t} is cut to an int, as no buffer
 * is larger.
 */
final class Libc {
    static {
        Native.register(Libc.class, NativeLibrary.getProcess());
    }

    private Libc() {}

    /** Returns the result of a function that sets {@code errno}, unless that result stands for a failure. */
    static int check(String operation, int result) throws ErrnoException {
        if (result < 0) {
            throw new ErrnoException(operation, Native.getLastError());
        }
        return result;
    }

    static native int clock_gettime(int clock, byte[] time);

    static native int socket(int domain, int type, int protocol);

    static native int bind(int fd, byte[] address, int length);

    static native int connect(int fd, byte[] address, int length);

    static native int getsockopt(int fd, int level, int name, int[] value, int[] length);

    static native int setsockopt(int fd, int level, int name, byte[] value, int length);

    static native int sendto(
            int fd, byte[] data, NativeLong length, int flags, byte @Nullable [] address, int addressLength);

    static native int recvfrom(
            int fd, Pointer buffer, NativeLong length, int flags, byte[] address, int[] addressLength);

    static native int ioctl(int fd, NativeLong request, byte[] argument);

    static native int open(byte[] path, int flags, int mode);

    static native int pipe2(int[] fds, int flags);

    static native int read(int fd, Pointer buffer, NativeLong length);

    static native int write(int fd, byte[] data, NativeLong length);

    static native int ftruncate(int fd, NativeLong length);

    static native int fcntl(int fd, int command, NativeLong argument);

    static native int flock(int fd, int operation);

    static native int setns(int fd, int type);

    static native int close(int fd);

    static native int poll(byte[] fds, NativeLong count, int timeoutMillis);

    static native int waitpid(int pid, int[] status, int options);

    static native int kill(int pid, int signal);

    static native int syscall(NativeLong number, NativeLong first, NativeLong second);

    static native int prctl(int option, NativeLong value);

    static native int setpriority(int which, int who, int nice);

    static native int tcsetpgrp(int fd, int group);

    static native int pthread_sigmask(int how, byte[] signals, byte @Nullable [] former);

    static native int sigaddset(byte[] signals, int signal);

    static native int posix_spawn(
            int[] pid, byte[] path, Pointer actions, Pointer attributes, Pointer argv, Pointer envp);

    static native int posix_spawn_file_actions_init(Pointer actions);

    static native int posix_spawn_file_actions_adddup2(Pointer actions, int fd, int newFd);

    static native int posix_spawn_file_actions_addclose(Pointer actions, int fd);

    static native int posix_spawn_file_actions_destroy(Pointer actions);

    static native int posix_spawnattr_init(Pointer attributes);

    static native int posix_spawnattr_setflags(Pointer attributes, short flags);

    static native int posix_spawnattr_setsigdefault(Pointer attributes, byte[] signals);
}
