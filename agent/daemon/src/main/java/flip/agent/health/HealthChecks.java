package flip.agent.health;

import flip.agent.helper.https.HttpGet;
import flip.agent.hooks.HookContext;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Message;
import flip.systems.Event;
import flip.systems.RunOutcome;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Program;
import flip.systems.command.NewCheck;
import flip.systems.placement.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Runs the health checks of the systems that this server carries. The node judges the results. Only on the event loop.
 */
public final class HealthChecks {

    /** Longest time for {@link #tryOnce}. An operator waits. */
    private static final Duration TRIAL_TIMEOUT = Duration.ofSeconds(10);

    /** Time between the first tries of two checks. Tries that began together would each need a thread. */
    private static final Duration STAGGER = Duration.ofMillis(1);

    private record Key(String system, HealthCheck check) {}

    private final Map<Key, RunningCheck> running = new HashMap<>();

    /** Present while there is an https check. */
    private Optional<HttpsChecks> https = Optional.empty();

    private Optional<ConfigVersion> inUse = Optional.empty();
    private final HookContext node;

    public HealthChecks(HookContext node) {
        this.node = node;
    }

    /** Starts the checks of a plan, and ends all others. Unchanged ones go on. */
    public void use(Plan plan) {
        Optional<ConfigVersion> version = Optional.of(plan.view().configVersion());
        if (version.equals(inUse)) {
            return;
        }
        inUse = version;
        Set<Key> ended = new HashSet<>(running.keySet());
        Duration delay = Duration.ZERO;
        for (String system : plan.systemNames()) {
            for (HealthCheck check : plan.healthChecks(system, node.self())) {
                Key key = new Key(system, check);
                ended.remove(key);
                if (!running.containsKey(key)) {
                    running.put(key, start(key, delay));
                    delay = delay.plus(STAGGER);
                }
            }
        }
        for (Key key : ended) {
            Objects.requireNonNull(running.remove(key)).stop();
        }
        if (running.keySet().stream().noneMatch(HealthChecks::isHttps)) {
            stopHttps();
        }
    }

    private RunningCheck start(Key key, Duration delay) {
        long id = key.check().id();
        RunningCheck check = prepare(key);
        check.start(delay, failure -> node.submit(new Event.Probed(key.system(), id, failure)));
        return check;
    }

    private RunningCheck prepare(Key key) {
        return new RunningCheck(key.check(), isHttps(key) ? https()::prepare : Optional::empty, attempt(key));
    }

    /**
     * Tries new checks once, side by side, and returns those that fail. Any thread may call this. A try that has not
     * ended after {@link #TRIAL_TIMEOUT} has failed.
     *
     * @param context has the plan of the new configuration
     */
    public static List<Message.FailedCheck> tryOnce(HookContext context, List<NewCheck> checks)
            throws InterruptedException {
        HealthChecks trial = new HealthChecks(context);
        List<RunningCheck> tries = checks.stream()
                .map(it -> trial.prepare(new Key(it.spec().name(), it.check())))
                .toList();
        try {
            List<CompletableFuture<Optional<String>>> results =
                    tries.stream().map(RunningCheck::tryOnce).toList();
            long endNanos = System.nanoTime() + TRIAL_TIMEOUT.toNanos();
            List<Message.FailedCheck> failed = new ArrayList<>();
            for (int at = 0; at < checks.size(); at++) {
                NewCheck check = checks.get(at);
                await(results.get(at), endNanos)
                        .ifPresent(why ->
                                failed.add(new Message.FailedCheck(check.spec().name(), check.index(), why)));
            }
            return failed;
        } finally {
            tries.forEach(RunningCheck::stop);
            trial.stop();
        }
    }

    private static Optional<String> await(Future<Optional<String>> result, long endNanos) throws InterruptedException {
        try {
            return result.get(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return Optional.of("no answer within the " + TRIAL_TIMEOUT.toSeconds() + " s of this trial");
        } catch (ExecutionException e) {
            throw new AssertionError("a try has a reason for each failure", e);
        }
    }

    private Supplier<Optional<String>> attempt(Key key) {
        HealthCheck check = key.check();
        if (isHttps(key)) {
            HttpsChecks shared = https();
            return () -> shared.failure(check.target(), check.http(), check.timeout());
        }
        return switch (check.kind()) {
            case COMMAND -> () -> command(key);
            case PLUGIN -> () -> node.plugins().failure(check.target(), key.system(), check.timeout());
            default -> new BuiltInCheck(check)::failure;
        };
    }

    private static boolean isHttps(Key key) {
        return key.check().kind() == HealthCheck.Kind.HTTP
                && HttpGet.isSecure(key.check().target());
    }

    private Optional<String> command(Key key) {
        RunOutcome outcome = node.run(
                        new Program(key.check().words()),
                        key.check().user(),
                        "health",
                        key.system(),
                        node.firstDatum(key.system()),
                        List.of(),
                        key.check().timeout())
                .join();
        return Optional.of(outcome.reason()).filter(reason -> !reason.isEmpty());
    }

    /** Ends all checks. */
    public void stop() {
        running.values().forEach(RunningCheck::stop);
        running.clear();
        stopHttps();
    }

    private HttpsChecks https() {
        if (https.isEmpty()) {
            https = Optional.of(new HttpsChecks());
        }
        return https.orElseThrow();
    }

    private void stopHttps() {
        https.ifPresent(HttpsChecks::close);
        https = Optional.empty();
    }
}
