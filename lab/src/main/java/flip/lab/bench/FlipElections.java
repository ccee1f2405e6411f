package flip.lab.bench;

import flip.lab.e2e.Daemon;
import flip.lab.e2e.ElectionCluster;
import flip.lab.e2e.Host;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** flip with its default timings. Candidates use the Node client. */
final class FlipElections implements ElectionContender {
    static final Pattern LEADS = Pattern.compile("^leads ");
    static final Pattern LOST = Pattern.compile("^lost$");

    private static final Pattern SEES = Pattern.compile("^sees$");
    private static final Pattern AT_LIMIT = Pattern.compile("^limit$");

    private final ElectionCluster cluster;

    FlipElections(int servers) {
        cluster = new ElectionCluster(servers, Timings.LAN, Elections.TTL);
    }

    ElectionCluster cluster() {
        return cluster;
    }

    @Override
    public Daemon server(Host host) {
        return cluster.agents().agent(host.name());
    }

    @Override
    public String name() {
        return "flip";
    }

    @Override
    public Hosts hosts() {
        return cluster.hosts();
    }

    @Override
    public void start(List<Host> hosts) {
        cluster.start(hosts);
    }

    @Override
    public Daemon join(Host host, Duration ttl) {
        return join(host, ttl, 1, "short");
    }

    /**
     * Starts one program that joins many paths, and waits until it knows all their leaders.
     *
     * @param fields {@code short} or {@code longest}, for paths, ids and values
     */
    Daemon join(Host host, Duration ttl, int paths, String fields) {
        Daemon program = cluster.run(
                host,
                List.of(
                        "node",
                        script("candidate.js"),
                        Long.toString(ttl.toSeconds()),
                        Integer.toString(paths),
                        fields));
        ProgramOutput.awaitLines(List.of(program), SEES, paths);
        return program;
    }

    /** Starts to flood the socket of a host, and waits until the agent refuses a candidate. */
    Daemon flood(Host host) {
        Daemon program = cluster.run(host, List.of("node", script("flood.js")));
        ProgramOutput.awaitLines(List.of(program), AT_LIMIT, 1);
        return program;
    }

    @Override
    public Pattern elected() {
        return LEADS;
    }

    @Override
    public OptionalLong awaitAddressFailover(Host from, long since) {
        return OptionalLong.of(cluster.awaitFailover(from, since));
    }

    private static String script(String name) {
        return Repository.root().resolve("lab/src/main/js").resolve(name).toString();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
