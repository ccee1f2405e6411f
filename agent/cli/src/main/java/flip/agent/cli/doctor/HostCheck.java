package flip.agent.cli.doctor;

import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.SystemSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Checks the privileges, programs and interfaces of this host. */
final class HostCheck {
    /** CAP_NET_ADMIN, of linux/capability.h. */
    private static final int NET_ADMIN = 12;

    private final List<SystemSpec> systems;
    private final boolean hasDriver;
    private final List<Path> path;

    /**
     * A check.
     *
     * @param systems that this host carries, and whose addresses a tool of flip holds
     * @param path the folders in which programs are
     */
    HostCheck(List<SystemSpec> systems, List<Path> path) {
        this.systems = systems;
        this.hasDriver = systems.stream().anyMatch(spec -> spec.firstStep() instanceof ResourceAgent.Driver);
        this.path = path;
    }

    @SuppressWarnings("MixedMutabilityReturnType")
    List<Finding> findings() throws SocketException {
        if (systems.isEmpty()) {
            return List.of(Finding.ok(
                    "privileges", "flip adds no address on this server, so it needs no privileges for that"));
        }
        List<Finding> findings = new ArrayList<>();
        findings.add(privileges());
        findings.addAll(programs());
        findings.addAll(new InterfaceCheck(systems).findings());
        return findings;
    }

    /** Checks the programs with which ip_up announces on Linux, where the helper cannot. */
    List<Finding> announcers() {
        if (!"Linux".equals(System.getProperty("os.name"))) {
            return List.of();
        }
        String consequence = "without the helper, neighbours may take minutes to find an address";
        return systems.stream()
                .filter(spec -> !(spec.firstStep() instanceof ResourceAgent.Driver))
                .flatMap(spec -> spec.data())
                .map(datum -> datum.id().contains(":"))
                .distinct()
                .map(isIpv6 -> isIpv6
                        ? program("ndptool", false, consequence, "libndp-tools")
                        : program("arping", false, consequence, "iputils-arping"))
                .toList();
    }

    private Finding privileges() {
        String user = System.getProperty("user.name", "?");
        boolean allowed = lines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.startsWith("CapEff:"))
                .map(line -> Long.parseUnsignedLong(line.substring(7).strip(), 16))
                .anyMatch(all -> (all >> NET_ADMIN & 1) == 1);
        if (allowed) {
            return Finding.ok("privileges", "user " + user + " may change addresses");
        }
        return Finding.fail(
                "privileges",
                "user " + user + " may not change addresses",
                "run both the agent and this command as root");
    }

    private List<Finding> programs() {
        Finding tool = hasDriver
                ? program(
                        "nft",
                        systems.stream().anyMatch(SystemSpec::hasKernelLease),
                        "there is no kernel lease, and packets still arrive while an" + " address is released",
                        "nftables")
                : program("ss", false, "old connections are not reset when an address moves", "iproute2");
        return List.of(
                program(
                        "ip",
                        hasDriver || !isInstalled("ifconfig"),
                        hasDriver ? "ip_driver does not start" : "the scripts need it, or ifconfig",
                        "iproute2"),
                tool);
    }

    /**
     * Checks a program.
     *
     * @param consequence what happens if it is missing
     * @param debianPackage the package of Debian that has it
     */
    private Finding program(String name, boolean isNeeded, String consequence, String debianPackage) {
        if (isInstalled(name)) {
            return Finding.ok(name, "is installed");
        }
        String found = "is missing: " + consequence;
        String remedy = "install it (Debian: apt-get install " + debianPackage + ")";
        return isNeeded ? Finding.fail(name, found, remedy) : Finding.warn(name, found, remedy);
    }

    /** Whether a program exists, also outside the path of an unprivileged user. */
    private boolean isInstalled(String program) {
        return path.stream()
                .map(folder -> folder.resolve(program))
                .anyMatch(file -> Files.isRegularFile(file) && Files.isExecutable(file));
    }

    /** The addresses of a host; none if its name is unknown. */
    static Stream<InetAddress> addresses(String host) {
        try {
            return Stream.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException reportedByMembersCheck) {
            return Stream.empty();
        }
    }

    /** The lines of a file; none if it does not exist, as on other systems than Linux. */
    static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            return List.of();
        }
    }
}
