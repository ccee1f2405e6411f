package flip.agent.helper.driver;

import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.ForwardingKernel;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.NetlinkMessage;
import flip.agent.kernel.NetlinkSocket;
import flip.agent.kernel.Rtnetlink;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Disturbs or records the steps of a release in a real driver. FAULT_ARGUMENT says how. */
final class ReleaseFaults extends ForwardingKernel {
    private final Path folder = Path.of(System.getenv("FAULT_FOLDER"));
    private final String fault = System.getenv("FAULT_ARGUMENT");
    private final Set<Integer> routeSockets = ConcurrentHashMap.newKeySet();

    ReleaseFaults(Kernel real) {
        super(real);
    }

    @Override
    public Moment now() {
        boolean late =
                fault.equals("no-time") && Thread.currentThread().getName().equals("flip-connections");
        return super.now().plus(Duration.ofSeconds(late ? 1 : 0));
    }

    @Override
    public int spawn(List<String> command, Map<String, String> environment, List<Integer> descriptors)
            throws ErrnoException {
        return switch (command.get(0).endsWith("/dd") ? fault : "") {
            case "hung-child" -> super.spawn(List.of("/bin/sleep", "60"), environment, descriptors);
            case "no-process" -> throw new ErrnoException("spawn", ErrnoException.EAGAIN);
            default -> super.spawn(command, environment, descriptors);
        };
    }

    @Override
    public int socket(int domain, int type, int protocol) throws ErrnoException {
        int fd = super.socket(domain, type, protocol);
        if (domain == AF_NETLINK && protocol == NetlinkSocket.NETLINK_ROUTE) {
            routeSockets.add(fd);
        } else {
            routeSockets.remove(fd);
        }
        return fd;
    }

    @Override
    public void sendto(int fd, byte[] datagram, byte[] address) throws ErrnoException {
        if (fault.equals("record") && routeSockets.contains(fd)) {
            recordRemoval(datagram);
        }
        super.sendto(fd, datagram, address);
    }

    /** Writes how many addresses are about to be removed. */
    private void recordRemoval(byte[] datagram) {
        try {
            List<NetlinkMessage> requests = NetlinkMessage.decode(datagram);
            if (requests.get(0).type() == Rtnetlink.RTM_DELADDR) {
                Files.writeString(folder.resolve("removals"), String.valueOf(requests.size()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
