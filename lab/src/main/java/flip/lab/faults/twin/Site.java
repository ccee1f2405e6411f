package flip.lab.faults.twin;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.DirectProber;
import flip.lab.e2e.Laboratory;
import flip.lab.e2e.Netns;
import flip.lab.faults.FakeClock;
import flip.lab.measure.Contenders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Half of the twin: two servers with HAProxy and a failover program, a third host, and a client. */
final class Site implements AutoCloseable {
    static final String THIRD = "third";
    static final String HAPROXY = "/usr/sbin/haproxy";

    /** The notify script of both sites. Its time is that of this machine, also on a host whose clock was stepped. */
    static final String NOTIFY_SCRIPT = """
            #!/bin/sh
            unset LD_PRELOAD
            echo "$(date +%s%3N) $2 $3" >>"$0.$(ip netns identify)"
            """;

    private static final Duration PROBE_PERIOD = Duration.ofMillis(20);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Starts a failover program on a host, after shell commands that set its environment. */
    interface Launcher {
        Daemon startAfter(String host, String shell);
    }

    private final Laboratory lab;
    private final Launcher launcher;
    private final Path folder;
    private final Path notifyScript;
    private final DirectProber prober;
    private final Map<String, WebClient> clients = new TreeMap<>();
    private final Map<String, Daemon> programs = new ConcurrentHashMap<>();
    private final Map<String, Daemon> services = new ConcurrentHashMap<>();
    private final Map<String, RangeSet<Long>> running = new TreeMap<>();
    private Set<String> fakeClocks = Set.of();

    /** Begins to watch the hosts. Nothing runs on them yet. */
    Site(Layout layout, Laboratory lab, Launcher launcher, Path folder, Path notifyScript) throws IOException {

        this.lab = lab;
        this.launcher = launcher;
        this.folder = Files.createDirectories(folder);
        this.notifyScript = notifyScript;
        Files.writeString(folder.resolve("haproxy.cfg"), """
                global
                    maxconn 500
                    nbthread 1
                frontend web
                    mode http
                    bind :80
                    timeout client 5m
                    http-request return status 200 content-type text/plain string "%s${SERVER}\\n"
                """.formatted(WebClient.ANSWER));
        prober = DirectProber.open(lab.hosts(), layout.addresses(), PROBE_PERIOD);
        layout.addresses()
                .forEach(it -> clients.put(it, WebClient.start(lab.hosts().client(), it)));
    }

    Laboratory lab() {
        return lab;
    }

    void boot(String server) {
        lab.host(server).boot();
        startService(server);
        startProgram(server);
    }

    void crash(String server) {
        ended(server);
        lab.host(server).crash();
        // The kernel of a real host would forget the tables of flip's kernel leases.
        lab.host(server).namespace().run("nft", "flush", "ruleset");
    }

    void shutDown(String server) {
        stopProgram(server);
        crash(server);
    }

    /**
     * Gives these servers libfaketime from their next start on. It slows each reading of a clock, so no others get it.
     */
    synchronized void fakeClocksOf(Set<String> servers) {
        fakeClocks = Set.copyOf(servers);
    }

    void restartProgram(String server) {
        stopProgram(server);
        startProgram(server);
    }

    synchronized void startProgram(String host) {
        String shell = "export no_proxy='*'";
        if (fakeClocks.contains(host)) {
            shell += " && " + FakeClock.environment(clock(host));
        }
        programs.put(host, launcher.startAfter(host, shell));
        uptime(host).add(Range.atLeast(System.nanoTime()));
    }

    void stopProgram(String server) {
        Daemon program = Contenders.running(programs, server);
        ended(server);
        program.signal(Daemon.TERM);
        checkState(program.awaitEnd(TIMEOUT), "the program on %s does not stop", server);
    }

    private synchronized void ended(String host) {
        checkPrograms();
        programs.remove(host);
        uptime(host).remove(Range.atLeast(System.nanoTime()));
    }

    private RangeSet<Long> uptime(String host) {
        return running.computeIfAbsent(host, it -> TreeRangeSet.create());
    }

    /** Throws if a program has ended that no fault has ended. */
    synchronized void checkPrograms() {
        programs.forEach(
                (host, it) -> checkState(it.isRunning(), "%s has ended by itself on %s", folder.getFileName(), host));
    }

