package flip.agent.cli.demo;

import flip.agent.api.Problem;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.TextColors;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The faults that people ask about, one after the other: a server without power, a server that is cut off, and all
 * servers cut off. Each has to end as docs/background/how-flip-works.md says.
 */
final class DemoScenario {
    private static final SortedMap<String, List<String>> ALL_UP = holdings(Map.of(
            DemoConfig.FIRST, List.of(DemoConfig.FIRST_ADDRESS),
            DemoConfig.SECOND, List.of(DemoConfig.SECOND_ADDRESS)));

    private static final SortedMap<String, List<String>> WITHOUT_FIRST =
            holdings(Map.of(DemoConfig.SECOND, List.of(DemoConfig.FIRST_ADDRESS, DemoConfig.SECOND_ADDRESS)));

    /** For a process to start on a busy machine, and to run for the 5 s that {@code mature} asks for. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    /** More than {@code ping_timeout} and {@code guard}, on a busy machine. */
    private static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(6);

    /** Several times as long as a failover takes. */
    private static final Duration PARTITION_DURATION = Duration.ofSeconds(6);

    private static final String INDENT = "   ";
    private static final Duration POLL_PERIOD = Duration.ofMillis(50);

    private final DemoCluster cluster;
    private final PrintWriter out;
    private final TextColors textColors;
    private final FailoverTimer timer = new FailoverTimer();
    private int step;

    DemoScenario(DemoCluster cluster, PrintWriter out, TextColors textColors) {
        this.cluster = cluster;
        this.out = out;
        this.textColors = textColors;
    }

    void run() throws CliException, InterruptedException {
        int first = DemoConfig.SERVERS.indexOf(DemoConfig.FIRST);

        begin(cluster.isPair() ? "Both servers and the witness start" : "All three servers start");
        for (int server = 0; server < DemoConfig.SERVERS.size(); server++) {
            cluster.powerOn(server);
        }
        await(START_TIMEOUT, this::whyNotAllUp);

        begin(DemoConfig.FIRST + " loses its power");
        cluster.powerOff(first);
        await(FAILOVER_TIMEOUT, snapshot -> differing(snapshot, WITHOUT_FIRST));

        begin(DemoConfig.FIRST + " has power again");
        cluster.powerOn(first);
        await(START_TIMEOUT, this::whyNotAllUp);

        begin("The cable of " + DemoConfig.FIRST + " is pulled: it keeps running, but is cut off");
        cluster.plug(first, false);
        await(FAILOVER_TIMEOUT, snapshot -> differing(snapshot, WITHOUT_FIRST));

        begin("The cable is plugged in again");
        cluster.plug(first, true);
        await(FAILOVER_TIMEOUT, this::whyNotAllUp);

        begin("All cables are pulled: no two servers can talk, so none may hold an address");
        cluster.plugAll(false);
        await(FAILOVER_TIMEOUT, snapshot -> differing(snapshot, new TreeMap<>()));
        requireNoOwner();

        begin("All cables are plugged in again");
        cluster.plugAll(true);
        await(FAILOVER_TIMEOUT, this::whyNotAllUp);

        out.println();
        out.println(textColors.good("All went as it should."));
        out.flush();
    }

    /** First reason why not every server is healthy and holds its own address; empty if all are. */
    private Optional<String> whyNotAllUp(DemoSnapshot snapshot) {
        return differing(snapshot, ALL_UP)
                .or(() -> snapshot.servers().stream()
                        .filter(server -> !server.isWitness() && !server.isReady())
                        .findFirst()
                        .map(server -> server.id() + " says " + problems(server)));
    }

    private static String problems(DemoSnapshot.Server server) {
        return server.report()
                .map(status -> String.join(
                        "; ", status.problems().stream().map(Problem::message).toList()))
                .filter(problems -> !problems.isEmpty())
                .orElse("nothing yet");
    }

    private static Optional<String> differing(DemoSnapshot snapshot, SortedMap<String, List<String>> expected) {
        SortedMap<String, List<String>> holdings = snapshot.holdings();
        return holdings.equals(expected)
                ? Optional.empty()
                : Optional.of("expected " + expected + ", but found " + holdings);
    }

    private void begin(String title) throws CliException {
        step++;
        out.println();
        out.println(textColors.strong(step + ". " + title));
        if (out.checkError()) {
            throw new CliException(ExitCode.FAILED, "the demo ends early, because its output was closed");
        }
        timer.restart();
    }

    /** Polls until the function names nothing that is missing. */
    private void await(Duration timeout, Function<DemoSnapshot, Optional<String>> missing)
            throws CliException, InterruptedException {
        Optional<String> left = missing.apply(poll());
        while (left.isPresent()) {
            if (timer.elapsed().compareTo(timeout) > 0) {
                throw failed("within " + FailoverTimer.seconds(timeout) + ": " + left.get());
            }
            Thread.sleep(POLL_PERIOD.toMillis()); // Pause between two snapshots.
            left = missing.apply(poll());
        }
    }

    private void requireNoOwner() throws CliException, InterruptedException {
        while (timer.elapsed().compareTo(PARTITION_DURATION) < 0) {
            Optional<String> taken = differing(poll(), new TreeMap<>());
            if (taken.isPresent()) {
                throw failed("without a majority: " + taken.get());
            }
            Thread.sleep(POLL_PERIOD.toMillis()); // Pause between two snapshots.
        }
    }

    /** Takes a snapshot, prints its changes, and fails if an address has two owners. */
    private DemoSnapshot poll() throws CliException {
        DemoSnapshot snapshot = cluster.snapshot();
        timer.lines(snapshot).forEach(line -> out.println(INDENT + line));
        out.flush();
        Set<String> held = new HashSet<>();
        for (DemoSnapshot.Server server : snapshot.servers()) {
            for (String address : server.held()) {
                if (!held.add(address)) {
                    throw failed("as it should: " + address + " is on two servers");
                }
            }
        }
        return snapshot;
    }

    private CliException failed(String how) {
        return new CliException(ExitCode.FAILED, "step " + step + " did not end " + how);
    }

    private static SortedMap<String, List<String>> holdings(Map<String, List<String>> map) {
        return new TreeMap<>(map);
    }
}
