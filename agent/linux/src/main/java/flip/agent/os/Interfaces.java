package flip.agent.os;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import com.google.common.primitives.Ints;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Network interfaces of this host. */
public final class Interfaces {
    private static final Path PRIMARY_NAMES = Path.of("/proc/sys/net/ipv4/conf");
    private static final int NO_SCOPE = -1;
    private static final Path DEVICES = Path.of("/sys/class/net");
    private static final Path ROUTES = Path.of("/proc/net/route");
    private static final Path ROUTES_OF_IPV6 = Path.of("/proc/net/ipv6_route");

    /** Flags of an interface, as in {@code linux/if.h}. */
    private static final int LOOPBACK = 0x8;

    private static final int WITHOUT_ARP = 0x80;
    private static final int UP = 0x1;

    /** Names that no interface can have. As a path, they would lead to another folder. */
    private static final Pattern NO_NAME = Pattern.compile("(?s)\\.{0,2}|all|default|.*[/\\x00].*");

    private static final Splitter LINK_WORDS =
            Splitter.on(CharMatcher.anyOf(":@\\ ")).omitEmptyStrings();

    private Interfaces() {}

    /** Whether an interface of this host has the address. The result is false for a name, which is not looked up. */
    public static boolean hasAddress(String address) {
        Optional<IpAddress> literal = IpAddress.parse(address);
        if (literal.isEmpty()) {
            return false;
        }
        try {
            return NetworkInterface.getByInetAddress(literal.get().inetAddress()) != null;
        } catch (SocketException e) {
            return false; // Without a list of interfaces, an operator has to name the server.
        }
    }

    /**
     * Returns the primary name of an interface, given that or an alternative name; empty if there is no such interface.
     * If the interfaces cannot be listed, the name is returned as it is.
     */
    public static Optional<String> primaryName(String name) {
        if (NO_NAME.matcher(name).matches()) {
            return Optional.empty();
        }
        if (!Files.isDirectory(PRIMARY_NAMES) || Files.isDirectory(PRIMARY_NAMES.resolve(name))) {
            return Optional.of(name);
        }
        // This lists all links, because a question for an unknown name loads a kernel module of that name.
        ProcessLauncher.Result shown = ProcessLauncher.run(List.of("ip", "-o", "link", "show"));
        Optional<String> primary = primaryName(name, shown.output());
        return primary.isPresent() || shown.isOk() ? primary : Optional.of(name);
    }

    /** Finds a name in lines such as {@code 2: eth0@if7: <UP> mtu 1500\ altname enp0s3}. */
    static Optional<String> primaryName(String name, String links) {
        return links.lines()
                .map(line -> LINK_WORDS.splitToList(line))
                .filter(words -> words.size() > 1)
                .filter(words ->
                        words.get(1).equals(name) || Collections.indexOfSubList(words, List.of("altname", name)) > 0)
                .map(words -> words.get(1))
                .findFirst();
    }

    /** Returns the names of all interfaces, sorted. */
    public static List<String> names() {
        return ProcFs.text(Path.of("/proc/self/net/dev"))
                .lines()
                .filter(line -> line.indexOf(':') > 0)
                .map(line -> line.substring(0, line.indexOf(':')).strip())
                .sorted()
                .toList();
    }

    /** Returns the VRF that an interface belongs to; empty if there is none, or no way to tell. */
    public static Optional<String> vrfOf(String primary) {
        if (NO_NAME.matcher(primary).matches()) {
            return Optional.empty();
        }
        String master;
        try {
            master = Files.readSymbolicLink(DEVICES.resolve(primary).resolve("master"))
                    .getFileName()
                    .toString();
        } catch (IOException noMaster) {
            return Optional.empty();
        }
        // sysfs does not say whether the master is a VRF, a bridge or a bond.
        return primaryName(
                master,
                ProcessLauncher.run(List.of("ip", "-o", "link", "show", "type", "vrf"))
                        .output());
    }

    /**
     * Tells whether an interface is up and has a carrier, that is, whether its cable leads to something. True if sysfs
     * does not show the interface.
     *
     * @param primary its primary name
     */
    public static boolean hasCarrier(String primary) {
        Path carrier = DEVICES.resolve(primary).resolve("carrier");
        try {
            return Files.readString(carrier).startsWith("1");
        } catch (NoSuchFileException e) {
            return true;
        } catch (IOException e) {
            // The read fails while the interface is down.
            return false;
        }
    }

    /** Tells whether an interface answers questions for its addresses, unlike lo or a tunnel. */
    public static boolean answersArp(String primary) {
        return flags(primary).filter(it -> (it & (LOOPBACK | WITHOUT_ARP)) == 0).isPresent();
    }

    /** Tells whether an interface is switched on, with or without a carrier. True if that is unknown. */
    public static boolean isUp(String primary) {
        return flags(primary).map(it -> (it & UP) != 0).orElse(true);
    }

    private static Optional<Integer> flags(String primary) {
        try {
            // The file has a number such as 0x1003.
            return Optional.of(Integer.decode(
                    Files.readString(DEVICES.resolve(primary).resolve("flags")).strip()));
        } catch (IOException | NumberFormatException e) {
            return Optional.empty(); // The interface is gone, or sysfs is not mounted.
        }
    }

