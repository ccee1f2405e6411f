package flip.agent.os;

import java.net.InetAddress;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Checks network addresses and host names. */
public final class HostSyntax {
    private static final Pattern NUMBERS = Pattern.compile("[\\d.]+");
    private static final Pattern NAME = Pattern.compile("(?=.{1,253}$)[A-Za-z0-9_][\\w-]*+(?:\\.[\\w-]++)*+\\.?");

    private HostSyntax() {}

    /** Says what is wrong with a host; empty if it is valid. No name is resolved. */
    public static Optional<String> fault(String host) {
        Optional<IpAddress> literal = IpAddress.parse(host);
        if (literal.isPresent()) {
            InetAddress address = literal.get().inetAddress();
            return address.isAnyLocalAddress() || address.isMulticastAddress()
                    ? Optional.of("is not the address of a single server")
                    : Optional.empty();
        }
        if (host.indexOf(':') >= 0 || NUMBERS.matcher(host).matches()) {
            return Optional.of("is not an address");
        }
        return NAME.matcher(host).matches() ? Optional.empty() : Optional.of("is neither an address nor a host name");
    }

    /** Writes an address in one way, so that two spellings of it are equal. */
    public static String canonical(String host) {
        return IpAddress.parse(host).map(IpAddress::toString).orElse(host.toLowerCase(Locale.ROOT));
    }
}
