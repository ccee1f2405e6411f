package flip.agent.cli.doctor;

import java.nio.file.Path;
import java.util.List;

/**
 * Checks whether forged ICMP can make the kernel split flip's datagrams. False fragments can then block long messages,
 * and so a failover, while pings still arrive.
 */
final class MtuCheck {
    private static final Path SETTING = Path.of("/proc/sys/net/ipv4/route/min_pmtu");

    /** Room for the longest datagram and its headers. IPv6 never goes below it (RFC 8200 §5). */
    private static final int SAFE_BYTES = 1280;

    private MtuCheck() {}

    /** Returns nothing where the kernel does not show the setting. */
    static List<Finding> findings() {
        return HostCheck.lines(SETTING).stream()
                .map(Integer::valueOf)
                .map(MtuCheck::of)
                .toList();
    }

    private static Finding of(int bytes) {
        if (bytes >= SAFE_BYTES) {
            return Finding.ok("path MTU", "forged ICMP cannot lower it below " + bytes);
        }
        return Finding.warn(
                "path MTU",
                "forged ICMP can lower it to " + bytes + ", and so help to block a failover",
                "put net.ipv4.route.min_pmtu=%d into /etc/sysctl.d/flip.conf, and run `sysctl --system`"
                        .formatted(SAFE_BYTES));
    }
}
