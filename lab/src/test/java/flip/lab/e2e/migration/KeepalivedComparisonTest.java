package flip.lab.e2e.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs a file under keepalived and then, imported, under flip. After each event, the owners and the scripts that ran
 * must be the same, unless a note has named the difference.
 */
@NeedsNamespaces
@Tag("long")
class KeepalivedComparisonTest {
    private static final List<String> ROUTERS = List.of("node1", "node2");
    private static final String GATEWAY = Hosts.NET + 200;
    private static final Set<String> WITH_STANDBY_FAULTS = Set.of("notify", "nopreempt", "sync-group");
    private static final String PRIORITY_NOTE = "without weights";
    private static final String WEIGHT_NOTE = "flip chooses node2, unlike keepalived";

    /** Longer than one check and one takeover by keepalived. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(4);

    /** Each fault hits the owner, unless its name says otherwise. */
    private enum Event {
        START,
        FAILED_CHECK_ON_STANDBY,
        PASSED_CHECK_ON_STANDBY,
        PULLED_CABLE_ON_STANDBY,
        PLUGGED_CABLE_ON_STANDBY,
        STOP_OF_STANDBY,
        START_OF_STANDBY,
        FAILED_CHECK,
        PASSED_CHECK,
        PULLED_CABLE,
        PLUGGED_CABLE,
        STOP
    }

    /** The owner of each address, and the sorted calls of scripts since the last event. */
    private record Outcome(List<String> owners, List<String> scripts) {}

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @TempDir
    private Path folder;

