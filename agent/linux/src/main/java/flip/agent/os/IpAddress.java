package flip.agent.os;

import com.google.common.base.CharMatcher;
import com.google.common.net.InetAddresses;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An IPv4 or IPv6 address that was parsed from text (RFC 4291, section 2.2). Two spellings of the same address are
 * equal.
 *
 * <p>Parsing never looks up a host name or an interface. The result could differ from one host to the next, and all
 * servers must read a configuration in the same way.
 *
 * @param inetAddress the address itself, without its zone
 * @param zone the interface named after the {@code %}, as in {@code fe80::1%eth0} (RFC 4007), or an empty string if
 *     there is none
 */
public record IpAddress(InetAddress inetAddress, String zone) {
    /** Only ASCII: Guava also reads the digits of other scripts, and {@code ip} does not. */
    private static final CharMatcher LITERAL = CharMatcher.inRange('0', ':').or(CharMatcher.anyOf(".ABCDEFabcdef"));

    private static final Pattern ZONE = Pattern.compile("\\p{Graph}{1,15}");

    /** Reads an address. The result is empty for any other text, such as a host name. */
    public static Optional<IpAddress> parse(String text) {
        int percent = text.indexOf('%');
        String literal = percent < 0 ? text : text.substring(0, percent);
        String zone = percent < 0 ? "" : text.substring(percent + 1);
        if (!LITERAL.matchesAllOf(literal)
                || (percent >= 0 && !ZONE.matcher(zone).matches())) {
            return Optional.empty();
        }
        InetAddress address;
        try {
            address = InetAddresses.forString(literal);
        } catch (IllegalArgumentException notAnAddress) {
            return Optional.empty();
        }
        return zone.isEmpty() || address instanceof Inet6Address
                ? Optional.of(new IpAddress(address, zone))
                : Optional.empty();
    }

    /** Returns whether a text is an address. */
    public static boolean isLiteral(String text) {
        return parse(text).isPresent();
    }

    /** Reads the address of a datum such as {@code 10.0.0.50/24}. The prefix length is not checked. */
    public static Optional<IpAddress> ofDatum(String datum) {
        int slash = datum.indexOf('/');
        return parse(slash < 0 ? datum : datum.substring(0, slash));
    }

    /** Reads an address that has no zone, and is no IPv4 address written as IPv6. */
    public static Optional<IpAddress> parseVirtual(String text) {
        return parse(text)
                .filter(it -> it.zone.isEmpty())
                .filter(it -> !text.contains(":") || it.inetAddress instanceof Inet6Address);
    }

    /**
     * Reads an address that {@code ip_up} and {@code ip_driver} can hold: one that {@link #parseVirtual} reads, or a
     * link-local IPv6 address whose zone is its interface.
     */
    public static Optional<IpAddress> parseFloating(String text) {
        return parseVirtual(text).or(() -> parse(text).filter(IpAddress::isLinkLocalIpv6));
    }

    /** Returns whether the address belongs to one link, so that each interface can have an equal one. */
    public boolean isLinkLocalIpv6() {
        return inetAddress instanceof Inet6Address && inetAddress.isLinkLocalAddress();
    }

    /** Returns whether the address never leaves its host. */
    public boolean isLoopback() {
        return inetAddress.isLoopbackAddress();
    }

    /** Returns the canonical spelling (RFC 5952). */
    @Override
    public String toString() {
        return InetAddresses.toAddrString(inetAddress) + (zone.isEmpty() ? "" : "%" + zone);
    }
}
