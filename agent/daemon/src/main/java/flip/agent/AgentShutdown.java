package flip.agent;

import com.google.common.collect.Comparators;
import flip.agent.api.EventCode;
import flip.agent.os.Threads;
import flip.agent.telemetry.Events;
import flip.membership.WitnessRequest;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Witness;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Graceful stop of the agent, and its forced end when the time is up. */
final class AgentShutdown {
    /** Extra time for rounds of agreement, and for a slow disk. */
    private static final Duration SLACK = Duration.ofSeconds(10);

    /** Time between TERM and KILL of a script, with some reserve. */
    private static final Duration KILL_GRACE = Duration.ofSeconds(3);

    /** Time in which a winner gives its vote back: an open claim, a test and the record, with a view between them. */
    private static final Duration HANDOFF_TIME =
            WitnessRequest.Claim.TIMEOUT.plusSeconds(5).multipliedBy(3);

    /** Signals within this time count as one request, because a process and its group may both get one. */
    private static final Duration SIGNAL_DEBOUNCE = Duration.ofSeconds(1);

    static final String HELD = "addresses or jobs may still be held here; run `flip release`";

    private final ServerId self;
    private final LongSupplier nanoTime;
    private final CompletableFuture<Boolean> atOnce = new CompletableFuture<>();

    /** Made at the start: at the time of the stop, the jar may have been overwritten. */
    private Event leave = new Event.Leave();

    private final Event leaveAtOnce = new Event.LeaveAtOnce();

    /** Has its thread from the start: at the time of the stop, there may be none left to start. */
    private final ScheduledThreadPoolExecutor timer = Threads.scheduler("flip-shutdown");

    private Consumer<Event> node = event -> {};
    private Duration limit;
    private Duration notifyTimeout = Duration.ZERO;
    private boolean asked;
    private long askedAt;

    AgentShutdown(ServerId self, ClusterSpec file) {
        this(self, longestStop(self, file), System::nanoTime);
        notifyTimeout = longestNotify(self, file);
    }

    AgentShutdown(ServerId self, Duration limit, LongSupplier nanoTime) {
        this.self = self;
        this.limit = limit;
        this.nanoTime = nanoTime;
        timer.prestartAllCoreThreads();
    }

    /**
     * Extends the time limit for a cluster spec under which data may be held here. This is done before any stop, for
     * the same reason. The limit never gets shorter, because data of an older cluster spec may still be held.
     */
    synchronized void uses(ClusterSpec clusterSpec) {
        Duration needed = longestStop(self, clusterSpec);
        if (!asked && needed.compareTo(limit) > 0) {
            limit = needed;
        }
        notifyTimeout = Comparators.max(notifyTimeout, longestNotify(self, clusterSpec));
    }

    /** Longest wait for {@code notify}, after all is released. */
    synchronized Duration notifyTimeout() {
        return notifyTimeout;
    }

    synchronized Duration limit() {
        return limit;
    }

    /** Completed when the time is up. */
    CompletableFuture<Boolean> atOnce() {
        return atOnce;
    }

    /** Sets what ends the process if it still runs so long after the time was up, for instance because a disk hangs. */
    void orElse(Duration longest, Runnable halt) {
        Threads.reportIfFails(atOnce.thenAccept(yes -> after(longest.toMillis(), halt)));
    }

    private void after(long millis, Runnable task) {
        Future<?> unused = timer.schedule(task, millis, TimeUnit.MILLISECONDS);
    }

    /** Cancels all time limits, because the agent has left. */
    void over() {
        timer.shutdownNow();
    }

    /** Takes another node, which gets this event when the agent is asked to leave. */
    synchronized void attach(Consumer<Event> present) {
        node = present;
        if (asked) {
            notifyNode();
        }
    }

    /** Handles a request to stop. The first one hands everything over, and a second one ends the agent at once. */
    synchronized void asked() {
        if (asked) {
            askedAgain();
            return;
        }
        asked = true;
        askedAt = nanoTime.getAsLong();
        // The time limit is set first, so the process ends whatever goes wrong after this.
        after(limit.toMillis(), this::tooLate);
        notifyNode();
    }

    /** The same for an agent that may not live until its successors are ready. */
    synchronized void askedUrgently() {
        leave = leaveAtOnce;
        asked();
    }

    private void askedAgain() {
        if (nanoTime.getAsLong() - askedAt >= SIGNAL_DEBOUNCE.toNanos()) {
            Events.of(EventCode.AGENT_ABORTED).publish("asked again to leave: the agent ends at once, and {}", HELD);
            atOnce.complete(true);
        }
    }

    private void notifyNode() {
        try {
            Events.of(EventCode.AGENT_STOPPING)
                    .publish("asked to leave: everything is handed over, within {} s", limit.toSeconds());
            node.accept(leave);
        } catch (RuntimeException | Error e) {
            atOnce.complete(true);
            Events.of(EventCode.AGENT_FAILED)
                    .publish("cannot hand anything over: {}; run `flip release`", e.toString(), e);
        }
    }

    private void tooLate() {
        try {
            Events.of(EventCode.AGENT_FAILED).publish("not left within {} s: {}", limit().toSeconds(), HELD);
        } finally {
            atOnce.complete(true); // Last, because the log ends with the process.
        }
    }

    /** Longest time that the releases of all data of this server may take, with a limited number at a time. */
    static Duration longestRelease(ServerId self, ClusterSpec clusterSpec) {
        Duration longest = Duration.ZERO;
        for (SystemSpec system : clusterSpec.systems().values()) {
            if (!system.servers().contains(self)) {
                continue;
            }
            int data = system.groups().stream()
                    .mapToInt(group -> group.data().size())
                    .sum();
            int turns = (data + system.parallel() - 1) / system.parallel();
            Duration turn = system.totalTimeout()
                    .plus(KILL_GRACE.multipliedBy(system.steps().size()));
            longest = longest.plus(turn.multipliedBy(turns));
        }
        return longest;
    }

    /** A server that stops may first wait L for its successors. */
    private static Duration longestStop(ServerId self, ClusterSpec clusterSpec) {
        return SLACK.plus(clusterSpec.configuration().timing().pingTimeout())
                .plus(longestRelease(self, clusterSpec))
                .plus(clusterSpec.configuration().witness() instanceof Witness.Store ? HANDOFF_TIME : Duration.ZERO)
                .plus(longestNotify(self, clusterSpec));
    }

    /** Time for one run that has begun, and for the one that tells of the stop. */
    private static Duration longestNotify(ServerId self, ClusterSpec clusterSpec) {
        return clusterSpec.systems().values().stream()
                .filter(it -> it.servers().contains(self)
                        && it.supervision().notifyHook().isPresent())
                .map(it -> it.timeout().multipliedBy(2))
                .reduce(Duration.ZERO, Comparators::max);
    }
}
