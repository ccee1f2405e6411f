package flip.agent.cli.doctor;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.net.InetAddresses;
import flip.agent.config.value.Settings;
import flip.agent.os.IpAddress;
import flip.membership.protocol.Witness;
import flip.systems.catalog.ClusterSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/**
 * Checks that the name of the store is still resolved when the other server fails, because a claim comes just then.
 * Only the shipped programs tell where that name is written.
 *
 * @param root of the file system
 * @param dnsPort of each name server
 */
record StoreNameCheck(Path root, int dnsPort) {
    static final StoreNameCheck OF_THIS_HOST = new StoreNameCheck(Path.of("/"), 53);

    private static final String CHECK = "witness name";

    /** The host in the file of each program. */
    private static final ImmutableMap<String, Pattern> HOST = ImmutableMap.of(
            "witness_s3", Pattern.compile("(?m)^[^#\\n]*\\burl\\s*=\\s*['\"]?\\w+://([\\w.-]+)"),
            "witness_ssh", Pattern.compile("(?mi)^\\s*HostName[\\s=]+\"?([\\w.-]+)\"?\\s*$"));

    /** The C library ignores any further ones. */
    private static final int MAX_NAME_SERVERS = 3;

    private static final String SYSTEMD_RESOLVED = "127.0.0.53";

    /** There is no finding unless the store has a name, and a name server fails with the other server. */
    List<Finding> findings(Settings settings) {
        Optional<String> name = storeHost(settings).filter(it -> !IpAddress.isLiteral(it) && !isInHostsFile(it));
        if (name.isEmpty()) {
            return List.of();
        }
        List<List<String>> resolvConf = lines("etc/resolv.conf");
        Set<InetAddress> shared = failingWithPeer(settings);
        List<InetAddress> servers = nameServers(resolvConf);
        List<String> dependent = servers.stream()
                .filter(shared::contains)
                .map(InetAddresses::toAddrString)
                .toList();
        if (dependent.isEmpty()) {
            return List.of();
        }
        List<String> fullNames = Stream.concat(
                        name.stream(),
                        Stream.concat(values(resolvConf, "search"), values(resolvConf, "domain"))
                                .map(domain -> name.get() + "." + domain))
                .toList();
        boolean isResolved = servers.stream()
                .filter(it -> !shared.contains(it))
                .map(it -> new InetSocketAddress(it, dnsPort))
                .anyMatch(server -> fullNames.stream().anyMatch(it -> resolves(server, it)));
        String others = String.join(" and ", dependent);
        return List.of(
                isResolved
                        ? Finding.ok(CHECK, name.get() + " can also be resolved without " + others)
                        : Finding.fail(
                                CHECK,
                                ("%s cannot be resolved without the name server %s, which can fail"
                                                + " together with the other server. There would then be no failover")
                                        .formatted(name.get(), others),
                                "add a name server outside the pair, or, if the witness is a host of your own, write its name into /etc/hosts"));
    }

    /** Asks one chosen name server. Java's usual resolver does not tell which one has answered. */
    @SuppressWarnings("BanJNDI") // The provider is fixed, and DNS gives only texts. No object is looked up.
    private static boolean resolves(InetSocketAddress server, String name) {
        Properties options = new Properties();
        options.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        options.put(
                Context.PROVIDER_URL,
                "dns://%s:%d".formatted(InetAddresses.toUriString(server.getAddress()), server.getPort()));
        options.put("com.sun.jndi.dns.timeout.initial", "2000");
        options.put("com.sun.jndi.dns.timeout.retries", "1");
        try {
            DirContext dns = new InitialDirContext(options);
            try {
                // For two types at once, JNDI would ask for ANY, which many servers refuse (RFC 8482).
                return dns.getAttributes(name, new String[] {"A"}).size() > 0
                        || dns.getAttributes(name, new String[] {"AAAA"}).size() > 0;
            } finally {
                dns.close();
            }
        } catch (NamingException unknownNameOrNoAnswer) {
            return false;
        }
    }

    /** Returns the name or IP of the store, if this server asks one, and its program is a shipped one. */
    Optional<String> storeHost(Settings settings) {
        if (!(settings.clusterSpec().configuration().witness() instanceof Witness.Store store)
                || !settings.server().voter()) {
            return Optional.empty();
        }
        String program = store.program().get(0);
        String conf = Optional.ofNullable(System.getenv("WITNESS_CONF")).orElse("etc/flip/" + program + ".conf");
        return Optional.ofNullable(HOST.get(program))
                .flatMap(pattern -> pattern.matcher(text(conf)).results().findFirst())
                .map(it -> it.group(1));
    }

    private boolean isInHostsFile(String name) {
        return lines("etc/hosts").stream().flatMap(List::stream).anyMatch(name::equalsIgnoreCase);
    }

    /** A name server on this host outlives the other one, unless it is asked at an address that moves. */
    private static Set<InetAddress> failingWithPeer(Settings settings) {
        ClusterSpec spec = settings.clusterSpec();
        Stream<InetAddress> moving = spec.data().keySet().stream()
                .flatMap(it -> IpAddress.ofDatum(it.datum()).stream())
                .map(IpAddress::inetAddress);
        Stream<InetAddress> ofPeer = spec.configuration().roster().servers().stream()
                .filter(it -> it.voter() && !it.id().equals(settings.self()))
                .flatMap(it -> it.hosts().stream())
                .flatMap(HostCheck::addresses);
        return Stream.concat(moving, ofPeer).collect(Collectors.toSet());
    }

    private List<InetAddress> nameServers(List<List<String>> resolvConf) {
        List<String> listed =
                values(resolvConf, "nameserver").limit(MAX_NAME_SERVERS).toList();
        Stream<String> asked = listed.contains(SYSTEMD_RESOLVED)
                ? values(lines("run/systemd/resolve/resolv.conf"), "nameserver")
                : listed.stream();
        return asked.flatMap(it -> IpAddress.isLiteral(it) ? HostCheck.addresses(it) : Stream.empty())
                .toList();
    }

    private static Stream<String> values(List<List<String>> lines, String key) {
        return lines.stream()
                .filter(it -> it.indexOf(key) == 0)
                .flatMap(it -> it.stream().skip(1));
    }

    /** The words of each line, without comments. */
    private List<List<String>> lines(String file) {
        Splitter words = Splitter.on(CharMatcher.whitespace()).omitEmptyStrings();
        return text(file)
                .lines()
                .map(line -> words.splitToList(line.replaceFirst("[#;].*", "")))
                .toList();
    }

    /** Empty if the file cannot be read. The trial of a claim reports a missing file of the store. */
    private String text(String file) {
        try {
            return Files.readString(root.resolve(file), StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            return "";
        }
    }
}
