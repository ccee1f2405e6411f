package flip.agent.kernel;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The interfaces and addresses of this host (rtnetlink(7)). Lists and changes may wait for a lock of the kernel;
 * notifications never do. Not thread-safe.
 */
public final class Rtnetlink implements AutoCloseable {
    public static final int RTM_NEWLINK = 16;
    public static final int RTM_DELLINK = 17;
    public static final int RTM_GETLINK = 18;
    public static final int RTM_NEWADDR = 20;
    public static final int RTM_DELADDR = 21;
    public static final int RTM_GETADDR = 22;

    private static final int RTMGRP_LINK = 0x1;
    private static final int RTMGRP_IPV4_IFADDR = 0x10;
    private static final int RTMGRP_IPV6_IFADDR = 0x100;
    private static final int RTMGRP_IPV4_NETCONF = 0x80_0000;

    // linux/netconf.h
    private static final int RTM_NEWNETCONF = 80;
    private static final int NETCONFMSG_SIZE = 4;
    private static final int NETCONFA_IFINDEX = 1;

    // netdevice(7)
    private static final int SIOCGIFNAME = 0x8910;
    private static final int SIOCGIFFLAGS = 0x8913;
    private static final int SIOCGIFHWADDR = 0x8927;
    private static final int SIOCGIFINDEX = 0x8933;
    private static final int IFNAMSIZ = 16;
    private static final int IFHWADDRLEN = 6;
    private static final int IFREQ_SIZE = 40;

    private static final String SETTINGS = "/proc/sys/net/ipv4/conf";
    private static final Set<String> RESERVED_NAMES = Set.of("", ".", "..", "all", "default");
    private final Kernel kernel;
    private final NetlinkSocket socket;

    public Rtnetlink(Kernel kernel) {
        this.kernel = kernel;
        this.socket = new NetlinkSocket(kernel, NetlinkSocket.NETLINK_ROUTE);
    }

    /**
     * Opens a socket on which the kernel reports changes of interfaces and addresses. It leaves out autoconfigured
     * addresses: any neighbour can change those thousands of times a second.
     */
    public static NetlinkSocket subscribe(Kernel kernel) throws ErrnoException {
        NetlinkSocket socket = new NetlinkSocket(kernel, NetlinkSocket.NETLINK_ROUTE);
        try {
            kernel.attachFilter(
                    socket.fd(),
                    List.of(
                            Bpf.loadShort(4), // nlmsg_type
                            Bpf.jumpIfEqual(asLoaded(RTM_NEWADDR), 1, 0),
                            Bpf.jumpIfEqual(asLoaded(RTM_DELADDR), 0, 4),
                            Bpf.loadByte(NetlinkMessage.HEADER_SIZE), // ifa_family
                            Bpf.jumpIfEqual(Kernel.AF_INET6, 0, 2),
                            Bpf.loadByte(NetlinkMessage.HEADER_SIZE + 2), // ifa_flags
                            Bpf.jumpIfAnySet(InterfaceAddress.IFA_F_PERMANENT | InterfaceAddress.IFA_F_NODAD, 0, 1),
                            Bpf.ACCEPT,
                            Bpf.DROP));
            socket.subscribe(RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR | RTMGRP_IPV4_NETCONF);
            return socket;
        } catch (ErrnoException e) {
            socket.close();
            throw e;
        }
    }

    /** Returns the interface of a report that a sysctl such as {@code rp_filter} has changed. */
    public static OptionalInt reconfiguredInterface(NetlinkMessage message) throws IOException {
        return message.type() == RTM_NEWNETCONF
                ? OptionalInt.of(message.attributes(NETCONFMSG_SIZE).u32(NETCONFA_IFINDEX, 0))
                : OptionalInt.empty();
    }

    /** A filter loads big-endian, but netlink has the host's byte order. */
    private static int asLoaded(int type) {
        return Structs.allocate(Short.BYTES)
                .putShort((short) type)
                .order(ByteOrder.BIG_ENDIAN)
                .getChar(0);
    }

    /** Returns the socket, for changes and for other tables. */
    public NetlinkSocket socket() {
        return socket;
    }

