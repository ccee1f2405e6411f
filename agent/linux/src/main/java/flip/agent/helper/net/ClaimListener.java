package flip.agent.helper.net;

import flip.agent.kernel.AddressKey;
import flip.agent.kernel.Bpf;
import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.Kernel;
import java.net.Inet6Address;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Hears the claims of other hosts on one interface. Needs CAP_NET_RAW. Not thread-safe. */
public final class ClaimListener implements AutoCloseable {
    // linux/if_packet.h. A packet for a VLAN that this host lacks is PACKET_OTHERHOST, too.
    private static final int PACKET_HOST = 0;
    private static final int PACKET_OTHERHOST = 3;
    private static final int PACKET_OUTGOING = 4;
    private static final int SLL_PKTTYPE_OFFSET = 10;
    private static final int SLL_HALEN_OFFSET = 11;
    private static final int SLL_ADDR_OFFSET = 12;

    /** Most packets of one socket in one go. Of a flood, the kernel drops the rest. */
    private static final int MAX_BATCH_SIZE = 256;

    private static final List<Bpf> ARP_WITH_SENDER =
            List.of(Bpf.loadInt(ArpPacket.SENDER_OFFSET), Bpf.jumpIfEqual(0, 1, 0), Bpf.ACCEPT, Bpf.DROP);

    private static final List<Bpf> NEIGHBOUR_DISCOVERY = List.of(
            Bpf.loadByte(Claim.NEXT_HEADER_OFFSET),
            Bpf.jumpIfEqual(NdpMessage.IPPROTO_ICMPV6, 0, 4),
            Bpf.loadByte(Claim.IPV6_HEADER_SIZE),
            Bpf.jumpIfEqual(NdpMessage.ND_NEIGHBOR_SOLICIT, 1, 0),
            Bpf.jumpIfEqual(NdpMessage.ND_NEIGHBOR_ADVERT, 0, 1),
            Bpf.ACCEPT,
            Bpf.DROP);

    private static final List<Bpf> ARP_ANSWERS = List.of(
            Bpf.LOAD_PACKET_TYPE,
            Bpf.jumpIfEqual(PACKET_HOST, 0, 3),
            Bpf.loadShort(ArpPacket.OPERATION_OFFSET),
            Bpf.jumpIfEqual(ArpPacket.ARPOP_REPLY, 0, 1),
            Bpf.ACCEPT,
            Bpf.DROP);

    private static final List<Bpf> NDP_ANSWERS = List.of(
            Bpf.LOAD_PACKET_TYPE,
            Bpf.jumpIfEqual(PACKET_HOST, 0, 5),
            Bpf.loadByte(Claim.NEXT_HEADER_OFFSET),
            Bpf.jumpIfEqual(NdpMessage.IPPROTO_ICMPV6, 0, 3),
            Bpf.loadByte(Claim.IPV6_HEADER_SIZE),
            Bpf.jumpIfEqual(NdpMessage.ND_NEIGHBOR_ADVERT, 0, 1),
            Bpf.ACCEPT,
            Bpf.DROP);

    private final Kernel kernel;
    private final List<Bpf> arpFilter;
    private final List<Bpf> ndpFilter;

    /** Descriptors by Ethernet protocol. */
    private final Map<Integer, Integer> sockets = new HashMap<>();

    public ClaimListener(Kernel kernel) {
        this(kernel, ARP_WITH_SENDER, NEIGHBOUR_DISCOVERY);
    }

    private ClaimListener(Kernel kernel, List<Bpf> arpFilter, List<Bpf> ndpFilter) {
        this.kernel = kernel;
        this.arpFilter = arpFilter;
        this.ndpFilter = ndpFilter;
    }

    /**
     * Makes a listener for the answers to this host. A broadcast or a question does not show that this host is heard.
     */
    static ClaimListener ofAnswers(Kernel kernel) {
        return new ClaimListener(kernel, ARP_ANSWERS, NDP_ANSWERS);
    }

    /** Listens for the IP version of an address, too. The interface must stay the same until {@link #close}. */
    public void listenFor(AddressKey key) throws ErrnoException {
        boolean ipv6 = key.address() instanceof Inet6Address;
        int protocol = ipv6 ? Ethernet.ETH_P_IPV6 : Ethernet.ETH_P_ARP;
        if (sockets.containsKey(protocol)) {
            return;
        }
        try {
            // Without a protocol, nothing arrives before the filter is there.
            int socket = kernel.socket(Kernel.AF_PACKET, Kernel.SOCK_DGRAM, 0);
            sockets.put(protocol, socket);
            kernel.attachFilter(socket, ipv6 ? ndpFilter : arpFilter);
            kernel.bind(socket, Ethernet.socketAddress(key.index(), protocol));
        } catch (ErrnoException e) {
            close();
            throw new ErrnoException("packet socket", e.errno());
        }
    }

    /** Returns the descriptors that become readable when a claim waits. */
    public Collection<Integer> descriptors() {
        return sockets.values();
    }

    /** Returns the claims that wait, up to a bound. Does not block. */
    public List<Claim> receive() throws ErrnoException {
        List<Claim> claims = new ArrayList<>();
        for (Map.Entry<Integer, Integer> socket : sockets.entrySet()) {
            for (int count = 0; count < MAX_BATCH_SIZE; count++) {
                byte[] sender = new byte[Ethernet.SOCKADDR_LL_SIZE];
                Optional<byte[]> packet = nextPacket(socket.getValue(), sender);
                if (packet.isEmpty()) {
                    break;
                }
                decode(socket.getKey(), packet.get(), sender).ifPresent(claims::add);
            }
        }
        return claims;
    }

    private Optional<byte[]> nextPacket(int socket, byte[] sender) throws ErrnoException {
        try {
            return kernel.recvfrom(socket, sender);
        } catch (ErrnoException e) {
            if (e.errno() == ErrnoException.ENETDOWN) {
                return Optional.empty(); // The socket works again when the interface is up.
            }
            throw new ErrnoException("packet socket", e.errno());
        }
    }

    private static Optional<Claim> decode(int protocol, byte[] packet, byte[] sender) {
        int type = sender[SLL_PKTTYPE_OFFSET];
        if (type == PACKET_OTHERHOST || type == PACKET_OUTGOING) {
            return Optional.empty();
        }
        if (protocol == Ethernet.ETH_P_ARP) {
            return Claim.inArp(packet);
        }
        boolean ethernet = sender[SLL_HALEN_OFFSET] == Ethernet.ETH_ALEN;
        return Claim.inIpv6(packet, ethernet ? Ethernet.macAt(sender, SLL_ADDR_OFFSET) : Ethernet.UNSPECIFIED);
    }

    /** Stops listening. The kernel takes some 15 ms for each socket. */
    @Override
    public void close() {
        sockets.values().forEach(kernel::close);
        sockets.clear();
    }
}