    private final Map<String, Daemon> daemons = new HashMap<>();
    private String notes = "";
    private String subject = "";
    private List<String> formerOwners = List.of();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "notify",
                "nopreempt",
                "equal",
                "weight",
                "small-weight",
                "reverse",
                "sync-group",
                "quotes",
                "route",
                "other-interface",
                "vmac"
            })
    void flipDoesWhatKeepalivedDoes(String name) throws IOException {
        Set<Event> events = EnumSet.allOf(Event.class);
        if (!WITH_STANDBY_FAULTS.contains(name)) {
            events.removeAll(EnumSet.range(Event.FAILED_CHECK_ON_STANDBY, Event.START_OF_STANDBY));
        }
        compare(name, events, false);
    }

    @ParameterizedTest
    @ValueSource(strings = {"notify", "nopreempt"})
    void soDoesAPairWithItsGatewayAsWitness(String name) throws IOException {
        compare(name, EnumSet.allOf(Event.class), true);
    }

    private void compare(String name, Set<Event> events, boolean isPair) throws IOException {
        Path file = prepare(name + ".conf", isPair);

        Map<Event, Outcome> expected = new EnumMap<>(Event.class);
        for (Event event : events) {
            cause(event, host -> startKeepalived(host, file));
            expected.put(event, awaitSettled());
        }
        ROUTERS.forEach(this::stop);
        ROUTERS.forEach(it -> fixture.host(it).namespace().killAll());
        boolean slowScriptEnded = Files.deleteIfExists(folder.resolve("finished"));
        System.out.println(name + " under keepalived: " + expected);
        if (notes.contains(WEIGHT_NOTE)) {
            Outcome moved = new Outcome(List.of("node2"), List.of());
            assertThat(expected.put(Event.FAILED_CHECK, moved)).isNotEqualTo(moved);
        }

        if (!isPair) {
            fixture.agents().start("arbiter");
        }
        for (Map.Entry<Event, Outcome> step : expected.entrySet()) {
            cause(step.getKey(), host -> fixture.agents().start(host));
            await(name + " after " + step.getKey())
                    .atMost(ClusterExtension.TIMEOUT)
                    .pollInterval(Duration.ofMillis(500))
                    .during(SETTLE_TIME)
                    .untilAsserted(() -> assertThat(comparable(observe())).isEqualTo(comparable(step.getValue())));
        }
        assertThat(Files.exists(folder.resolve("finished"))).isEqualTo(slowScriptEnded);
    }

    private Path prepare(String name, boolean isPair) throws IOException {
        Path resources = Repository.root().resolve("lab/src/test/resources/keepalived");
        for (String each : List.of(name, "common.inc", "probe")) {
            Files.copy(resources.resolve(each), folder.resolve(each), StandardCopyOption.COPY_ATTRIBUTES);
        }
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.setPosixFilePermissions(
                Files.createFile(folder.resolve("log")), PosixFilePermissions.fromString("rw-rw-rw-"));
        Path target = folder.resolve("flip.json");
        notes = isPair
                ? ImportTest.runImport("keepalived", folder.resolve(name), target, "--witness", "gateway=" + GATEWAY)
                : ImportTest.runImport("keepalived", folder.resolve(name), target);
        ClusterFile imported = ClusterFile.of(Files.readString(target)).withScripts(folder.resolve("scripts"));
        imported.json().addProperty("mature", 0);
        imported.json().addProperty("ping_timeout", "4 s"); // The machine may be loaded.
        List<String> servers = isPair ? ROUTERS : List.of("node1", "node2", "arbiter");
        fixture.cluster(servers, List.of(ClusterExtension.FIRST), hosts -> imported);
        if (isPair) {
            fixture.lab().hosts().visitor("gateway", 200);
        }
        fixture.segment().secondNetwork(fixture.lab().hosts().servers());
        return folder.resolve(name);
    }

    private Daemon startKeepalived(String host, Path file) {
        Path prefix = folder.resolve(host);
        Daemon daemon = Daemon.start(
                fixture.host(host),
                List.of(
                        "/usr/sbin/keepalived",
                        "-nlP",
                        "--config-id=" + host,
                        "--use-file=" + file,
                        "--pid=" + prefix + ".pid",
                        "--vrrp_pid=" + prefix + ".vrrp.pid"),
                Map.of(),
                folder.resolve(host + ".out"));
        // Otherwise the second router might be master for a moment.
        Pattern ready = Pattern.compile(host.equals("node1") ? "MASTER STATE" : "BACKUP STATE");
        assertThat(daemon.awaitLine(ready, ClusterExtension.TIMEOUT)).isTrue();
        return daemon;
    }

    private void cause(Event event, Function<String, Daemon> start) throws IOException {
        formerOwners = observe().owners();
        Files.writeString(folder.resolve("log"), "");
        switch (event) {
            case START -> ROUTERS.forEach(it -> daemons.put(it, start.apply(it)));
            case FAILED_CHECK, FAILED_CHECK_ON_STANDBY -> {
                subject = event == Event.FAILED_CHECK ? formerOwners.get(0) : standby();
                Files.createFile(folder.resolve(subject + ".broken"));
            }
            case PASSED_CHECK, PASSED_CHECK_ON_STANDBY -> Files.delete(folder.resolve(subject + ".broken"));
            case PULLED_CABLE, PULLED_CABLE_ON_STANDBY -> {
                subject = event == Event.PULLED_CABLE ? formerOwners.get(0) : standby();
                fixture.segment().pullCable(fixture.host(subject));
            }
            case PLUGGED_CABLE, PLUGGED_CABLE_ON_STANDBY -> fixture.segment().plugCable(fixture.host(subject));
            case STOP_OF_STANDBY -> stop(standby());
            case START_OF_STANDBY -> daemons.put(standby(), start.apply(standby()));
            case STOP -> stop(formerOwners.get(0));
        }
    }

    private String standby() {
        return ROUTERS.get(1 - ROUTERS.indexOf(formerOwners.get(0)));
    }

    private void stop(String host) {
        Daemon daemon = daemons.remove(host);
        if (daemon != null) {
            daemon.signal(Daemon.TERM);
            assertThat(daemon.awaitEnd(ClusterExtension.TIMEOUT)).isTrue();
        }
    }

    /** Waits until one router has the addresses, and nothing changes any more. */
    private Outcome awaitSettled() throws IOException {
        Deque<Outcome> previous = new ArrayDeque<>(List.of(observe()));
        return await().atMost(ClusterExtension.TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .during(SETTLE_TIME)
                .until(this::observe, now -> {
                    previous.add(now);
                    return previous.remove().equals(now)
                            && Set.copyOf(now.owners()).size() == 1;
                });
    }

    private Outcome observe() throws IOException {
        List<String> owners = new ArrayList<>();
        for (String host : ROUTERS) {
            fixture.host(host)
                    .namespace()
                    .ip("-o", "address", "show", "to", "192.168.0.0/24")
                    .lines()
                    .forEach(it -> owners.add(host));
        }
        return new Outcome(
                owners,
                Files.readAllLines(folder.resolve("log")).stream().sorted().toList());
    }

    /** Leaves out what the notes name: the priority. */
    private Outcome comparable(Outcome outcome) {
        return new Outcome(
                outcome.owners(),
                outcome.scripts().stream()
                        .map(it -> notes.contains(PRIORITY_NOTE) ? it.replaceFirst("\\[\\d+]$", "") : it)
                        .toList());
    }
}
