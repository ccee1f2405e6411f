package flip.agent.config;

import com.google.common.net.InetAddresses;
import flip.agent.os.HostSyntax;
import java.net.NetworkInterface;
import java.net.SocketException;

/** Tells addresses of this host from those of others. */
public final class HostAddress {
    private HostAddress() {}

    /**
     * Whether an interface of this host has the address. A name is never looked up, and never is
     * one.
     */
    public static boolean isOfThisHost(String address) {
        if (!InetAddresses.isInetAddress(address)) {
            return false;
        }
        try {
            return NetworkInterface.getByInetAddress(HostSyntax.address(address)) != null;
        } catch (SocketException e) {
            return false; // Without a list of interfaces, an operator has to name the server.
        }
    }
}
