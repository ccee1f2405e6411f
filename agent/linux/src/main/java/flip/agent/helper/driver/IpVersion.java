package flip.agent.helper.driver;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** A version of IP. The packet filter needs a separate set for each. */
enum IpVersion {
    V4("4"),
    V6("6");

    private final String suffix;

    IpVersion(String suffix) {
        this.suffix = suffix;
    }

    /** The name of a set for this version, such as {@code guarded4}. */
    String set(String name) {
        return name.concat(suffix);
    }

    boolean matches(InetAddress address) {
        return (address instanceof Inet4Address) == (this == V4);
    }

    /** The addresses of this version, as keys of a set. */
    List<byte[]> keys(Collection<InetAddress> addresses) {
        List<byte[]> keys = new ArrayList<>();
        for (InetAddress address : addresses) {
            if (matches(address)) {
                keys.add(address.getAddress());
            }
        }
        return keys;
    }
}
