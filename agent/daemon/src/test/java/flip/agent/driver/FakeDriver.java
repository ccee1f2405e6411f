package flip.agent.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ImmutableSortedMap;
import flip.agent.script.ScriptResolver;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A driver in shell that writes down what it hears, in a folder of its own. */
public final class FakeDriver implements AutoCloseable {
    public static final String NAME = "fake";

    /** The datum says how the driver should treat a request. */
    private static final String SCRIPT = """
            #!/bin/sh
            here=${0%/*}
            echo "$1" >>"$here/locks"
            echo $$ >>"$here/pids"
            pwd -P >"$here/folder"
            [ ! -e "$here/mute" ] || read -r line
            [ ! -e "$here/broken" ] || exit 3
            [ ! -e "$here/late" ] || sleep 0.7
            [ ! -e "$here/waits" ] || for i in $(seq 40); do echo waiting 4711; sleep 0.1; done
            [ ! -e "$here/waited" ] || { echo waiting 4711; read -r line; }
            echo "hello $(cat "$here/version" 2>/dev/null || echo 1) kernel_lease=none$(sed 's/^/ /' "$here/words" 2>/dev/null)"
            while read -r id verb system datum config; do
                echo "$id $verb $system $datum $config" >>"$here/heard"
                case "$verb $datum" in
                clock*) [ ! -e "$here/noclock" ] || { echo "$id failed what clock"; continue; }
                    read -r up idle </proc/uptime; echo "$id ok ${up%.*}${up#*.}0" ;;
                'alive hangs') while :; do sleep 1; done ;;
                'alive held') while [ ! -e "$here/go" ]; do sleep 0.02; done; echo "$id ok" ;;
                'alive naps') sleep 2; echo "$id ok" ;;
                'alive dies') exit 3 ;;
            'alive throws') printf 'Error: first\\n\\tat it\\nError: second\\n\\t... 11 more\\n' >&2; exit 1 ;;
            'alive buggy') echo 'flip-internal-error: a bug' >&2; echo "$id ok" ;;
                'down sticks') [ -e "$here/stuck" ] || { : >"$here/stuck"; while :; do sleep 1; done; }; echo "$id ok" ;;
                'down toils') (sleep 1; : >"$here/toiled") & until [ -e "$here/toiled" ]; do :; done; echo "$id ok" ;;
                'down watches') [ -e "$here/stuck" ] || { : >"$here/stuck"; printf flip-watch >/proc/$$/comm
                    (sleep 1; : >"$here/toiled") & until [ -e "$here/toiled" ]; do :; done; }; echo "$id ok" ;;
                'alive silent') ;;
                *unleased) echo "$id unleased it is over" ;;
                *fails) echo "$id failed no such interface" ;;
                'alive removed') echo "$id ok"; echo "lost $system $datum" ;;
                'alive late') echo "$id ok"; echo "released $system" ;;
                'alive stuck') echo "$id ok"; echo "unreleased $system $datum it is busy" ;;
                'alive floods') echo "$id ok"; yes 'what is this' ;;
                'alive greets') echo "$id ok"; yes "$(printf 'hello 1\\nwaiting 7')" ;;
                'alive odd') printf '%s failed no\\r\\302\\205such\\r\\n' "$id" ;;
                'alive babbles') echo 'what is this'; echo "$id ok" ;;
                will*) [ -e "$here/unwilling" ] || echo "$id ok" ;;
                nowill*) [ -e "$here/stubborn" ] || echo "$id ok" ;;
                alive*|down*) echo "$id ok" ;;
                esac
            done
            [ ! -e "$here/slow" ] || sleep 2
            echo end >>"$here/heard"
            """;

    public static final Duration TIMEOUT = Duration.ofSeconds(20);
    static final Duration EXIT_TIMEOUT = Duration.ofSeconds(1);

    final Path folder;
    public final DriverRegistry drivers;
    final Queue<String> lost = new ConcurrentLinkedQueue<>();
    ImmutableSortedMap<String, String> environment = ImmutableSortedMap.of();
    private final AtomicLong ids = new AtomicLong();

    public FakeDriver(Path folder, Duration helloLimit) throws IOException {
        this(folder, new DriverTimeouts(helloLimit, TIMEOUT, EXIT_TIMEOUT));
    }

    FakeDriver(Path folder, DriverTimeouts timeouts) throws IOException {
        this.folder = folder;
        Path script = Files.writeString(folder.resolve(NAME), SCRIPT);
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
        drivers = new DriverRegistry(
                new ScriptResolver(List.of(folder)), Files.createDirectories(folder.resolve("data")), timeouts);
    }

    FakeDriver with(String file, String text) throws IOException {
        Files.writeString(folder.resolve(file), text);
        return this;
    }

    /** Lets a blocked driver go on. */
    void goesOn() {
        try {
            with("go", "");
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** A run by it. */
    public Run asked(Verb verb, String system, String datum, Duration limit) {
        return asked(verb, system, datum, limit, limit);
    }

    /** A run by it, of which one that does not answer soon is replaced. */
    Run asked(Verb verb, String system, String datum, Duration limit, Duration answerLimit) {
        return new Run(
                ids.incrementAndGet(),
                system,
                datum,
                verb,
                new ResourceAgent.Driver(NAME),
                "{\"a\":1}",
                environment,
                limit,
                answerLimit,
                Supervision.NONE);
    }

    /** Nothing is taken without one. */
    void lease(String system, Duration length) {
        drivers.renew(NAME, system, System.nanoTime() + length.toNanos());
    }

    CompletableFuture<RunOutcome> start(Run run) {
        CompletableFuture<RunOutcome> runOutcome = new CompletableFuture<>();
        drivers.run(run, runOutcome::complete, reason -> lost.add(run.system() + " " + run.datum() + ": " + reason));
        return runOutcome;
    }

    RunOutcome alive(String system, String datum) {
        return ended(start(asked(Verb.ALIVE, system, datum, TIMEOUT)));
    }

    RunOutcome down(String system, String datum) {
        return ended(start(asked(Verb.DOWN, system, datum, TIMEOUT)));
    }

    static RunOutcome ended(CompletableFuture<RunOutcome> runOutcome) {
        return runOutcome.orTimeout(60, TimeUnit.SECONDS).join();
    }

    /** The lines that it heard, without numbers; the question for its clock only once. */
    public List<String> heard() {
        Set<String> clock = new HashSet<>();
        return lines("heard").stream()
                .map(line -> line.replaceFirst("^\\d+ ", "").strip())
                .filter(line -> !line.equals("clock") || clock.add(line))
                .toList();
    }

    List<Long> pids() {
        return lines("pids").stream().map(Long::valueOf).toList();
    }

    /** Lock files, one for each start. */
    List<String> locks() {
        return lines("locks");
    }

    public void awaitHeard(String line) {
        await(line).atMost(TIMEOUT).until(() -> heard().contains(line));
    }

    private List<String> lines(String file) {
        try {
            Path path = folder.resolve(file);
            return Files.exists(path) ? Files.readAllLines(path, UTF_8) : List.of();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        drivers.close();
    }

    /** Reason why a run failed, or did not start. */
    static String reason(RunOutcome runOutcome) {
        return runOutcome instanceof RunOutcome.NotStarted missing
                ? missing.reason()
                : ((RunOutcome.Failed) runOutcome).reason();
    }
}
