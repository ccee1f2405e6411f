package flip.agent.os;

import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Checks network addresses and host names. */
public final class HostSyntax {
    private static final Pattern NUMBERS = Pattern.compile("[\\d.]+");
    private static final Pattern NAME =
            Pattern.compile("(?=.{1,253}$)[A-Za-z0-9_][\\w-]*+(?:\\.[\\w-]++)*+\\.?");
    private static final Pattern ZONE = Pattern.compile("(%\\p{Graph}{1,15})?");

    private HostSyntax() {}

    /**
     * Reads an address without its zone, such as {@code %eth0}. This host may lack that interface,
     * and all servers must read a configuration alike.
     */
    public static InetAddress address(String text) {
        return InetAddresses.forString(text.substring(0, text.length() - zone(text).length()));
    }

    private static String zone(String address) {
        return address.contains("%") ? address.substring(address.indexOf('%')) : "";
    }

    /** Says what is wrong with a host; empty if it is valid. No name is resolved. */
    public static Optional<String> fault(String host) {
        if (InetAddresses.isInetAddress(host) && ZONE.matcher(zone(host)).matches()) {
            InetAddress address = address(host);
            return address.isAnyLocalAddress() || address.isMulticastAddress()
                    ? Optional.of("is not the address of a single server")
                    : Optional.empty();
        }
        if (host.indexOf(':') >= 0 || NUMBERS.matcher(host).matches()) {
            return Optional.of("is not an address");
        }
        return NAME.matcher(host).matches()
                ? Optional.empty()
                : Optional.of("is neither an address nor a host name");
    }

    /** Writes an address in one way, so that two spellings of it are equal. */
    public static String canonical(String host) {
        return InetAddresses.isInetAddress(host)
                ? InetAddresses.toAddrString(address(host)) + zone(host)
                : host.toLowerCase(Locale.ROOT);
    }
}
