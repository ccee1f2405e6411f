package flip.agent.cli.doctor;

import com.google.common.base.Splitter;
import flip.agent.config.value.Settings;
import flip.agent.config.value.WatchedAddresses;
import flip.agent.os.ProcessLauncher;
import flip.membership.protocol.Server;
import flip.systems.catalog.SystemSpec;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * Checks whether a machine outside the cluster has an address that this host may get.
 *
 * <p>A packet to each address has the kernel ask who has it. Then the kernel's table of neighbours has the answer. An
 * old answer stays there for a while.
 */
final class NeighboursCheck {
    /** Port of the discard service (RFC 863). */
    private static final int DISCARD = 9;

    private static final Duration MAX_WAIT = Duration.ofSeconds(1);
    private static final Duration POLL_PERIOD = Duration.ofMillis(50);
    private static final Splitter SPACES = Splitter.on(' ').omitEmptyStrings();

    private NeighboursCheck() {}

    static List<Finding> findings(List<SystemSpec> systems, Settings settings) {
        List<InetAddress> addresses = systems.stream()
                .flatMap(spec -> WatchedAddresses.of(spec).stream())
                .filter(address -> !address.isLinkLocalAddress())
                .toList();
        Map<InetAddress, String> holders = resolveMacs(addresses);
        if (holders.isEmpty()) {
            return List.of();
        }
        Map<String, String> servers = serversByMac(systems, settings);
        return holders.entrySet().stream()
                .map(it -> finding(it.getKey(), it.getValue(), servers))
                .toList();
    }

    private static Finding finding(InetAddress address, String mac, Map<String, String> servers) {
        String check = "address " + address.getHostAddress();
        return servers.containsKey(mac)
                ? Finding.ok(
                        check,
                        servers.get(mac)
                                + " has it now. If flip does not hold it there, see docs/guides/address-in-use.md")
                : Finding.warn(
                        check,
                        "the machine " + mac + " has it, or had it a short time ago",
                        "if that machine is not a server of this cluster, give it another address");
    }

    /** Names the MACs that may rightly answer for an address: those of the servers, and the virtual ones. */
    private static Map<String, String> serversByMac(List<SystemSpec> systems, Settings settings) {
        Map<InetAddress, String> names = new HashMap<>();
        for (Server server : settings.clusterSpec().configuration().roster().servers()) {
            server.hosts().stream().flatMap(HostCheck::addresses).forEach(it -> names.put(it, "server " + server.id()));
        }
        Map<String, String> servers = new HashMap<>();
        resolveMacs(names.keySet()).forEach((address, mac) -> servers.put(mac, names.get(address)));
        WatchedAddresses.of(systems, settings.self()).stream()
                .flatMap(it -> it.mac().stream())
                .forEach(mac -> servers.put(mac.toString(), "the owner of its virtual MAC"));
        return servers;
    }

    /** Returns the MAC of each address for which a neighbour answers. */
    private static Map<InetAddress, String> resolveMacs(Collection<InetAddress> addresses) {
        addresses.forEach(NeighboursCheck::sendProbe);
        Map<InetAddress, String> macs = new LinkedHashMap<>();
        long begun = System.nanoTime();
        for (InetAddress address : addresses) {
            List<String> words = neighbour(address);
            while (words.contains("INCOMPLETE") && System.nanoTime() - begun < MAX_WAIT.toNanos()) {
                LockSupport.parkNanos(POLL_PERIOD.toNanos());
                words = neighbour(address);
            }
            if (words.contains("lladdr")) {
                macs.put(address, words.get(words.indexOf("lladdr") + 1));
            }
        }
        return macs;
    }

    private static void sendProbe(InetAddress address) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.send(new DatagramPacket(new byte[0], 0, new InetSocketAddress(address, DISCARD)));
        } catch (IOException e) {
            return; // There is no route to the address. So no neighbour of this host has it.
        }
    }

    /** Words of the kernel's entry for an address; none if there is no entry. */
    private static List<String> neighbour(InetAddress address) {
        ProcessLauncher.Result ended =
                ProcessLauncher.run(List.of("ip", "neigh", "show", "to", address.getHostAddress()));
        return ended.isOk() ? SPACES.splitToList(ended.output().strip()) : List.of();
    }
}
