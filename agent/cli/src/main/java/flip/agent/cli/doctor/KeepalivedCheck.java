package flip.agent.cli.doctor;

import com.google.common.net.InetAddresses;
import flip.agent.config.value.WatchedAddresses;
import flip.agent.os.ProcessLauncher;
import flip.systems.catalog.SystemSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds a keepalived that was left beside a running agent. Nothing else shows it while both programs want the address
 * on the same server. The next move then gives two owners.
 */
final class KeepalivedCheck {
    private static final Path FILE = Path.of("/etc/keepalived/keepalived.conf");
    private static final Pattern COMMENT = Pattern.compile("[#!].*");
    private static final Pattern ADDRESS_BLOCK = Pattern.compile("virtual_ipaddress(?:_excluded)?\\s*\\{([^}]*)");
    private static final Pattern SEPARATOR = Pattern.compile("[\\s/]+");

    private KeepalivedCheck() {}

    static List<Finding> findings(List<SystemSpec> systems) {
        if (!Files.isReadable(FILE)) {
            return List.of();
        }
        Set<InetAddress> own =
                systems.stream().flatMap(it -> WatchedAddresses.of(it).stream()).collect(Collectors.toSet());
        Optional<String> shared;
        try {
            shared = sharedAddress(Files.readString(FILE, StandardCharsets.ISO_8859_1), own);
        } catch (IOException e) {
            return List.of(Finding.warn("keepalived", "cannot read " + FILE + ": " + e.getMessage(), ""));
        }
        return shared
                .filter(it -> isUnit("is-active") || isUnit("is-enabled"))
                .map(it -> Finding.warn(
                        "keepalived",
                        "is running or enabled, and also manages " + it
                                + ". The next move can cause a split brain, with the address on two servers",
                        "when `flip wait --healthy` succeeds, run `systemctl disable --now keepalived`"))
                .stream()
                .toList();
    }

    /** Finds one of the addresses among the virtual ones of a keepalived.conf. Included files are not read. */
    static Optional<String> sharedAddress(String file, Set<InetAddress> addresses) {
        return ADDRESS_BLOCK
                .matcher(COMMENT.matcher(file).replaceAll(""))
                .results()
                .flatMap(block -> SEPARATOR.splitAsStream(block.group(1)))
                .filter(word -> InetAddresses.isInetAddress(word) && addresses.contains(InetAddresses.forString(word)))
                .findFirst();
    }

    private static boolean isUnit(String question) {
        return ProcessLauncher.run(List.of("systemctl", question, "--quiet", "keepalived.service"))
                .isOk();
    }
}
