package flip.lab.faults.twin;

import static com.google.common.base.Preconditions.checkState;
import static flip.lab.faults.twin.Fault.Kind.CABLE;
import static flip.lab.faults.twin.Fault.Kind.CLOCK_STEP;
import static flip.lab.faults.twin.Fault.Kind.DEAD_SERVICE;
import static flip.lab.faults.twin.Fault.Kind.FLAPPING_SERVICE;

import com.google.common.collect.Range;
import com.google.common.io.Closer;
import com.google.common.util.concurrent.SimpleTimeLimiter;
import com.google.common.util.concurrent.Uninterruptibles;
import flip.lab.e2e.AgentStatus;
import flip.lab.e2e.Agents;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Host;
import flip.lab.e2e.Laboratory;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Repository;
import flip.lab.measure.Keepalived;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs steps under both programs at the same time, each on hosts and a segment of its own.
 *
 * <p>The faults begin when both pairs are healthy. They last until both programs serve steadily, or long enough for any
 * finding. Then they are repaired, and the return to health is watched, too.
 */
final class StepRunner implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_PERIOD = Duration.ofMillis(500);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration STEADY = Duration.ofSeconds(2);

    /** The default of {@code mature}, and a second. A younger agent is no full standby. */
    private static final Duration MATURE = Duration.ofSeconds(6);

    /** Time in which both programs have noticed any fault. */
    private static final Duration MIN_HOLD = Duration.ofSeconds(6);

    /** Longest wait before and after the repair. It covers keepalived's slowest failover, and a finding after that. */
    private static final Duration MAX_HOLD = Duration.ofSeconds(20);

    /** Time for which a slow arbiter or gateway works between two stalls. */
    private static final Duration BETWEEN_STALLS = Duration.ofMillis(200);

    private final Layout layout;
    private final ThirdVote thirdVote;
    private final Closer closer;
    private final Path folder;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Site keepalived;
    private final Site flip;
    private final Agents agents;
    private final Bucket bucket;
    private final List<String> voters = new ArrayList<>(Layout.SERVERS);
    private final List<Long> critical = new ArrayList<>();

    /** Servers whose program remembers the last step: a failed check, or a step of its clock. */
    private Set<String> stale = Set.of();

    private boolean started;

    private StepRunner(Layout layout, ThirdVote thirdVote, Path folder, Closer closer) throws IOException {
        this.layout = layout;
        this.thirdVote = thirdVote;
        this.closer = closer;
        this.folder = folder;
        Path script = Files.writeString(folder.resolve("notify"), Site.NOTIFY_SCRIPT);
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));

        Laboratory vrrpLab = openLab();
        Path vrrpFolder = folder.resolve("keepalived");
        Site.Launcher vrrp = (host, shell) ->
                Keepalived.startAfter(vrrpLab.host(host), shell, layout.file(host, script), vrrpFolder);
        keepalived = new Site(layout, vrrpLab, vrrp, vrrpFolder, script);
        closer.register(keepalived::close);

        Laboratory flipLab = openLab();
        Path conf = folder.resolve("witness.conf");
        bucket = new Bucket(flipLab.host(Site.THIRD), conf);
        closer.register(bucket::close);
        agents = Agents.of(flipLab, imported(flipLab, script));
        Site.Launcher agent =
                (host, shell) -> agents.startAfter(host, shell + " && export WITNESS_CONF='" + conf + "'");
        flip = new Site(
                layout, flipLab, agent, Files.createSymbolicLink(folder.resolve("flip"), agents.folder()), script);
        closer.register(flip::close);
        closer.register(() -> {
            threads.shutdownNow();
            Uninterruptibles.awaitTerminationUninterruptibly(threads);
        });
    }

    /** Builds the hosts, and imports the files. Files and logs go to the folder, which must be empty. */
    static StepRunner open(Layout layout, ThirdVote thirdVote, Path folder) throws IOException {
        Closer closer = Closer.create();
        try {
            return new StepRunner(layout, thirdVote, folder, closer);
        } catch (IOException | RuntimeException e) {
            closer.close();
            throw e;
        }
    }

    /**
     * Runs a step that has the files and the third vote of these hosts.
     *
     * @throws IllegalStateException if a pair does not become healthy, or a program ends by itself or does not stop
     */
    Outcome run(Step step) throws IOException {
        Set<String> fakeClocks = step.servers(CLOCK_STEP);
        keepalived.fakeClocksOf(fakeClocks);
        flip.fakeClocksOf(fakeClocks);
        if (started) {
            Layout.SERVERS.stream()
                    .filter(it -> stale.contains(it) || fakeClocks.contains(it))
                    .forEach(this::restart);
        } else {
            startPairs();
        }
        stale = step.servers(CLOCK_STEP, CABLE, DEAD_SERVICE, FLAPPING_SERVICE);
        bringHome();
        return causeFaults(step);
    }

    /** Returns whether another step can follow on these hosts. That saves most of its processor time. */
    boolean canGoOnWith(Step next) {
        return next.layout() == layout && next.thirdVote() == thirdVote;
    }

    @Override
    public void close() throws IOException {
        closer.close();
    }

    private Laboratory openLab() {
        // The laboratory's own client is not judged here, so it asks rarely.
        Laboratory lab =
                Laboratory.open(List.of(Layout.LB1, Layout.LB2, Site.THIRD), layout.addresses(), Duration.ofHours(1));
        closer.register(lab::close);
        return lab;
    }

    private ClusterFile imported(Laboratory lab, Path script) throws IOException {
        Path out = folder.resolve("flip.json");
        List<String> words = new ArrayList<>(List.of(Repository.launcher().toString(), "import", "keepalived"));
        for (String server : Layout.SERVERS) {
            words.add(Files.writeString(folder.resolve(server + ".conf"), layout.file(server, script))
                    .toString());
        }
        Layout.SERVERS.forEach(
                server -> words.add(server + "=" + lab.host(server).ip()));
        String third = lab.host(Site.THIRD).ip();
        words.addAll(
                switch (thirdVote) {
                    case ARBITER -> List.of("--arbiter", Site.THIRD + "=" + third);
                    case STORE -> List.of("--witness", "s3");
                    case GATEWAY -> List.of("--witness", "gateway=" + third);
                });
        words.addAll(List.of("-o", out.toString()));
        // The import also exits with 2 when it has written the file with notes.
        String notes =
                Command.attempt("", START_TIMEOUT, words.toArray(String[]::new)).output();
        checkState(Files.exists(out), "flip import has failed: %s", notes);
        Files.writeString(folder.resolve("import.log"), notes);
        return ClusterFile.of(Files.readString(out)).withScripts(folder.resolve("scripts"));
    }

    private void startPairs() {
        Layout.SERVERS.forEach(flip::boot);
        if (thirdVote == ThirdVote.ARBITER) {
            voters.add(Site.THIRD);
            flip.startProgram(Site.THIRD);
        }
        Layout.SERVERS.forEach(keepalived::boot);
        started = true;
        awaitHealth();
    }

    private void restart(String server) {
        keepalived.restartProgram(server);
        flip.restartProgram(server);
        awaitHealth();
    }

    /** Throws unless both pairs serve, and flip is ready for the next fault. */
    void awaitHealth() {
        require("the pairs do not become healthy", () -> isSteady() && isHealthy());
    }

    private void bringHome() {
        require("the addresses do not reach their masters", () -> {
            if (!isSteady() || !isHealthy()) {
                return false;
            }
            boolean wasAtHome = isAtHome();
            if (layout == Layout.NOPREEMPT) {
                failBack();
            }
            return wasAtHome;
        });
    }

    private void failBack() {
        if (keepalived.owners().containsValue(Layout.LB2)) {
            keepalived.restartProgram(Layout.LB2);
        }
        Command.run(
                "curl",
                "-sS",
                "--fail-with-body",
                "--unix-socket",
                agents.socket(Layout.LB1).toString(),
                "-H",
                "Content-Type: application/json",
                "-d",
                "{\"command\": \"failback\"}",
                "http://localhost/v1/orders");
    }

    private Outcome causeFaults(Step step) throws IOException {
        long start = System.nanoTime();
        Instant startTime = Instant.now();
        var _ = bucket.takeWinner();
        List<CompletableFuture<Runnable>> faults = new ArrayList<>();
        for (Injector injector :
                List.of(new Injector(keepalived, delay -> () -> {}), new Injector(flip, this::slowThirdVote))) {
            step.faults()
                    .forEach(fault -> faults.add(CompletableFuture.supplyAsync(() -> injector.inject(fault), threads)));
        }
        require("a fault does not end", () -> faults.stream().allMatch(CompletableFuture::isDone));
        List<Runnable> repairs = faults.stream().map(CompletableFuture::join).toList();
        hold(MIN_HOLD, this::isSteady);

        Map<String, String> keepalivedOwners = keepalived.owners();
        Map<String, String> flipOwners = flip.owners();
        Optional<String> storeWinner = bucket.takeWinner();
        CompletableFuture.allOf(repairs.stream()
                        .map(it -> CompletableFuture.runAsync(it, threads))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        Duration repairedAt = Times.since(start);
        hold(STEADY, () -> true);
        // keepalived may end a split brain without an announcement. Its client's stale ARP entry would then hide
        // an outage of flip for 40 s.
        keepalived.lab().hosts().client().namespace().ip("neighbour", "flush", "all");
        hold(Duration.ZERO, () -> isSteady() && (layout == Layout.NOPREEMPT || isAtHome()) && isHealthy());
        // An outage that has begun late gets the time to become a finding.
        hold(Duration.ZERO, this::isSteady);

        Range<Long> window = Range.closed(start, System.nanoTime());
        Outcome outcome = new Outcome(
                step,
                repairedAt,
                storeWinner,
                keepalived.observe(window, List.of(), keepalivedOwners),
                flip.observe(window, critical, flipOwners));
        Files.writeString(
                folder.resolve("steps.log"),
                "began at %s: %s%n%nkeepalived%n%s%nflip%n%s%nall observations: %s%n%n"
                        .formatted(
                                startTime,
                                step,
                                keepalived.lab().timeline().describe(start),
                                flip.lab().timeline().describe(start),
                                outcome),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        return outcome;
    }

    private Runnable slowThirdVote(Duration delay) {
        Netns third = flip.lab().host(Site.THIRD).namespace();
        return switch (thirdVote) {
            case ARBITER -> repeat(() -> flip.pause(Site.THIRD, delay));
            case STORE -> {
                bucket.delay(delay);
                yield () -> bucket.delay(Duration.ZERO);
            }
            // The kernel answers for the gateway, and cannot be paused.
            case GATEWAY ->
                repeat(() -> {
                    third.ip("link", "set", Host.INTERFACE, "arp", "off");
                    Times.pass(delay);
                    third.ip("link", "set", Host.INTERFACE, "arp", "on");
                });
        };
    }

    /** Repeats a stall in the background, and returns the action that ends this. */
    private Runnable repeat(Runnable stall) {
        AtomicBoolean repaired = new AtomicBoolean();
        CompletableFuture<Void> loop = CompletableFuture.runAsync(
                () -> {
                    while (!repaired.get()) {
                        stall.run();
                        Times.pass(BETWEEN_STALLS);
                    }
                },
                threads);
        return () -> {
            repaired.set(true);
            loop.join();
        };
    }

    private void require(String failure, BooleanSupplier condition) {
        checkState(watchUntil(condition, START_TIMEOUT), "%s within %s", failure, Times.seconds(START_TIMEOUT));
    }

    private void hold(Duration atLeast, BooleanSupplier until) {
        long start = System.nanoTime();
        watchUntil(() -> Times.since(start).compareTo(atLeast) >= 0 && until.getAsBoolean(), MAX_HOLD);
    }

    /** Waits for a condition, and returns whether it came in time. Meanwhile notes what agents say in an outage. */
    private boolean watchUntil(BooleanSupplier condition, Duration limit) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (Times.since(start).compareTo(limit) > 0) {
                return false;
            }
            keepalived.checkPrograms();
            flip.checkPrograms();
            if (flip.owners().size() < layout.addresses().size()
                    && voters.stream()
                            .anyMatch(it -> says(it, status -> status.verdict().equals("critical")))) {
                critical.add(System.nanoTime());
            }
            Times.pass(POLL_PERIOD);
        }
        return true;
    }

    private boolean isSteady() {
        return keepalived.isSteadyFor(STEADY) && flip.isSteadyFor(STEADY);
    }

    private boolean isAtHome() {
        return Stream.of(keepalived, flip).allMatch(site -> site.owners().equals(layout.masters()));
    }

    /** Returns whether flip is ready for a fault. This only makes a step wait longer, and excuses nothing. */
    private boolean isHealthy() {
        return voters.stream()
                .allMatch(it -> says(
                        it,
                        status -> status.verdict().equals("healthy")
                                && status.failuresTolerated() == 1
                                && status.uptime().compareTo(MATURE) >= 0));
    }

    private boolean says(String voter, Predicate<AgentStatus> claim) {
        try {
            return claim.test(SimpleTimeLimiter.create(threads)
                    .callUninterruptiblyWithTimeout(() -> AgentStatus.ask(agents.socket(voter)), STATUS_TIMEOUT));
        } catch (ExecutionException | TimeoutException e) {
            // An agent that is off, still starts, or hangs, says nothing.
            return false;
        }
    }
}
