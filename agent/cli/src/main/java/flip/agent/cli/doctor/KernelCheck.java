package flip.agent.cli.doctor;

import com.google.common.primitives.Longs;
import flip.agent.address.VirtualMac;
import flip.agent.config.value.WatchedAddresses;
import flip.agent.helper.driver.LingerTables;
import flip.agent.helper.driver.PacketFilter;
import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.LinkRequests;
import flip.agent.kernel.NativeKernel;
import flip.agent.kernel.Rtnetlink;
import flip.agent.os.Interfaces;
import flip.agent.os.ProcessLauncher;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.SystemSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tries the features of the kernel that the systems of this server use. The kernel's version would not tell:
 * distributions add features to old kernels, and leave modules out of new ones.
 */
final class KernelCheck {
    private static final String LEASE = "kernel lease";
    private static final String LINGER = "linger";
    private static final String TABLE = "conntrack table";
    private static final Path CONNTRACK = Path.of("/proc/sys/net/netfilter");

    /** The kernel's default on a host with 1 GiB. A closed connection stays in the table for another two minutes. */
    private static final long MIN_TABLE_SIZE = 65_536;

    private static final String MAC = "virtual MAC";

    /** No interface has this index. */
    private static final int NO_INTERFACE = 0;

    private KernelCheck() {}

    static List<Finding> findings(List<SystemSpec> systems, ServerId self) {
        List<Finding> findings = new ArrayList<>();
        if (systems.stream().anyMatch(SystemSpec::hasKernelLease)) {
            findings.add(lease());
        }
        if (systems.stream().anyMatch(SystemSpec::lingers)) {
            findings.add(linger());
            conntrack(CONNTRACK).ifPresent(findings::add);
        }
        WatchedAddresses.of(systems.stream().filter(WatchedAddresses::isBuiltIn).toList(), self).stream()
                .flatMap(it -> it.mac().stream())
                .findFirst()
                .ifPresent(mac -> findings.add(virtualMac(mac)));
        return findings;
    }

    /** Loads the driver's own rules in a new namespace, which leaves nothing behind. */
    private static Finding lease() {
        if (!Interfaces.isUp("lo")) {
            return Finding.fail(LEASE, "its renewals need the interface lo, which is down", "run `ip link set lo up`");
        }
        ProcessLauncher.Result ended =
                ProcessLauncher.run(List.of("unshare", "--net", "nft", PacketFilter.leaseRules("flip_doctor")));
        return ended.isOk()
                ? Finding.ok(LEASE, "the kernel accepts its rules")
                : Finding.fail(
                        LEASE,
                        "the kernel refuses its rules: " + ended.errorMessage(),
                        "use a kernel with the modules nf_tables, nft_fib_inet, nft_counter and nft_objref, or write \"kernel_lease\": false");
    }

    private static Finding linger() {
        ProcessLauncher.Result ended =
                ProcessLauncher.run(List.of("unshare", "--net", "nft", new LingerTables("flip_doctor").script()));
        return ended.isOk()
                ? Finding.ok(LINGER, "the kernel accepts its rules")
                : Finding.warn(
                        LINGER,
                        "the kernel refuses its rules, so planned moves reset the open connections: "
                                + ended.errorMessage(),
                        "use a kernel with the modules nft_ct, nft_dup_ipv4 and nft_dup_ipv6, or remove \"linger\"");
    }

    /**
     * With {@code linger}, conntrack follows every connection of the host, and drops new ones when its table is full.
     * There is no finding without the module, because {@link #linger} has reported that.
     *
     * @param settings the directory with the sysctls of conntrack
     */
    static Optional<Finding> conntrack(Path settings) {
        return number(settings.resolve("nf_conntrack_max")).map(size -> {
            long used = number(settings.resolve("nf_conntrack_count")).orElse(0L);
            String found = "has room for %d connections, and holds %d".formatted(size, used);
            return size >= MIN_TABLE_SIZE && used <= size / 2
                    ? Finding.ok(TABLE, found)
                    : Finding.warn(
                            TABLE,
                            found
                                    + ". With linger it tracks every connection of this host, and drops new ones when it is full",
                            "set net.netfilter.nf_conntrack_max to %d, as docs/guides/linger.md shows"
                                    .formatted(4 * Math.max(size, MIN_TABLE_SIZE)));
        });
    }

    private static Optional<Long> number(Path file) {
        return HostCheck.lines(file).stream().findFirst().map(it -> Longs.tryParse(it.strip()));
    }

    /** Asks for a link on no interface. With macvlan the kernel answers ENODEV, and without it EOPNOTSUPP. */
    private static Finding virtualMac(VirtualMac mac) {
        try (Rtnetlink rtnetlink = new Rtnetlink(NativeKernel.load())) {
            int errno = rtnetlink.socket().request(List.of(LinkRequests.addMacvlan(mac, NO_INTERFACE)))[0];
            return switch (errno) {
                // The link exists while this server holds the address.
                case ErrnoException.ENODEV, ErrnoException.EEXIST -> Finding.ok(MAC, "the kernel has macvlan");
                case ErrnoException.EOPNOTSUPP ->
                    Finding.fail(
                            MAC,
                            "the kernel has no macvlan, so this server cannot hold an address with \"mac\"",
                            "load the kernel module macvlan, or remove \"mac\"");
                default -> throw new ErrnoException("a macvlan link", errno);
            };
        } catch (IOException e) {
            return Finding.warn(MAC, "cannot be tested: " + e.getMessage(), "correct the other findings first");
        }
    }
}
