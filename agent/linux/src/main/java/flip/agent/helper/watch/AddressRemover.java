package flip.agent.helper.watch;

import flip.agent.helper.io.Log;
import flip.agent.helper.net.AddressManager;
import flip.agent.helper.net.ConnectionKiller;
import flip.agent.helper.net.VirtualAddress;
import flip.agent.kernel.AddressKey;
import flip.agent.kernel.Kernel;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Takes addresses off this host. */
interface AddressRemover {
    /** Returns a sentence for each address that is still here. */
    Map<AddressKey, String> remove(Collection<VirtualAddress> addresses) throws IOException;

    /**
     * Returns a remover that resets the TCP connections of the addresses, and then removes them with their routes and
     * rules, as {@code ip_down} does. It does not drop incoming packets first, because a change of the packet filter
     * can block, and the rival is already drawing the clients away.
     */
    static AddressRemover likeIpDown(Kernel kernel, Log log) {
        return addresses -> {
            Set<InetAddress> leaving =
                    addresses.stream().map(VirtualAddress::address).collect(Collectors.toSet());
            try (ConnectionKiller connections = new ConnectionKiller(kernel, log);
                    AddressManager manager = new AddressManager(kernel, log)) {
                boolean mayBeLeft = connections.reset(leaving);
                Map<AddressKey, String> failures = manager.remove(addresses);
                if (mayBeLeft) {
                    connections.endRemaining(leaving);
                }
                return failures;
            }
        };
    }
}