    /** Lists all addresses. An IPv4 address may be on one interface with several prefixes. */
    public List<InterfaceAddress> addresses() throws IOException {
        NetlinkMessage request = NetlinkMessage.builder(RTM_GETADDR, 0)
                .zeros(InterfaceAddress.IFADDRMSG_SIZE)
                .build();
        List<AddressKey> previous = null;
        for (int attempt = 0; attempt < NetlinkSocket.MAX_DUMP_ATTEMPTS; attempt++) {
            List<InterfaceAddress> addresses = new ArrayList<>();
            NetlinkSocket.DumpResult result = socket.dump(request, entry -> {
                InterfaceAddress.decode(entry).ifPresent(addresses::add);
                return true;
            });
            if (result == NetlinkSocket.DumpResult.COMPLETE) {
                return addresses;
            }
            // Each router advertisement interrupts the dump. So two dumps count that agree in all
            // other addresses.
            List<AddressKey> stable = addresses.stream()
                    .filter(it -> !it.isAutoconfigured())
                    .map(InterfaceAddress::key)
                    .toList();
            if (stable.equals(previous)) {
                return addresses;
            }
            previous = stable;
        }
        throw NetlinkSocket.unstableDump();
    }

    /** Lists all interfaces. */
    public List<Link> links() throws IOException {
        List<Link> links = new ArrayList<>();
        for (NetlinkMessage entry : socket.dump(linkRequest().build())) {
            Link.decode(entry).ifPresent(links::add);
        }
        return links;
    }

    /** Returns the index of the interface with this name, or with this alternative name. */
    public OptionalInt indexOf(String name) throws IOException {
        byte[] text = Structs.cString(name);
        if (text.length > IFNAMSIZ || !exists(name)) {
            return OptionalInt.empty();
        }
        ByteBuffer request = Structs.allocate(IFREQ_SIZE).put(text);
        return ioctl(SIOCGIFINDEX, request) ? OptionalInt.of(request.getInt(IFNAMSIZ)) : OptionalInt.empty();
    }

    /** Returns the present name of an interface. */
    public Optional<String> nameOf(int index) throws IOException {
        ByteBuffer request = Structs.allocate(IFREQ_SIZE).putInt(IFNAMSIZ, index);
        return ioctl(SIOCGIFNAME, request) ? Optional.of(Structs.text(request.array())) : Optional.empty();
    }

    /**
     * Looks at one interface without waiting for the lock of rtnetlink. The result has no permanent MAC, and its MAC is
     * right for Ethernet only.
     */
    public Link link(int index) throws ErrnoException {
        ByteBuffer request = Structs.allocate(IFREQ_SIZE).putInt(IFNAMSIZ, index);
        boolean found = ioctl(SIOCGIFNAME, request) && ioctl(SIOCGIFFLAGS, request);
        int flags = request.getChar(IFNAMSIZ);
        if (!found || !ioctl(SIOCGIFHWADDR, request)) {
            throw new ErrnoException("interface", ErrnoException.ENODEV);
        }
        int macOffset = IFNAMSIZ + Short.BYTES;
        String mac = HexFormat.ofDelimiter(":").formatHex(request.array(), macOffset, macOffset + IFHWADDRLEN);
        return new Link(index, Structs.text(request.array()), request.getChar(IFNAMSIZ), flags, mac, "");
    }

    /** Asks without an ioctl, which would load the kernel module of an unknown name. */
    private boolean exists(String name) throws IOException {
        if (RESERVED_NAMES.contains(name) || name.contains("/") || name.contains("\0")) {
            return false;
        }
        NetlinkMessage request = linkRequest().attribute(Link.IFLA_IFNAME, name).build();
        return new File(SETTINGS, name).isDirectory() || socket.request(List.of(request))[0] == 0;
    }

    private static NetlinkMessage.Builder linkRequest() {
        return NetlinkMessage.builder(RTM_GETLINK, 0).zeros(Link.IFINFOMSG_SIZE);
    }

    /** Returns false if there is no such interface. */
    private boolean ioctl(int command, ByteBuffer request) throws ErrnoException {
        try {
            kernel.ioctl(socket.fd(), command, request.array());
            return true;
        } catch (ErrnoException e) {
            if (e.errno() == ErrnoException.ENODEV) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public void close() {
        socket.close();
    }
}
