package flip.agent.cli.doctor;

import com.google.common.base.Splitter;
import flip.agent.config.WatchedAddresses;
import flip.agent.os.ProcessLauncher;
import flip.systems.catalog.SystemSpec;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Checks whether another machine of the network has an address that this host may get.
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

    static List<Finding> findings(List<SystemSpec> systems) {
        List<Finding> findings = new ArrayList<>();
        List<InetAddress> addresses = systems.stream()
                .flatMap(spec -> WatchedAddresses.of(spec).stream())
                .filter(address -> !address.isLinkLocalAddress())
                .toList();
        addresses.forEach(NeighboursCheck::ask);
        long begun = System.nanoTime();
        for (InetAddress address : addresses) {
            List<String> words = neighbour(address);
            while (words.contains("INCOMPLETE") && System.nanoTime() - begun < MAX_WAIT.toNanos()) {
                LockSupport.parkNanos(POLL_PERIOD.toNanos());
                words = neighbour(address);
            }
            int hardware = words.indexOf("lladdr") + 1;
            if (hardware > 0) {
                findings.add(Finding.warn(
                        "address " + address.getHostAddress(),
                        "the machine " + words.get(hardware) + " has it, or had it a short time ago",
                        "if that is no server of this cluster, give it another address"));
            }
        }
        return findings;
    }

    private static void ask(InetAddress address) {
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
