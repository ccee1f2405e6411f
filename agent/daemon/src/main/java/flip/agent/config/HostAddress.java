package flip.agent.config;

import flip.agent.os.IpAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Optional;

/** Tells addresses of this host from those of others. */
public final class HostAddress {
    private HostAddress() {}

    /** Whether an interface of this host has the address. A name is never looked up, and never is one. */
    public static boolean isOfThisHost(String address) {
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
}
