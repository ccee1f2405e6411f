package flip.agent.helper.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.net.InetAddresses;
import flip.agent.kernel.AddressKey;
import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.ForwardingKernel;
import flip.agent.kernel.InterfaceAddress;
import flip.agent.kernel.Link;
import flip.agent.kernel.NativeKernel;
import flip.agent.kernel.NetlinkMessage;
import flip.agent.kernel.NetlinkSocket;
import flip.agent.kernel.Rtnetlink;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * A kernel with virtual time, a table of addresses, no nftables, and an agent that follows a script. It changes nothing
 * on the real host.
 */
final class SimulatedHost extends ForwardingKernel {
    static final int INPUT = -10;
    static final int OUTPUT = -11;
    private static final int IFA_F_DEPRECATED = 0x20;

    /** What the driver said and did, each with its time in milliseconds. */
    final List<String> transcript = new ArrayList<>();

    boolean refusesRemovals;
    boolean losesAcks;
    int failingDumps;
    int dumps;
    private final Map<AddressKey, NetlinkMessage> addresses = new LinkedHashMap<>();
    private final Map<Integer, Queue<byte[]>> routeSockets = new ConcurrentHashMap<>();
    private final Queue<byte[]> input = new ArrayDeque<>();
    private final TreeMap<Moment, Runnable> script = new TreeMap<>();
    private volatile Moment now = new Moment(0);
    private int subscriber;

    SimulatedHost() throws IOException {
        super(NativeKernel.load());
    }

    void at(long millis, Runnable event) {
        script.put(new Moment(millis * 1_000_000), event);
    }

    /** Has the agent say these lines in one write. */
    void at(long millis, String... lines) {
        at(millis, () -> input.add((String.join("\n", lines) + "\n").getBytes(UTF_8)));
    }

    void closeInputAt(long millis) {
        at(millis, () -> input.add(new byte[0]));
    }

    /** Adds an address to lo, as another program would. */
    void add(String address, boolean deprecated) {
        NetlinkMessage entry = message(Rtnetlink.RTM_NEWADDR, address, deprecated);
        addresses.put(key(address), entry);
        report(NetlinkMessage.encode(List.of(entry)));
    }

    void delete(String address) {
        deleteSilently(address);
        report(NetlinkMessage.encode(List.of(message(Rtnetlink.RTM_DELADDR, address, true))));
    }

    void deleteSilently(String address) {
        addresses.remove(key(address));
    }

    void report(byte[] datagram) {
        queue(subscriber).add(datagram);
    }

    private static AddressKey key(String address) {
        return new AddressKey(Link.LOOPBACK_IFINDEX, InetAddresses.forString(address));
    }

    private static NetlinkMessage message(int type, String address, boolean deprecated) {
        return NetlinkMessage.builder(type, 0)
                .u8(AF_INET)
                .u8(32)
                .u8(deprecated ? IFA_F_DEPRECATED : 0)
                .u8(0)
                .u32(Link.LOOPBACK_IFINDEX)
                .attribute(/* IFA_LOCAL */ 2, key(address).address().getAddress())
                .build();
    }

    private Queue<byte[]> queue(int fd) {
        return fd == INPUT ? input : routeSockets.getOrDefault(fd, new ArrayDeque<>());
    }

    private void record(String event) {
        transcript.add(now.nanos() / 1_000_000 + ": " + event);
    }

    @Override
    public Moment now() {
        return now;
    }

    @Override
    public int socket(int domain, int type, int protocol) throws ErrnoException {
        if (domain == AF_NETLINK ? protocol != NetlinkSocket.NETLINK_ROUTE : type != SOCK_DGRAM) {
            throw new ErrnoException("socket", ErrnoException.EPROTONOSUPPORT);
        }
        int fd = super.socket(domain, type, protocol);
        if (domain == AF_NETLINK) {
            routeSockets.put(fd, new ArrayDeque<>());
        }
        return fd;
    }

    @Override
    public void bind(int fd, byte[] address) {
        subscriber = fd;
    }

    @Override
    public void close(int fd) {
        routeSockets.remove(fd);
        super.close(fd);
    }

    @Override
    public void setNonBlocking(int fd) {}

    @Override
    public void sendto(int fd, byte[] datagram, byte[] address) {
        if (!routeSockets.containsKey(fd)) {
            record("sends will");
            return;
        }
        try {
            for (NetlinkMessage request : NetlinkMessage.decode(datagram)) {
                for (NetlinkMessage answer : answer(request)) {
                    queue(fd).add(NetlinkMessage.encode(List.of(answer.numbered(request.sequence(), 0))));
                }
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private List<NetlinkMessage> answer(NetlinkMessage request) throws IOException {
        if (request.type() == Rtnetlink.RTM_GETADDR) {
            dumps++;
            List<NetlinkMessage> entries = new ArrayList<>(addresses.values());
            entries.add(
                    NetlinkMessage.builder(NetlinkMessage.NLMSG_DONE, 0).u32(0).build());
            return failingDumps-- > 0 ? ack(ErrnoException.ENOBUFS) : entries;
        }
        Optional<AddressKey> key = InterfaceAddress.decode(request)
                .map(InterfaceAddress::key)
                .filter(it -> it.index() == Link.LOOPBACK_IFINDEX);
        if (key.isEmpty()) {
            return ack(ErrnoException.ENODEV);
        }
        String address = key.get().address().getHostAddress();
        if (request.type() == Rtnetlink.RTM_NEWADDR) {
            record("adds " + address);
            add(address, true);
            return losesAcks ? List.of() : ack(0);
        }
        if (refusesRemovals) {
            return ack(ErrnoException.EBUSY);
        }
        record("removes " + address);
        delete(address);
        return ack(0);
    }

    private static List<NetlinkMessage> ack(int errno) {
        return List.of(NetlinkMessage.builder(NetlinkMessage.NLMSG_ERROR, 0)
                .u32(-errno)
                .build());
    }

    @Override
    public Optional<byte[]> recvfrom(int fd, byte[] sender) {
        return Optional.ofNullable(queue(fd).poll());
    }

    @Override
    public Optional<byte[]> read(int fd) throws ErrnoException {
        return fd == INPUT ? Optional.ofNullable(input.poll()) : super.read(fd);
    }

    @Override
    public int write(int fd, byte[] bytes) {
        if (fd == OUTPUT) {
            new String(bytes, UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("hello "))
                    .forEach(this::record);
        }
        return bytes.length;
    }

    @Override
    public Set<Integer> poll(Collection<Integer> readable, Collection<Integer> writable, Moment deadline) {
        while (true) {
            Set<Integer> ready =
                    readable.stream().filter(fd -> !queue(fd).isEmpty()).collect(Collectors.toSet());
            if (!ready.isEmpty() || !deadline.isAfter(now)) {
                return ready;
            }
            if (script.isEmpty() || script.firstKey().isAfter(deadline)) {
                now = deadline;
            } else {
                now = script.firstKey();
                script.pollFirstEntry().getValue().run();
            }
        }
    }
}
