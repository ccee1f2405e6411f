package flip.agent.health;

import com.google.common.primitives.Ints;
import flip.agent.driver.DriverMessage;
import flip.agent.driver.DriverProcess;
import flip.agent.driver.DriverTimeouts;
import flip.agent.driver.ResidentProgram;
import flip.agent.driver.Supervisor;
import flip.agent.helper.https.HttpsWorker;
import flip.agent.helper.https.TlsTrust;
import flip.agent.os.Threads;
import flip.agent.process.HelperLauncher;
import flip.agent.script.ProcessThreads;
import flip.systems.catalog.HttpOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The https checks of this host, which share a process of their own. Whoever answers for a target feeds Java's parsers
 * of certificates, and one answer can fill any heap. So the agent itself never speaks TLS. Thread-safe.
 */
final class HttpsChecks implements AutoCloseable {
    private static final String NAME = "the process for https";

    /** Time for the start, and for an answer after its timeout. Then the process is killed. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /**
     * Starts of the system properties for TLS, certificates and name look-ups. Others may claim what only one process
     * can have, such as the port of JMX.
     */
    private static final List<String> INHERITED_PROPERTIES = List.of(
            "com.redhat.fips",
            "com.sun.net.",
            "com.sun.security.",
            "https.",
            "java.net.",
            "java.security.properties",
            "java.security.egd",
            "javax.net.",
            "jdk.net.",
            "jdk.security.",
            "jdk.tls.",
            "jsse.",
            "sun.net.",
            "sun.security.");

    private final ProcessThreads threads = new ProcessThreads("flip-https");
    private final Supervisor<Protocol> supervisor;

    /** Makes checks that start the helper of this process at their first try. */
    HttpsChecks() {
        this(HelperLauncher.command("https"), HelperLauncher.environment(), System.getProperties());
    }

    /**
     * The same with another launcher.
     *
     * @param launcher {@code bin/flip helper https}
     * @param properties system properties of the agent
     */
    HttpsChecks(List<String> launcher, Map<String, String> variables, Properties properties) {
        Map<String, String> inherited = new TreeMap<>();
        for (String name : properties.stringPropertyNames()) {
            if (INHERITED_PROPERTIES.stream().anyMatch(name::startsWith)) {
                inherited.put(name, properties.getProperty(name));
            }
        }
        Map<String, String> environment = new HashMap<>(variables);
        environment.putAll(HttpsWorker.environment(inherited));
        supervisor = new Supervisor<>(
                NAME,
                new Protocol(),
                () -> DriverProcess.start(launcher, environment),
                new DriverTimeouts(TIMEOUT, TIMEOUT, DriverTimeouts.DEFAULT.exit()),
                threads);
    }

    /** Starts the process if none runs, and waits for it. Returns why that fails. */
    Optional<String> prepare() {
        return supervisor.query(Protocol::started).join();
    }

    /** Returns why a check fails; empty if it passes. An interrupt does not end the wait. */
    Optional<String> failure(String url, HttpOptions options, Duration timeout) {
        return supervisor.query(it -> it.ask(url, options, timeout)).join();
    }

    /** Ends the process for good. The event loop calls this, so it does not wait. */
    @Override
    public void close() {
        supervisor.close(Protocol::close).ifPresent(process -> Threads.POOL.execute(process::kill));
        threads.shutdown();
    }

    /** The side of the agent in the protocol of {@link HttpsWorker}. Each result is the reason of a failure. */
    private static final class Protocol implements ResidentProgram {
        private record Request(HttpOptions options, long dueNanos, CompletableFuture<Optional<String>> result) {}

        private enum State {
            /** No try needs a process yet. */
            IDLE,
            /** Tries wait for a process. */
            STARTING,
            READY,
            /** Two starts in a row have failed. Tries fail at once, and the supervisor backs off. */
            FAILING,
            CLOSED
        }

        private final Map<Long, Request> requests = new HashMap<>();
        private final List<Directive> directives = new ArrayList<>();
        private State state = State.IDLE;
        private CompletableFuture<Optional<String>> start = new CompletableFuture<>();
        private String lastExit = NAME + " has ended";
        private long lastId;
        private int failedStarts;

        CompletableFuture<Optional<String>> started() {
            if (state == State.IDLE) {
                state = State.STARTING;
                start = new CompletableFuture<>();
            }
            return switch (state) {
                case IDLE, STARTING -> start;
                case READY -> CompletableFuture.completedFuture(Optional.empty());
                case FAILING, CLOSED -> CompletableFuture.completedFuture(Optional.of(lastExit));
            };
        }

        CompletableFuture<Optional<String>> ask(String url, HttpOptions options, Duration timeout) {
            if (state != State.READY) {
                return CompletableFuture.completedFuture(Optional.of(lastExit));
            }
            Request request = new Request(
                    options, System.nanoTime() + timeout.plus(TIMEOUT).toNanos(), new CompletableFuture<>());
            requests.put(++lastId, request);
            TlsTrust trust = new TlsTrust(options.caFile(), options.insecure());
            directives.add(new Directive.Send(HttpsWorker.request(lastId, url, trust, timeout)));
            return request.result();
        }

        void close() {
            onExit(NAME + " was stopped");
            state = State.CLOSED;
        }

        @Override
        public Demand demand() {
            return switch (state) {
                case IDLE, READY, CLOSED -> Demand.OPTIONAL;
                // A hostile target can end the process again and again. The other checks must not wait for long.
                case STARTING -> Demand.RUN_SOON;
                case FAILING -> Demand.RUN;
            };
        }

        @Override
        public void onHello(String words, long nowNanos) {
            state = State.READY;
            failedStarts = 0;
            directives.add(new Directive.Ready());
            start.complete(Optional.empty());
        }

        @Override
        public boolean onMessage(DriverMessage message, long nowNanos) {
            if (!(message instanceof DriverMessage.Answer answer)) {
                return false;
            }
            Request request = requests.remove(answer.number());
            if (request == null) {
                return false;
            }
            Integer status = answer.ok() ? Ints.tryParse(answer.rest()) : null;
            request.result()
                    .complete(
                            status == null
                                    ? Optional.of(DriverMessage.shown(answer.rest()))
                                    : BuiltInCheck.statusFailure(status, request.options()));
            return true;
        }

        @Override
        public List<Directive> due(long nowNanos, String trouble) {
            if (dueNanos() - nowNanos <= 0) {
                directives.add(new Directive.Replace("does not answer", true));
            }
            List<Directive> due = List.copyOf(directives);
            directives.clear();
            return due;
        }

        @Override
        public long dueNanos() {
            long due = System.nanoTime() + Duration.ofHours(1).toNanos();
            for (Request request : requests.values()) {
                due = request.dueNanos() - due < 0 ? request.dueNanos() : due;
            }
            return due;
        }

        @Override
        public void onExit(String reason) {
            if (state == State.CLOSED) {
                return;
            }
            // One bad start costs only one try: the next try waits for another process.
            state = state == State.READY || ++failedStarts == 1 ? State.IDLE : State.FAILING;
            lastExit = reason;
            start.complete(Optional.of(reason));
            requests.values().forEach(it -> it.result().complete(Optional.of(reason)));
            requests.clear();
        }
    }
}
