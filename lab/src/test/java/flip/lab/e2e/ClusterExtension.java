package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;

/** Hosts and agents of one test, with the claims that can be made about them. */
final class ClusterExtension implements BeforeEachCallback, AfterEachCallback, AutoCloseable {
    static final String FIRST = "192.168.0.1";
    static final String SECOND = "192.168.0.2";

    /** The documented tables. */
    static final Map<String, String> ALL_UP = Map.of(FIRST, "flip1", SECOND, "flip");

    static final Map<String, String> FLIP_HAS_BOTH = Map.of(FIRST, "flip", SECOND, "flip");
    static final Map<String, String> NOBODY_HAS_ANY = Map.of(FIRST, "", SECOND, "");

    /** Long enough for three virtual machines to start on a busy machine. */
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** A time that outlasts every wait of a test. */
    static final Duration NEVER = Duration.ofMinutes(5);

    private static final Duration QUESTION_PERIOD = Duration.ofMillis(25);

    private static final int MANY = 10;

    private Optional<Laboratory> lab = Optional.empty();
    private Optional<Agents> agents = Optional.empty();
    private Optional<ClusterFile> file = Optional.empty();
    private Set<String> addresses = Set.of();
    private final long openedAt = System.nanoTime();

    /** Store that keeps the shared cluster, and closes it after the last test of the class. */
    private Optional<Store> classStore = Optional.empty();

    private boolean shared;

    /** The hosts of the documented cluster, and its file; no agent runs yet. */
    ClusterFile documented(Timings timings) {
        return cluster(
                List.of("flip", "flip1", "flip2"),
                List.of(FIRST, SECOND),
                hosts -> ClusterFile.documented(hosts, timings));
    }

    /**
     * The documented cluster with only its server flip, for a test in which nothing fails over; no agent runs yet. An
     * agent costs about three seconds of processor time, which is most of what such a test costs.
     */
    ClusterFile singleServer() {
        return cluster(List.of("flip"), List.of(FIRST, SECOND), hosts -> {
            ClusterFile single = ClusterFile.bare(Timings.TOLERANT);
            single.server(hosts.server("flip"), true);
            single.addresses(SECOND, FIRST);
            return single;
        });
    }

    /** Hosts of these names, with a file for them; no agent runs yet. */
    ClusterFile cluster(List<String> servers, List<String> moving, Function<Hosts, ClusterFile> write) {
        // Many addresses are asked less often, so that the client's socket has room.
        Duration period = QUESTION_PERIOD.multipliedBy(moving.size() < MANY ? 1 : 2);
        return cluster(servers, moving, period, write);
    }

    /** The same, with a client that asks each address once in this period. */
    ClusterFile cluster(
            List<String> servers, List<String> moving, Duration period, Function<Hosts, ClusterFile> write) {
        Laboratory opened = Laboratory.open(servers, moving, period);
        lab = Optional.of(opened);
        addresses = new TreeSet<>(moving);
        ClusterFile written = write.apply(opened.hosts());
        file = Optional.of(written);
        agents = Optional.of(Agents.of(opened, written));
        return written;
    }

    /** Starts the documented cluster and waits for the documented table. */
    ClusterFile allUp(Timings timings) {
        return allUp(timings, "stop");
    }

    ClusterFile allUp(Timings timings, String policy) {
        ClusterFile file = documented(timings).policy(policy);
        agents().startAll();
        awaitAllUp();
        awaitAnswer(FIRST, "flip1");
        awaitAnswer(SECOND, "flip");
        return file;
    }

    /**
     * Waits for the documented table, and until every server is up by agreement. An arbiter may be the last one, and no
     * table shows it. A server that crashes before it is up never becomes down.
     */
    void awaitAllUp() {
        awaitTable(ALL_UP);
        List<String> servers = lab().hosts().servers().stream().map(Host::name).toList();
        servers.forEach(each -> awaitStatus(
                each, status -> servers.stream().map(status::stateOf).allMatch("up"::equals)));
        awaitTable(ALL_UP); // A server gets its addresses back only after it is up.
    }

