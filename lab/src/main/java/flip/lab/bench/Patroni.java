package flip.lab.bench;

import flip.lab.e2e.AgentStatus;
import flip.lab.e2e.Agents;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Laboratory;
import flip.lab.e2e.PatroniCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** Command {@code bin/bench patroni}: how soon the address follows a promotion, with flip and with vip-manager. */
public final class Patroni {
    private static final String ABOUT = """
        `bin/bench patroni` runs Debian's Patroni and etcd with the file of the [PostgreSQL guide](../guides/postgresql.md#with-patroni).
        Debian's vip-manager keeps a second address on the same servers, so both programs follow the same promotions. It has its default settings, and reads the leader from etcd once a second.

        The time runs from the line `promoted self to leader` in Patroni's log until a client, which asks each address every 5 ms, has an answer from the new leader.
        The answer comes from an echo service, so the time includes neither Patroni's wait for the old leader nor the end of PostgreSQL's recovery.
        Patroni takes its lock just before it logs that line, so a time can be negative.""";

    private static final String USAGE = """
        bin/bench patroni [RUNS]
          measures 3 crashes of Patroni's leader and four times as many switchovers, beside vip-manager, and writes them to docs/internals/benchmarks.md
          needs root, and Debian's patroni, python3-etcd, etcd-server, postgresql, vip-manager and curl
        exit codes: 0 all measured, 1 something failed, 2 wrong usage or no means to measure
        """;

    private static final String PEER_ADDRESS = "192.168.0.51";
    private static final int SWITCHOVERS_PER_CRASH = 4;
    private static final Duration QUESTION_PERIOD = Duration.ofMillis(5);
    private static final Duration PEER_INTERVAL = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Times from one promotion to the first answer at each address. */
    private record Delays(long flipNanos, long peerNanos) {}

    private final Laboratory lab;
    private final Agents agents;
    private final PatroniCluster patroni;

    private Patroni(Laboratory lab, Agents agents, PatroniCluster patroni) {
        this.lab = lab;
        this.agents = agents;
        this.patroni = patroni;
    }

    public static void main(String[] words) {
        boolean equipped = Hosts.whyNot().isEmpty()
                && Stream.of("patroni", "etcd", "pg_ctlcluster", "vip-manager", "curl")
                        .allMatch(Command::exists);
        if (!equipped || !String.join(" ", words).matches("([1-9]\\d?)?")) {
            System.err.print(USAGE);
            System.exit(List.of(words).contains("--help") ? 0 : 2);
        }
        try (Laboratory lab = Laboratory.open(
                        PatroniCluster.SERVERS, List.of(PatroniCluster.ADDRESS, PEER_ADDRESS), QUESTION_PERIOD);
                Agents agents = Agents.of(lab, PatroniCluster.flipFile());
                PatroniCluster patroni = new PatroniCluster(lab.hosts())) {
            Scale.write(
                    "patroni",
                    ABOUT,
                    new Patroni(lab, agents, patroni).table(words.length == 0 ? 3 : Integer.parseInt(words[0])));
        }
        System.exit(0);
    }

    private String table(int crashes) {
        agents.startAll();
        patroni.startAll();
        PatroniCluster.DATABASES.forEach(this::startPeer);
        List<Delays> afterSwitchover = new ArrayList<>();
        List<Delays> afterCrash = new ArrayList<>();
        for (int run = 0; run < crashes * SWITCHOVERS_PER_CRASH; run++) {
            afterSwitchover.add(switchOver());
        }
        for (int run = 0; run < crashes; run++) {
            afterCrash.add(crash());
        }
        return """
                | promotion after | contender | n | best | median | worst | unit | flip / vip-manager | of the worst |
                | --- | --- | --: | --: | --: | --: | --- | --: | --: |
                """ + rows("a switchover", afterSwitchover) + rows("a crash", afterCrash);
    }

    private Delays switchOver() {
        String successor = PatroniCluster.partnerOf(awaitCalm());
        long begun = System.nanoTime();
        patroni.switchOverTo(successor);
        return delays(successor, begun);
    }

    private Delays crash() {
        String leader = awaitCalm();
        long begun = System.nanoTime();
        lab.host(leader).crash();
        Delays delays = delays(PatroniCluster.partnerOf(leader), begun);
        lab.host(leader).boot();
        agents.start(leader);
        patroni.start(leader);
        startPeer(leader);
        return delays;
    }

    /** Waits until all is well, and then for a random part of vip-manager's interval. Returns the leader. */
    private String awaitCalm() {
        String leader = patroni.awaitReplication();
        ProgramOutput.await(List.of(agents.agent("arbiter")), "a healthy cluster", this::isHealthy);
        List.of(PatroniCluster.ADDRESS, PEER_ADDRESS).forEach(it -> awaitAnswer(it, leader, System.nanoTime()));
        BenchFixture.letPass(Duration.ofNanos(ThreadLocalRandom.current().nextLong(PEER_INTERVAL.toNanos())));
        return leader;
    }

    private boolean isHealthy() {
        try {
            return AgentStatus.ask(agents.socket("arbiter")).verdict().equals("healthy");
        } catch (IOException starting) {
            return false;
        }
    }

    private Delays delays(String successor, long begun) {
        long promoted = patroni.awaitPromotion(successor, begun);
        Delays delays = new Delays(
                awaitAnswer(PatroniCluster.ADDRESS, successor, begun) - promoted,
                awaitAnswer(PEER_ADDRESS, successor, begun) - promoted);
        System.err.printf(
                "%s: flip %.0f ms, vip-manager %.0f ms%n",
                successor, delays.flipNanos() / 1e6, delays.peerNanos() / 1e6);
        return delays;
    }

    private long awaitAnswer(String address, String host, long after) {
        return lab.answers()
                .awaitFrom(address, host, after, TIMEOUT)
                .orElseThrow(() ->
                        new IllegalStateException(host + " does not answer at " + address + ": see " + agents.folder()))
                .at();
    }

    private void startPeer(String server) {
        List<String> command = List.of(
                "vip-manager",
                "--ip=" + PEER_ADDRESS,
                "--netmask=32",
                "--interface=" + Host.INTERFACE,
                "--trigger-key=" + PatroniCluster.LEADER_KEY,
                "--trigger-value=" + server,
                "--dcs-endpoints=http://127.0.0.1:2379");
        Daemon.start(
                lab.host(server),
                command,
                Map.of("NO_PROXY", "*"),
                agents.folder().resolve("vip-manager-" + server + ".log"));
    }

    private static String rows(String cause, List<Delays> delays) {
        return Samples.rows(
                new Samples(
                        cause,
                        "flip",
                        "ms",
                        delays.stream().map(it -> it.flipNanos() / 1e6).toList()),
                new Samples(
                        cause,
                        "vip-manager",
                        "ms",
                        delays.stream().map(it -> it.peerNanos() / 1e6).toList()));
    }
}
