package flip.agent.health;

import flip.agent.hooks.HookContext;
import flip.membership.protocol.Fitness;
import flip.systems.Event;
import flip.systems.RunOutcome;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Program;
import flip.systems.catalog.Revision;
import flip.systems.catalog.SystemSpec;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/** Runs the health checks of the systems that this server carries. Only on the event loop. */
public final class HealthChecks {
    /** Source of what is checked without being configured. */
    private static final String HOST = "host";

    private record Key(String system, HealthCheck check) {}

    private final Map<Key, Future<?>> running = new HashMap<>();
    private final Map<String, SystemHealth> systems = new TreeMap<>();
    private final HttpsChecks https =
            new HttpsChecks(System.getenv().getOrDefault("FLIP_JAVA_OPTIONS", ""));
    private boolean begun;
    private Revision revision = Revision.FIRST;
    private final HookContext node;

    public HealthChecks(HookContext node) {
        this.node = node;
    }

    /** Starts the checks of a cluster spec, and ends all others. Unchanged ones go on. */
    public void use(ClusterSpec clusterSpec) {
        // An operator's failback ends the pause of a server that flapped.
        systems.forEach(
                (system, health) -> {
                    if (clusterSpec.revision().hasFailbackSince(revision, system)) {
                        health.endPause();
                    }
                });
        revision = clusterSpec.revision();
        Set<Key> ended = new HashSet<>(running.keySet());
        for (SystemSpec spec : clusterSpec.systems().values()) {
            for (HealthCheck check : spec.supervision().health()) {
                Key key = new Key(spec.name(), check);
                if (spec.servers().contains(node.self())) {
                    ended.remove(key);
                    running.computeIfAbsent(key, this::start);
                }
            }
        }
        for (Key key : ended) {
            Objects.requireNonNull(running.remove(key)).cancel(true);
            of(key.system()).forget(key);
        }
        if (running.keySet().stream().noneMatch(HealthChecks::isHttps)) {
            https.stop();
        }
        begun = true;
    }

    private Future<?> start(Key key) {

        // Otherwise another server may release data for one whose service does not run.
        Fitness unknown =
                key.check().failure() == Fitness.UNFIT && (!begun || of(key.system()).isUnfit())
                        ? Fitness.RISING
                        : Fitness.FALLING;
        of(key.system())
                .found(
                        key,
                        new Event.Checked(
                                key.system(), unknown, key.check() + ": not checked yet"));
        CheckState state = new CheckState(key.system(), key.check());
        return new RunningCheck(
                        key.check(), isHttps(key) ? https::prepare : Optional::empty, attempt(key))
                .begin(
                        failure ->
                                node.execute(
                                        () -> {
                                            if (running.containsKey(key)) {
                                                of(key.system()).found(key, state.tried(failure));
                                            }
                                        }));
    }

    private Supplier<Optional<String>> attempt(Key key) {
        HealthCheck check = key.check();
        if (isHttps(key)) {
            return () -> https.failure(check.target(), check.timeout());
        }
        return switch (check.kind()) {
            case COMMAND -> () -> command(key);
            case PLUGIN ->
                    () -> node.plugins().failure(check.target(), key.system(), check.timeout());
            default -> new BuiltInCheck(check)::failure;
        };
    }

    private static boolean isHttps(Key key) {
        return key.check().kind() == HealthCheck.Kind.HTTP
                && HttpGet.isSecure(key.check().target());
    }

    private Optional<String> command(Key key) {
        RunOutcome outcome =
                node.run(
                                new Program(key.check().words()),
                                "health",
                                key.system(),
                                node.firstDatum(key.system()),
                                List.of(),
                                key.check().timeout())
                        .join();
        return Optional.of(outcome.reason()).filter(reason -> !reason.isEmpty());
    }

    /** Takes what a look at the interfaces and drivers of this host has found, by system. */
    public void updateHostFindings(Map<String, Event.Checked> lacking) {
        lacking.forEach((system, finding) -> of(system).found(HOST, finding));
        systems.forEach(
                (system, health) -> {
                    if (!lacking.containsKey(system)) {
                        health.forget(HOST);
                    }
                });
    }

    private SystemHealth of(String system) {
        return systems.computeIfAbsent(
                system,
                it -> new SystemHealth(system, node::execute, node::submit, () -> isOwner(system)));
    }

    private boolean isOwner(String system) {
        return node.plan().owners(system).contains(node.self());
    }

    /** Reason of each check that does not pass. */
    public List<String> reasons() {
        return systems.values().stream().flatMap(SystemHealth::reasons).toList();
    }

    /** Ends all checks. */
    public void stop() {
        running.values().forEach(it -> it.cancel(true));
        running.clear();
        https.stop();
    }
}
