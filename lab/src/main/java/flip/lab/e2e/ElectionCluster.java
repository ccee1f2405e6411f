package flip.lab.e2e;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Cluster for programs that take part in elections. Each server holds one address through the driver, so each has a
 * last will. The first server is the coordinator while it is up.
 */
public final class ElectionCluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Pattern HAS_LAST_WILL = Pattern.compile("ip_driver has the last will");

    private final List<String> addresses;
    private final Laboratory lab;
    private final ClusterFile file;
    private final Agents agents;
    private int programs;

    /** Builds the hosts. No agent runs before {@link #start}. */
    public ElectionCluster(int size, Timings timings, Duration maxTtl) {
        addresses = numbered("192.168.0.", size);
        lab = Laboratory.open(numbered("s", size), addresses, Duration.ofSeconds(1));
        file = ClusterFile.bare(timings).maxTtl(maxTtl);
        lab.hosts().servers().forEach(host -> file.server(host, true));
        file.addresses(addresses.toArray(String[]::new));
        agents = Agents.of(lab, file.driver("ip_driver"));
    }

    public Hosts hosts() {
        return lab.hosts();
    }

    public Agents agents() {
        return agents;
    }

    /** Starts the agents of these hosts, and waits until all servers are up. */
    public void start(List<Host> hosts) {
        hosts.forEach(host -> agents.start(host.name(), host.name(), fileOf(host)));
        awaitAllUp();
    }

    /**
     * Has the agents take a higher {@code max_ttl}, and does not wait. A cluster that starts with a low one elects its
     * first leader sooner.
     */
    public void raiseMaxTtl(Duration maxTtl) {
        file.maxTtl(maxTtl).json().addProperty("version", 1);
        hosts().servers().forEach(host -> agents.reload(host.name(), fileOf(host)));
    }

    private ClusterFile fileOf(Host host) {
        JsonObject elections = new JsonObject();
        elections.addProperty("socket", electionSocket(host));
        ClusterFile own = file.copy();
        own.json().add("elections", elections);
        return own;
    }

    /** Waits until each server has an address and a last will. */
    private void awaitAllUp() {
        await(timeline -> hosts().servers().stream().allMatch(this::hasAddress), "a server has no address");
        for (Host host : hosts().servers()) {
            if (!agents.agent(host.name()).awaitLine(HAS_LAST_WILL, TIMEOUT)) {
                throw new IllegalStateException(host + " has no last will\n" + agents.diagnostics());
            }
        }
    }

    /** Starts a program that finds the election socket of its host. */
    public Daemon run(Host host, List<String> command) {
        return Daemon.start(
                host,
                command,
                Map.of("FLIP_ELECT_SOCKET", electionSocket(host)),
                agents.folder().resolve("program-" + ++programs + ".log"));
    }

    /**
     * Waits until the address that a host lost after {@code since} is on another host. Returns that moment. Both are
     * moments of {@link System#nanoTime}.
     */
    public long awaitFailover(Host from, long since) {
        await(timeline -> failover(from, since).isPresent(), "the address of " + from + " has not moved");
        return failover(from, since).orElseThrow().at();
    }

    /** How often an address has come to a host since a moment. */
    public long movesSince(long since) {
        return lab.timeline().since(since).stream()
                .filter(Timeline.Change::present)
                .count();
    }

    private Optional<Timeline.Change> failover(Host from, long since) {
        List<Timeline.Change> changes = lab.timeline().since(since);
        List<String> lost = changes.stream()
                .filter(change -> change.host().equals(from.name()))
                .map(Timeline.Change::address)
                .toList();
        return changes.stream()
                .filter(change -> change.present() && !change.host().equals(from.name()))
                .filter(change -> lost.contains(change.address()))
                .findFirst();
    }

    private String electionSocket(Host host) {
        return agents.dataDir(host.name()).resolve("elect.sock").toString();
    }

    private boolean hasAddress(Host host) {
        return addresses.stream()
                .anyMatch(address -> lab.timeline().holders(address).contains(host.name()));
    }

    private void await(Predicate<Timeline> condition, String failure) {
        if (!lab.timeline().await(condition, TIMEOUT)) {
            throw new IllegalStateException(failure + "\n" + agents.diagnostics());
        }
    }

    private static List<String> numbered(String prefix, int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(number -> prefix + number)
                .toList();
    }

    @Override
    public void close() {
        try (lab) {
            agents.close();
        }
    }
}
