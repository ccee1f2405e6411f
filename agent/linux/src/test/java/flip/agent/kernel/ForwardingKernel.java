package flip.agent.kernel;

import flip.membership.protocol.Moment;
import java.nio.channels.Pipe;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** Passes each call to another kernel. A subclass overrides calls to inject its fault. */
public class ForwardingKernel implements Kernel {
    private final Kernel delegate;

    public ForwardingKernel(Kernel delegate) {
        this.delegate = delegate;
    }

    @Override
    public Moment now() {
        return delegate.now();
    }

    @Override
    public int socket(int domain, int type, int protocol) throws ErrnoException {
        return delegate.socket(domain, type, protocol);
    }

    @Override
    public void bind(int fd, byte[] address) throws ErrnoException {
        delegate.bind(fd, address);
    }

    @Override
    public void setsockopt(int fd, int level, int name, byte[] value) throws ErrnoException {
        delegate.setsockopt(fd, level, name, value);
    }

    @Override
    public void attachFilter(int fd, List<Bpf> program) throws ErrnoException {
        delegate.attachFilter(fd, program);
    }

    @Override
    public void sendto(int fd, byte[] datagram, byte[] address) throws ErrnoException {
        delegate.sendto(fd, datagram, address);
    }

    @Override
    public Optional<byte[]> recvfrom(int fd, byte[] sender) throws ErrnoException {
        return delegate.recvfrom(fd, sender);
    }

    @Override
    public void ioctl(int fd, int request, byte[] argument) throws ErrnoException {
        delegate.ioctl(fd, request, argument);
    }

    @Override
    public int open(Path path, int flags) throws ErrnoException {
        return delegate.open(path, flags);
    }

    @Override
    public void setns(Path namespace) throws ErrnoException {
        delegate.setns(namespace);
    }

    @Override
    public Pipe pipe() throws ErrnoException {
        return delegate.pipe();
    }

    @Override
    public Optional<byte[]> read(int fd) throws ErrnoException {
        return delegate.read(fd);
    }

    @Override
    public int write(int fd, byte[] bytes) throws ErrnoException {
        return delegate.write(fd, bytes);
    }

    @Override
    public void ftruncate(int fd, int length) throws ErrnoException {
        delegate.ftruncate(fd, length);
    }

    @Override
    public int fcntl(int fd, int command, int argument) throws ErrnoException {
        return delegate.fcntl(fd, command, argument);
    }

    @Override
    public boolean tryLock(int fd) throws ErrnoException {
        return delegate.tryLock(fd);
    }

    @Override
    public void close(int fd) {
        delegate.close(fd);
    }

    @Override
    public Set<Integer> poll(Collection<Integer> readable, Collection<Integer> writable, Moment deadline)
            throws ErrnoException {
        return delegate.poll(readable, writable, deadline);
    }

    @Override
    public int spawn(List<String> command, Map<String, String> environment, List<Integer> descriptors)
            throws ErrnoException {
        return delegate.spawn(command, environment, descriptors);
    }

    @Override
    public OptionalInt waitpid(int pid) throws ErrnoException {
        return delegate.waitpid(pid);
    }

    @Override
    public boolean kill(int pid, int signal) throws ErrnoException {
        return delegate.kill(pid, signal);
    }

    @Override
    public void prctl(int option, int value) throws ErrnoException {
        delegate.prctl(option, value);
    }

    @Override
    public void setpriority(int pid, int nice) throws ErrnoException {
        delegate.setpriority(pid, nice);
    }

    @Override
    public boolean setForegroundGroup(int group) {
        return delegate.setForegroundGroup(group);
    }
}
