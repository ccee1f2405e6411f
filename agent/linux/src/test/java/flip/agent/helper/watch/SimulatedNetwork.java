package flip.agent.helper.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import flip.agent.helper.io.LineChannel;
import flip.agent.helper.net.ArrivalCleaner;
import flip.agent.helper.net.VirtualAddress;
import flip.agent.kernel.AddressKey;
import flip.agent.kernel.Bpf;
import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.ForwardingKernel;
import flip.agent.kernel.NativeKernel;
import flip.agent.kernel.NetlinkMessage;
import flip.agent.kernel.Rtnetlink;
import flip.agent.kernel.Structs;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A kernel with virtual time and the Ethernet interfaces sim2 and sim3, on which a watch runs. IPv4 only. */
final class SimulatedNetwork extends ForwardingKernel {
    static final String OWN_MAC = "02:00:00:00:00:01";
    static final int IFF_RUNNING = 0x40;

    private static final int INPUT = 0;
    private static final int RTM_GETNEIGH = 30;
    private static final int ARPOP_REQUEST = 1;
    private static final int SIOCGIFNAME = 0x8910;
    private static final int SIOCGIFINDEX = 0x8933;
    private static final int SIOCGIFHWADDR = 0x8927;
    private static final HexFormat MAC = HexFormat.ofDelimiter(":");

    /** Something that the watch said, logged or sent. */
    record Entry(long millis, String text) {}

    final List<Entry> transcript = new ArrayList<>();
    boolean privileged = true;
    boolean agentReads = true;
    boolean losesNotifications;
    boolean refusesRemovals;
    int interfaceFlags = IFF_RUNNING;
    int stalledIndex;
    int neighbours;
    Consumer<byte[]> damage = datagram -> {};

    private final Map<Integer, Queue<byte[]>> queues = new HashMap<>(Map.of(INPUT, new ArrayDeque<>()));
    private final Map<String, NetlinkMessage> addresses = new LinkedHashMap<>();
    private final Set<Integer> fullSockets = new HashSet<>();
    private final TreeMap<Long, Runnable> script = new TreeMap<>();
    private String mac = OWN_MAC;
    private long millis;
    private int nextDescriptor = 10;
    private int subscriber = -1;
    private int arpListener = -1;

    SimulatedNetwork() throws IOException {
        super(NativeKernel.load());
    }

    void at(long time, Runnable event) {
        assertThat(script.put(time, event)).as("another event at %d", time).isNull();
    }

    void at(long time, String... lines) {
        at(time, () -> say(lines));
    }

    void say(String... lines) {
        queue(INPUT).add((String.join("\n", lines) + "\n").getBytes(UTF_8));
    }

    /** Runs a watch, and closes its input at that time. */
    void runUntil(long time) throws IOException {
        at(time, () -> queue(INPUT).add(new byte[0]));
        ArrivalCleaner idle = new ArrivalCleaner(this, this::record);
        idle.close(); // Its thread would run outside the virtual time.
        new Watch(this, this::record, new LineChannel(this, this::record, INPUT, 1), idle, this::remove).run();
        assertThat(queues).as("open descriptors").containsOnlyKeys(INPUT);
    }

    List<Long> times(String start) {
        return entries(start).map(Entry::millis).toList();
    }

    List<String> texts(String start) {
        return entries(start).map(Entry::text).toList();
    }

    private Stream<Entry> entries(String start) {
        return transcript.stream().filter(it -> it.text().startsWith(start));
    }

    void stall(long length) {
        millis += length;
    }

    void add(int index, String address) {
        NetlinkMessage entry = address(Rtnetlink.RTM_NEWADDR, index, address);
        addresses.put(address, entry);
        report(entry);
    }

    void delete(int index, String address) {
        addresses.remove(address);
        report(address(Rtnetlink.RTM_DELADDR, index, address));
    }

    private Map<AddressKey, String> remove(Collection<VirtualAddress> leaving) {
        Map<AddressKey, String> failures = new HashMap<>();
        for (VirtualAddress each : leaving) {
            if (refusesRemovals) {
                failures.put(each.key(), "cannot remove " + each.datum());
            } else {
                record("removes " + each.datum());
                delete(each.index(), each.datum());
            }
        }
        return failures;
    }

    /** Reports a change of sim2, with its IFLA_EVENT. */
    void changeLink(String newMac, int flags, int event) {
        mac = newMac;
        report(link(flags).attribute(/* IFLA_EVENT */ 44, event).build());
    }

    /** A damaged notification counts like ENOBUFS. */
    void overrun() {
        queue(subscriber).add(new byte[1]);
    }

    void claim(String address, String by) {
        byte[] header = HexFormat.of().parseHex("0001080006040002");
        queue(arpListener)
                .add(ByteBuffer.allocate(28)
                        .put(header)
                        .put(MAC.parseHex(by))
                        .put(bytes(address))
                        .array());
    }

    private void report(NetlinkMessage message) {
        if (!losesNotifications) {
            queue(subscriber).add(NetlinkMessage.encode(List.of(message)));
        }
    }

    private NetlinkMessage.Builder link(int flags) {
        return NetlinkMessage.builder(Rtnetlink.RTM_NEWLINK, 0)
                .zeros(4)
                .u32(2)
                .u32(flags)
                .zeros(4)
                .attribute(/* IFLA_IFNAME */ 3, "sim2")
                .attribute(/* IFLA_ADDRESS */ 1, MAC.parseHex(mac));
    }