    void startService(String server) {
        List<String> command =
                List.of(HAPROXY, "-db", "-f", folder.resolve("haproxy.cfg").toString());
        services.put(
                server,
                Daemon.start(lab.host(server), command, Map.of("SERVER", server), folder.resolve("haproxy.log")));
        long start = System.nanoTime();
        while (lab.host(server).namespace().run("ss", "-Hltn", "sport = 80").isBlank()) {
            checkState(Times.since(start).compareTo(TIMEOUT) < 0, "HAProxy does not listen on %s", server);
            Times.pass(PROBE_PERIOD);
        }
    }

    void killService(String server) {
        Contenders.running(services, server).kill();
    }

    /** Stops all processes of a host for that time. Its kernel goes on. */
    void pause(String host, Duration time) {
        List<Integer> processes = lab.host(host).namespace().processes();
        processes.forEach(it -> Netns.signal(it, Daemon.STOP));
        Times.pass(time);
        processes.forEach(it -> Netns.signal(it, Daemon.CONTINUE));
    }

    void stepClock(String server, Duration by) {
        FakeClock.step(clock(server), String.format(Locale.ROOT, "%+.3f", by.toMillis() / 1000.0));
    }

    private Path clock(String server) {
        return folder.resolve(server + ".clock");
    }

    /** Returns the server that now answers the client, for each address that has one. */
    Map<String, String> owners() {
        Map<String, String> owners = new TreeMap<>();
        clients.forEach((address, client) -> client.server().ifPresent(it -> owners.put(address, it)));
        return owners;
    }

    boolean isSteadyFor(Duration time) {
        return clients.values().stream().allMatch(client -> client.isSteadyFor(time));
    }

    /** Returns what was seen in a window of {@link System#nanoTime}, with the two facts that only the caller has. */
    synchronized Observation observe(Range<Long> window, List<Long> critical, Map<String, String> ownersBeforeRepair)
            throws IOException {
        long start = window.lowerEndpoint();
        return new Observation(
                within(window, Maps.transformValues(clients, WebClient::silences)),
                within(
                        window,
                        Maps.toMap(
                                clients.keySet(), it -> prober.serving().overlaps(it, start, window.upperEndpoint()))),
                lab.timeline().since(start).stream().anyMatch(change -> clients.containsKey(change.address())),
                within(window, clients.values().stream().flatMap(client -> client.losses().stream())),
                scriptsSince(start),
                within(window, running),
                within(window, critical.stream()),
                ownersBeforeRepair,
                owners());
    }

    private static List<Duration> within(Range<Long> window, Stream<Long> moments) {
        return moments.filter(window)
                .sorted()
                .map(it -> Duration.ofNanos(it - window.lowerEndpoint()))
                .toList();
    }

    private static Map<String, ImmutableRangeSet<Duration>> within(
            Range<Long> window, Map<String, RangeSet<Long>> sets) {
        long start = window.lowerEndpoint();
        return ImmutableMap.copyOf(Maps.transformValues(
                sets,
                set -> ImmutableRangeSet.unionOf(set.subRangeSet(window).asRanges().stream()
                        .map(it -> Range.closedOpen(
                                Duration.ofNanos(it.lowerEndpoint() - start),
                                Duration.ofNanos(it.upperEndpoint() - start)))
                        .toList())));
    }

    private List<Observation.Script> scriptsSince(long start) throws IOException {
        long startMillis = System.currentTimeMillis() - Times.since(start).toMillis();
        List<Observation.Script> scripts = new ArrayList<>();
        for (String server : Layout.SERVERS) {
            Path log = Path.of(notifyScript + "." + lab.host(server).namespace().name());
            for (String line : Files.exists(log) ? Files.readAllLines(log) : List.<String>of()) {
                String[] words = line.split(" ", -1);
                scripts.add(new Observation.Script(
                        Duration.ofMillis(Long.parseLong(words[0]) - startMillis), server, words[1], words[2]));
            }
        }
        return scripts.stream()
                .filter(it -> !it.at().isNegative())
                .sorted(Comparator.comparing(Observation.Script::at))
                .toList();
    }

    /** Stops watching. The programs end with their laboratory. */
    @Override
    public void close() {
        clients.values().forEach(WebClient::close);
        prober.close();
    }
}