    /**
     * Uses the documented cluster that the tests of this class share, with all servers up. A test may leave agents
     * dead, but must undo any other fault. After a failure, the next test gets a new cluster.
     */
    ClusterFile useSharedCluster() {
        return useSharedCluster(unchanged -> {});
    }

    /** The same, with a change to the file. All tests of a class must ask for the same change. */
    ClusterFile useSharedCluster(Consumer<ClusterFile> change) {
        ClusterExtension owner = classStore
                .orElseThrow()
                .getOrComputeIfAbsent(ClusterExtension.class, key -> new ClusterExtension(), ClusterExtension.class);
        if (owner.lab.isEmpty()) {
            change.accept(owner.documented(Timings.TOLERANT).policy("stop"));
            owner.agents().startAll();
        }
        shared = true;
        lab = owner.lab;
        agents = owner.agents;
        file = owner.file;
        addresses = owner.addresses;

        for (String server : file.orElseThrow().serverIds()) {
            if (!agents().agent(server).isRunning()) {
                bootAndStart(server);
            }
        }
        awaitAllUp();
        ALL_UP.forEach(this::awaitAnswer);
        return file.orElseThrow().copy();
    }

    /**
     * Lets no lease end during the test, so that a takeover proves a handover. The cluster must be up, because a new
     * one waits for a whole lease.
     */
    void disableLeaseExpiry() {
        reconfigure(Map.of("ping_timeout", NEVER, "guard", NEVER.dividedBy(4)));
    }

    /** Changes durations in the file of the running cluster, and waits until all servers use them. */
    void reconfigure(Map<String, Duration> durations) {
        ClusterFile next = file.orElseThrow();
        JsonObject settings = next.json();
        long version = settings.has("version") ? settings.get("version").getAsLong() + 1 : 1;
        settings.addProperty("version", version);
        durations.forEach((key, value) -> settings.addProperty(key, value.toMillis()));
        next.serverIds().forEach(server -> agents().reload(server, next));
        for (String server : next.serverIds()) {
            awaitStatus(server, status -> status.configurationVersion() == version);
        }
    }

    /** Reboots a server of the documented cluster, and leaves its agent dead. */
    void rebootWithoutAgent(String name) {
        crash(name);
        awaitTable(name.equals("flip1") ? FLIP_HAS_BOTH : ALL_UP);
        host(name).boot();
    }

    Laboratory lab() {
        return lab.orElseThrow(() -> new IllegalStateException("no hosts yet"));
    }

    Agents agents() {
        return agents.orElseThrow(() -> new IllegalStateException("no agents yet"));
    }

    Host host(String name) {
        return lab().host(name);
    }

    Segment segment() {
        return lab().segment();
    }

    /** Waits until every address is where the table says, and nowhere else. */
    void awaitTable(Map<String, String> table) {
        lab().timeline().await(timeline -> timeline.table(addresses).equals(table), TIMEOUT);
        assertThat(lab().timeline().table(addresses))
                .as("who has which address")
                .isEqualTo(new TreeMap<>(table));
    }

    /** Waits until the addresses of the hosts fulfil a condition. */
    void awaitTimeline(Predicate<Timeline> wanted) {
        assertThat(lab().timeline().await(wanted, TIMEOUT))
                .as(() -> "who has which address: " + lab().timeline().table(addresses))
                .isTrue();
    }

    /** Waits until a host answers the client. */
    void awaitAnswer(String address, String host) {
        assertThat(lab().answers().awaitFrom(address, host, System.nanoTime(), TIMEOUT))
                .as("an answer of %s from %s", host, address)
                .isPresent();
    }