    private static NetlinkMessage address(int type, int index, String address) {
        return NetlinkMessage.builder(type, 0)
                .u8(AF_INET)
                .u8(24)
                .zeros(2)
                .u32(index)
                .attribute(/* IFA_LOCAL */ 2, bytes(address))
                .build();
    }

    private static NetlinkMessage neighbour(int number) {
        return NetlinkMessage.builder(/* RTM_NEWNEIGH */ 28, 0)
                .zeros(4)
                .u32(2)
                .zeros(4)
                .attribute(/* NDA_DST */ 1, number)
                .attribute(/* NDA_LLADDR */ 2, MAC.parseHex("02:00:00:00:00:09"))
                .build();
    }

    private static byte[] bytes(String address) {
        return InetAddresses.forString(address).getAddress();
    }

    private Queue<byte[]> queue(int fd) {
        return queues.getOrDefault(fd, new ArrayDeque<>());
    }

    private void record(String text) {
        transcript.add(new Entry(millis, text));
    }

    @Override
    public Moment now() {
        return new Moment(millis * 1_000_000);
    }

    @Override
    public int socket(int domain, int type, int protocol) throws ErrnoException {
        if (domain != AF_NETLINK && !privileged) {
            throw new ErrnoException("socket", ErrnoException.EPERM);
        }
        queues.put(nextDescriptor, new ArrayDeque<>());
        return nextDescriptor++;
    }

    @Override
    public void bind(int fd, byte[] address) {
        if (Structs.wrap(address).getShort() == AF_NETLINK) {
            subscriber = fd;
        } else {
            arpListener = fd;
        }
    }

    @Override
    public void close(int fd) {
        assertThat(queues.remove(fd)).as("descriptor %d", fd).isNotNull();
    }

    @Override
    public void setsockopt(int fd, int level, int name, byte[] value) {}

    @Override
    public void attachFilter(int fd, List<Bpf> program) {}

    @Override
    public void setNonBlocking(int fd) {}

    @Override
    public void ioctl(int fd, int request, byte[] argument) {
        ByteBuffer ifreq = Structs.wrap(argument);
        switch (request) {
            case SIOCGIFNAME -> ifreq.put(Structs.cString("sim" + ifreq.getInt(16)));
            case SIOCGIFINDEX ->
                ifreq.putInt(16, List.of("", "lo", "sim2", "sim3").indexOf(Structs.text(argument)));
            case SIOCGIFHWADDR -> ifreq.putShort(16, (short) 1).put(18, MAC.parseHex(mac));
            default -> ifreq.putShort(16, (short) interfaceFlags);
        }
    }

    @Override
    public void sendto(int fd, byte[] datagram, byte[] address) throws ErrnoException {
        if (address.length == 0) {
            answer(
                    fd,
                    Structs.wrap(datagram).getShort(4),
                    Structs.wrap(datagram).getInt(8));
            return;
        }
        int index = Structs.wrap(address).getInt(4);
        if (index == stalledIndex || fullSockets.contains(fd)) {
            fullSockets.add(fd);
            throw new ErrnoException("send", ErrnoException.EAGAIN);
        }
        if (datagram[21] == ARPOP_REQUEST) {
            InetAddress sender = Structs.addressAt(datagram, 28, 4);
            InetAddress target = Structs.addressAt(datagram, 38, 4);
            String verb = sender.isAnyLocalAddress() ? "probes " : sender.equals(target) ? "announces " : "tells ";
            record(verb + target.getHostAddress() + " on sim" + index);
        }
    }

    private void answer(int fd, int type, int sequence) {
        List<NetlinkMessage> answers = new ArrayList<>(
                switch (type) {
                    case Rtnetlink.RTM_GETLINK -> List.of(link(IFF_RUNNING).build());
                    case RTM_GETNEIGH ->
                        IntStream.range(0, neighbours)
                                .mapToObj(SimulatedNetwork::neighbour)
                                .toList();
                    default -> addresses.values();
                });
        // A dump ends at the first of these, and any other request at the second.
        answers.add(NetlinkMessage.builder(NetlinkMessage.NLMSG_DONE, 0).u32(0).build());
        answers.add(NetlinkMessage.builder(NetlinkMessage.NLMSG_ERROR, 0).u32(0).build());
        answers.replaceAll(it -> it.numbered(sequence, 0));
        queue(fd).add(NetlinkMessage.encode(answers));
    }

    @Override
    public Optional<byte[]> recvfrom(int fd, byte[] sender) {
        Optional<byte[]> datagram = read(fd);
        datagram.ifPresent(damage);
        return datagram;
    }

    @Override
    public Optional<byte[]> read(int fd) {
        return Optional.ofNullable(queue(fd).poll());
    }

    @Override
    public int write(int fd, byte[] bytes) {
        if (!agentReads) {
            return 0;
        }
        new String(bytes, UTF_8).lines().forEach(this::record);
        return bytes.length;
    }

    @Override
    public Set<Integer> poll(Collection<Integer> readable, Collection<Integer> writable, Moment deadline) {
        while (true) {
            Set<Integer> ready = new HashSet<>(readable);
            ready.removeIf(fd -> queue(fd).isEmpty());
            if (!ready.isEmpty() || !deadline.isAfter(now())) {
                return ready;
            }
            long deadlineMillis = (deadline.nanos() + 999_999) / 1_000_000;
            if (script.isEmpty() || script.firstKey() > deadlineMillis) {
                millis = deadlineMillis;
            } else {
                millis = Math.max(millis, script.firstKey());
                script.pollFirstEntry().getValue().run();
            }
        }
    }
}
