package flip.lab.bench;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import flip.lab.e2e.AgentStatus;
import flip.lab.e2e.Agents;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Footprint;
import flip.lab.e2e.Host;
import flip.lab.e2e.Laboratory;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import flip.lab.measure.Contender;
import flip.lab.measure.Contenders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Cluster of many agents on this machine, which share one address. The first few vote. */
final class LargeCluster implements AutoCloseable {
    private static final int VOTERS = 5;
    private static final Duration QUESTION_PERIOD = Duration.ofMillis(10);

    /** Each look at the status of 50 servers takes time from a voter that has none to spare. */
    private static final Duration POLL_PERIOD = Duration.ofSeconds(1);

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** As `flip validate` says it: of a voter first, then of another server. */
    private static final Pattern PROMISED = Pattern.compile("sends? about (\\d+) packets");

    private final Laboratory lab;
    private final ClusterFile file;
    private final Agents agents;

    LargeCluster(int size, Timings timings) {
        List<String> names =
                IntStream.rangeClosed(1, size).mapToObj("s%02d"::formatted).toList();
        lab = Laboratory.open(names, List.of(Contender.ADDRESS), QUESTION_PERIOD);
        file = ClusterFile.bare(timings);
        for (Host host : lab.hosts().servers()) {
            JsonObject server = file.server(host, true);
            if (names.indexOf(host.name()) >= VOTERS) {
                server.addProperty("voter", false);
            }
        }
        file.addresses(Contender.ADDRESS);
        file.driver("ip_driver").policy("stop");
        file.system(ClusterFile.SYSTEM).addProperty("kernel_lease", false);
        agents = Agents.of(lab, file);
    }

    /** Starts all agents. Returns how long it took until all are up and the address answers. */
    Duration start() {
        long begin = System.nanoTime();
        agents.startAll();
        awaitAllUp();
        awaitAnswer(begin, "");
        return since(begin);
    }

    private static Duration since(long begin) {
        return Duration.ofNanos(System.nanoTime() - begin);
    }

    /** Waits until every voter says that every server is up. */
    void awaitAllUp() {
        long begin = System.nanoTime();
        for (String voter : file.serverIds().stream().limit(VOTERS).toList()) {
            while (!isAllUp(voter)) {
                if (since(begin).compareTo(TIMEOUT) > 0) {
                    throw new IllegalStateException("not all servers are up\n" + agents.diagnostics());
                }
                BenchFixture.letPass(POLL_PERIOD);
            }
        }
    }

    private boolean isAllUp(String voter) {
        try {
            JsonObject servers = AgentStatus.ask(agents.socket(voter)).json().getAsJsonObject("servers");
            return servers.asMap().values().stream()
                    .map(JsonElement::getAsJsonObject)
                    .allMatch(each -> each.get("state").getAsString().equals("up"));
        } catch (IOException e) {
            return false; // It has not started yet, or has no time to answer.
        }
    }

    /** Packets that each host sends in a second, but for the one that answers the client. */
    Map<String, Double> packets(Duration length) {
        Map<String, Long> before = sent();
        long begin = System.nanoTime();
        BenchFixture.letPass(length);
        double seconds = since(begin).toMillis() / 1e3;
        Map<String, Double> rates = new TreeMap<>();
        sent().forEach((host, count) -> rates.put(host, (count - before.getOrDefault(host, 0L)) / seconds));
        rates.remove(owner());
        return rates;
    }

    private Map<String, Long> sent() {
        Map<String, Long> sent = new TreeMap<>();
        for (Host host : lab.hosts().servers()) {
            // Of IP only. The kernel adds ARP for each neighbour that it has not used for a while.
            String counters = host.namespace().run("nstat", "-asz", "IpOutRequests");
            sent.put(host.name(), Long.parseLong(counters.split("\\s+", 4)[2]));
        }
        return sent;
    }

    /** The most packets a second among the servers with or without a vote. */
    static double most(Map<String, Double> packets, boolean voters) {
        return packets.entrySet().stream()
                .filter(each -> Integer.parseInt(each.getKey().substring(1)) <= VOTERS == voters)
                .mapToDouble(Map.Entry::getValue)
                .max()
                .orElse(0);
    }

    /** What {@code flip validate} says that a voter sends, and then any other server. */
    List<Integer> promisedPackets() {
        try {
            Path written = Files.writeString(
                    Files.createTempFile(agents.folder(), "all", ".json"),
                    file.json().toString());
            String said = Command.run(Repository.launcher().toString(), "validate", written.toString());
            Matcher matcher = PROMISED.matcher(said);
            return matcher.results()
                    .map(each -> Integer.parseInt(each.group(1)))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String owner() {
        return lab.timeline().holders(Contender.ADDRESS).stream().findFirst().orElse("");
    }

    /** Crashes the owner, and starts it again. Returns how long the client had no answer. */
    Duration crash() {
        String owner = owner();
        long crashed = System.nanoTime();
        lab.host(owner).crash();
        long answered = awaitAnswer(crashed, owner);
        lab.host(owner).boot();
        agents.start(owner);
        awaitAllUp();
        return Duration.ofNanos(answered - crashed);
    }

    private long awaitAnswer(long after, String notFrom) {
        return lab.answers()
                .await(Contender.ADDRESS, after, it -> !it.host().equals(notFrom), TIMEOUT)
                .orElseThrow(() -> new IllegalStateException("no answer\n" + agents.diagnostics()))
                .at();
    }

    /** Takes the processors from all agents and their drivers for so long. */
    void standStill(Duration length) {
        signalAll(Daemon.STOP);
        BenchFixture.letPass(length);
        signalAll(Daemon.CONTINUE);
    }

    private void signalAll(int number) {
        for (String id : file.serverIds()) {
            ProcessHandle.of(agents.agent(id).pid()).stream()
                    .flatMap(agent -> Stream.concat(agent.descendants(), Stream.of(agent)))
                    .forEach(each -> Netns.signal(Math.toIntExact(each.pid()), number));
        }
    }

    /** Memory and processor time of all agents so far, with their drivers. */
    Footprint footprint() {
        return file.serverIds().stream()
                .map(id -> Contenders.withChildren(agents.agent(id)))
                .reduce(new Footprint(0, Duration.ZERO), Footprint::plus);
    }

    @Override
    public void close() {
        agents.close();
        lab.close();
    }
}