    /** No address comes or goes in the time of two failovers. */
    void assertNothingMoves() {
        JsonObject settings = file.orElseThrow().json();
        long failoverMillis =
                settings.get("ping_timeout").getAsLong() + settings.get("guard").getAsLong();
        assertNothingMovesFor(Duration.ofMillis(2 * failoverMillis));
    }

    /** No address comes or goes for so long. */
    void assertNothingMovesFor(Duration length) {
        long from = System.nanoTime();
        lab().timeline().staysAsItIs(length);
        assertThat(lab().timeline().since(from)).as("changes meanwhile").isEmpty();
    }

    /**
     * Since a moment no address was on two hosts, not for a microsecond. Only {@code stop} promises that. Under
     * {@code freeze}, an agent on a busy machine may be voted down and keep its addresses.
     */
    void assertNeverOnTwoSince(long moment) {
        assertThat(file.orElseThrow().policy()).as("the policy").isEqualTo("stop");
        for (String address : addresses) {
            assertThat(lab().timeline().onSeveral(address, moment, System.nanoTime()))
                    .as("how long %s was on two servers", address)
                    .isZero();
        }
    }

    /** The machine is gone: link, processes, addresses. */
    void crash(String name) {
        host(name).crash();
    }

    /** The machine is there again and its agent is started. */
    void bootAndStart(String name) {
        host(name).boot();
        agents().start(name);
    }

    /** Writes a script among the agents' files and returns its path. */
    String script(String name, String text, String permissions) {
        Path script = agents().folder().resolve(name);
        try {
            Files.writeString(script, text);
            Files.setPosixFilePermissions(script, PosixFilePermissions.fromString(permissions));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return script.toString();
    }

    /** Runs a command against the agent of a host, and returns what it prints. */
    String ask(String host, String... words) {
        return Command.run(command(host, words));
    }

    /** Runs a command that must be refused, and returns what it prints. */
    String refused(String host, String... words) {
        Command.Result result = Command.attempt("", TIMEOUT, command(host, words));
        assertThat(result.exitCode()).as(result.output()).isEqualTo(1);
        return result.output();
    }

    /** Words of a command for the agent of a host. */
    String[] command(String host, String... words) {
        List<String> all = new ArrayList<>(List.of(Repository.launcher().toString()));
        all.addAll(List.of(words));
        all.addAll(List.of("-s", agents().socket(host).toString()));
        return all.toArray(String[]::new);
    }

    /** Waits until the status on a host has a problem with these words. */
    void awaitProblem(String host, String words) {
        awaitStatus(host, status -> status.problems().stream().anyMatch(it -> it.contains(words)));
    }

    /** Waits until the agent on a host says something of itself. */
    void awaitStatus(String host, Predicate<AgentStatus> wanted) {
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> wanted.test(AgentStatus.ask(agents().socket(host))));
    }

    /** Waits until the agent on one of these hosts has logged such a line. */
    void awaitLogLine(Pattern line, String... hosts) {
        await("a line like " + line)
                .atMost(TIMEOUT)
                .until(() -> Stream.of(hosts)
                        .anyMatch(host -> !agents().agent(host).lines(line).isEmpty()));
    }

    @Override
    public void beforeEach(ExtensionContext test) {
        classStore = test.getParent().map(parent -> parent.getStore(Namespace.GLOBAL));
    }

    @Override
    public void afterEach(ExtensionContext test) {
        if (test.getExecutionException().isPresent()) {
            System.err.println("=== " + test.getDisplayName() + " failed; addresses:");
            lab.ifPresent(each -> System.err.println(each.timeline().describe(openedAt)));
            agents.ifPresent(each -> System.err.println(each.diagnostics()));
        }
        if (!shared) {
            close();
        } else if (test.getExecutionException().isPresent()) {
            classStore.orElseThrow().remove(ClusterExtension.class);
            close();
        }
    }

    @Override
    public void close() {
        agents.ifPresent(Agents::close);
        lab.ifPresent(Laboratory::close);
    }
}
