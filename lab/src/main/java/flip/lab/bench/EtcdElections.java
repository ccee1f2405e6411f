package flip.lab.bench;

import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Repository;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Three members of Debian's etcd with their default timings. Candidates run {@code etcdctl lock}, which queues like
 * {@code etcdctl elect}. Only the former has an option for the ttl.
 */
final class EtcdElections implements ElectionContender {
    private static final String PATH = "/bench";
    private static final Pattern ELECTED = Pattern.compile("^" + PATH + "/");
    private static final Pattern READY = Pattern.compile("ready to serve client requests");

    private final Hosts hosts = Hosts.create(List.of("s1", "s2", "s3"));
    private final Path folder = Repository.newScratch("etcd");
    private final Map<String, Daemon> running = new HashMap<>();
    private int programs;

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public Hosts hosts() {
        return hosts;
    }

    @Override
    public Daemon server(Host host) {
        return Objects.requireNonNull(running.get(host.name()));
    }

    @Override
    public void start(List<Host> stopped) {
        stopped.forEach(host -> running.put(host.name(), startMember(host)));
        List<Daemon> members = stopped.stream().map(this::server).toList();
        ProgramOutput.awaitLines(members, READY, members.size());
    }

    @Override
    public Daemon join(Host host, Duration ttl) {
        List<String> before = queue(host);
        Daemon candidate = run(host, "etcdctl", "lock", "--ttl=" + ttl.toSeconds(), PATH);
        ProgramOutput.await(List.of(candidate), "a place in the queue", () -> !before.containsAll(queue(host)));
        return candidate;
    }

    @Override
    public Pattern elected() {
        return ELECTED;
    }

    @Override
    public OptionalLong awaitAddressFailover(Host from, long since) {
        return OptionalLong.empty();
    }

    private static List<String> queue(Host host) {
        return host.namespace()
                .run("etcdctl", "get", "--prefix", "--keys-only", PATH)
                .lines()
                .toList();
    }

    private Daemon startMember(Host host) {
        String members =
                servers().stream().map(each -> each + "=" + peerUrl(each)).collect(Collectors.joining(","));
        return run(
                host,
                "etcd",
                "--name=" + host,
                "--data-dir=" + folder.resolve("data").resolve(host.name()),
                "--listen-peer-urls=" + peerUrl(host),
                "--initial-advertise-peer-urls=" + peerUrl(host),
                "--initial-cluster=" + members);
    }

    private static String peerUrl(Host host) {
        return "http://" + host.ip() + ":2380";
    }

    private Daemon run(Host host, String... command) {
        return Daemon.start(
                host,
                List.of(command),
                Map.of("NO_PROXY", "*"),
                folder.resolve(command[0] + "-" + ++programs + ".log"));
    }

    @Override
    public void close() {
        hosts.close();
        Command.run("rm", "-rf", folder.resolve("data").toString()); // Each member reserves 128 MB.
    }
}