    /**
     * Tells whether an interface answers questions for an IPv4 address that this host has on another interface, such as
     * lo. That is how Linux does it, unless arp_ignore is set.
     */
    public static boolean answersForOthers(String primary) {
        return !NO_NAME.matcher(primary).matches()
                && Stream.of("all", primary)
                        .map(name -> PRIMARY_NAMES.resolve(name).resolve("arp_ignore"))
                        .allMatch(Interfaces::isZero);
    }

    private static boolean isZero(Path setting) {
        try {
            return Files.readString(setting).strip().equals("0");
        } catch (IOException e) {
            return false; // The interface is gone, or has no IPv4.
        }
    }

    /** Tells whether a route to other hosts leads out of an interface. True if the routes cannot be read. */
    public static boolean hasRoute(String primary, boolean ipv4) {
        return countRoutes(primary, ipv4) > 0;
    }

    /**
     * Counts the routes out of an interface, without link-local and multicast ones. Returns {@link Long#MAX_VALUE} if
     * the routes cannot be read.
     */
    public static long countRoutes(String primary, boolean ipv4) {
        try (Stream<String> routes = Files.lines(ipv4 ? ROUTES : ROUTES_OF_IPV6)) {
            return routes.map(Interfaces::words)
                    .filter(words -> ipv4 ? isRouteOfIpv4(primary, words) : isRouteOfIpv6(primary, words))
                    .count();
        } catch (IOException | UncheckedIOException e) {
            return Long.MAX_VALUE;
        }
    }

    /** A line begins with the interface and the destination. */
    private static boolean isRouteOfIpv4(String primary, List<String> words) {
        return words.get(0).equals(primary) && isRoutable(ipv4(words.get(1)));
    }

    /** Reads a hexadecimal number in the host's order of bytes. */
    private static InetAddress ipv4(String word) {
        byte[] bytes = ByteBuffer.allocate(Integer.BYTES)
                .order(ByteOrder.nativeOrder())
                .putInt(Integer.parseUnsignedInt(word, 16))
                .array();
        return InetAddresses.fromInteger(Ints.fromByteArray(bytes));
    }

    /** Reads 32 hexadecimal digits. Guava would throw for an IPv4-mapped address, as in a route to ::ffff:0:0/96. */
    private static InetAddress ipv6(String word) {
        try {
            return Inet6Address.getByAddress(null, HexFormat.of().parseHex(word), NO_SCOPE);
        } catch (UnknownHostException wrongLength) {
            throw new IllegalArgumentException(wrongLength);
        }
    }

    /** A network that an interface reaches. */
    public record Attached(String primaryName, InetAddress network, int prefix) {}

    /** Returns the routes of the main table that have an interface, and no gateway. */
    public static List<Attached> attachedNetworks() throws IOException {
        return networks(gateway -> gateway.equals("00000000"));
    }

    /** Like {@link #attachedNetworks}, but also returns the networks behind a gateway. */
    public static List<Attached> routedNetworks() throws IOException {
        return networks(gateway -> true);
    }

    private static List<Attached> networks(Predicate<String> hasGateway) throws IOException {
        // After a heading, the columns are: interface, destination, gateway, four others, and the mask.
        try (Stream<String> routes = Files.lines(ROUTES)) {
            return routes.skip(1)
                    .map(Interfaces::words)
                    .filter(it -> !it.get(0).equals("*") && hasGateway.test(it.get(2)))
                    .map(it -> new Attached(
                            it.get(0), ipv4(it.get(1)), Integer.bitCount(Integer.parseUnsignedInt(it.get(7), 16))))
                    .toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Returns the IPv6 routes without a gateway, except those to one address, which each local address has. */
    public static List<Attached> attachedNetworksOfIpv6() {
        // The columns are the destination and the source, each with its prefix, the next hop, four others, and the
        // interface.
        return ProcFs.text(ROUTES_OF_IPV6)
                .lines()
                .map(Interfaces::words)
                .filter(it ->
                        it.size() > 9 && it.get(4).matches("0+") && !it.get(1).equals("80"))
                .map(it -> new Attached(it.get(9), ipv6(it.get(0)), Integer.parseInt(it.get(1), 16)))
                .toList();
    }

    /** Returns the next hops of this host's routes; none if the routes cannot be read. */
    public static Set<InetAddress> gateways() {
        Set<InetAddress> gateways = new HashSet<>();
        ProcFs.text(ROUTES)
                .lines()
                .skip(1)
                .forEach(line -> gateways.add(ipv4(words(line).get(2))));
        // The columns are the destination and the source, each with its prefix, and then the next hop.
        ProcFs.text(ROUTES_OF_IPV6)
                .lines()
                .forEach(line -> gateways.add(ipv6(words(line).get(4))));
        gateways.removeIf(InetAddress::isAnyLocalAddress);
        return gateways;
    }

    private static List<String> words(String line) {
        return Splitter.on(CharMatcher.whitespace()).omitEmptyStrings().splitToList(line);
    }

    /** Tells whether {@link #countRoutes} counts a route to that destination. */
    public static boolean isRoutable(InetAddress destination) {
        return !destination.isLinkLocalAddress() && !destination.isMulticastAddress();
    }

    /** A line begins with the destination and its prefix, and ends with the interface. */
    private static boolean isRouteOfIpv6(String primary, List<String> words) {
        return words.get(words.size() - 1).equals(primary)
                && !words.get(0).matches("(fe[89ab]|ff).*")
                && !words.get(1).equals("80");
    }
}
