package flip.agent.helper.scripts;

import flip.agent.api.EventCode;
import flip.agent.driver.DriverMessage;
import flip.agent.driver.DriverProcess;
import flip.agent.driver.ResidentProgram;
import flip.agent.script.ItemRunner;
import flip.agent.script.ScriptRun;
import flip.agent.telemetry.Events;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The agent's connection to its script helper: it passes on the lease, and decides when the helper counts as hung.
 *
 * <p>Killing a helper also kills the scripts that it is running, so it gets as much time as is safe. Only a release
 * that waits for it without a lease is urgent. Otherwise it may be silent for some seconds, and for as long as a script
 * that it has started is within its time limit.
 */
final class HelperProgram implements ResidentProgram {
    /** Longest silence while a release waits for the helper, and other servers are about to take over (I3). */
    private static final Duration URGENT_TIMEOUT = Duration.ofMillis(200);

    /**
     * More time for each item once the helper has begun to release. The forks of a thousand scripts can starve its main
     * thread, and the agent would have to begin them all again.
     */
    private static final Duration TIMEOUT_PER_ITEM = Duration.ofMillis(10);

    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(3);

    /** Longest silence of a new helper, which starts its first process before it answers. */
    private static final Duration SETUP_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration PING_PERIOD = Duration.ofSeconds(1);
    private static final Duration IDLE_PING_PERIOD = Duration.ofSeconds(5);
    private static final Duration NOTHING_DUE = Duration.ofHours(1);

    private final HelperRequest.Setup setup;
    private final FormerHelper former;
    private final Executor background;
    private final ScriptRouter router;
    private final Silence silence = new Silence();
    private final List<Directive> directives = new ArrayList<>();

    /** The process that has said hello, until it has failed. */
    private Optional<DriverProcess> process = Optional.empty();

    private HelperRequest.Renew renewal = new HelperRequest.Renew(SharedLease.none(), Duration.ZERO);
    private boolean isRenewalSent;
    private boolean isWanted;
    private boolean isReady;

    /** Whether the helper has started a script since the lease has ended. */
    private boolean isReleasing;

    /** Whether the agent is killing the process, whose end is then no news. */
    private boolean isKilling;

    /** The last moment at which the helper was ready or not wanted. */
    private long awayNanos = System.nanoTime();

    /** Why no helper is ready. */
    private String trouble = "";

    /**
     * Makes a connection that wants no helper yet.
     *
     * @param background runs a task that may block
     * @param guarded runs a task later, under the supervisor's monitor
     */
    HelperProgram(
            HelperRequest.Setup setup, ItemRunner runner, FormerHelper former, Executor background, Executor guarded) {
        this.setup = setup;
        this.former = former;
        this.background = background;
        router = new ScriptRouter(runner, former, guarded, this::request);
    }

    ScriptRouter router() {
        return router;
    }

    boolean isReady() {
        return isReady;
    }

    void setWanted(boolean wanted) {
        if (!isWanted) {
            awayNanos = System.nanoTime();
        }
        isWanted = wanted;
    }

    /** Takes the lease. A helper without items is not woken for it, and gets it before its next request. */
    void renew(HelperRequest.Renew next) {
        renewal = next;
        isRenewalSent = false;
        isReleasing &= next.lease().isOver();
        if (isReady && router.hasItemsWithHelper()) {
            sendRenewal();
        }
    }

    private void sendRenewal() {
        if (!isRenewalSent) {
            isRenewalSent = true;
            send(renewal);
        }
    }

    private void request(HelperRequest request) {
        sendRenewal();
        send(request);
        silence.pingSoon(System.nanoTime());
    }

    private void send(HelperRequest request) {
        directives.add(new Directive.Send(request.line()));
    }

    /** Returns why there has been no helper for this long, although one is wanted. */
    Optional<String> whyAwayFor(Duration time) {
        return isWanted && !isReady && System.nanoTime() - awayNanos >= time.toNanos()
                ? Optional.of(trouble.isEmpty() ? "the helper of the former agent is still running down" : trouble)
                : Optional.empty();
    }

    @Override
    public Demand demand() {
        if (!isWanted) {
            return router.hasItemsWithHelper() ? Demand.OPTIONAL : Demand.NONE;
        }
        return former.whenGone().isDone() ? Demand.RUN : Demand.OPTIONAL;
    }

    @Override
    public void onProcess(DriverProcess greeted) {
        process = Optional.of(greeted);
    }

    @Override
    public void onHello(String words, long nowNanos) {
        isRenewalSent = false;
        send(setup);
        silence.end(PING_PERIOD, nowNanos);
    }

    @Override
    public boolean onMessage(DriverMessage message, long nowNanos) {
        Optional<HelperReport> report =
                message instanceof DriverMessage.Unknown(String line) ? HelperReport.of(line) : Optional.empty();
        if (report.isEmpty()) {
            return false;
        }
        if (report.get() instanceof HelperReport.OfItem ofItem) {
            isReleasing |= (ofItem instanceof HelperReport.Stopping || ofItem instanceof HelperReport.Launched)
                    && renewal.lease().isOver();
            router.handle(ofItem, nowNanos);
        } else if (!isReady && process.isPresent()) {
            isReady = true;
            directives.add(new Directive.Ready());
            router.helperReady();
        }
        silence.end(pingPause(), nowNanos);
        return true;
    }

    private Duration pingPause() {
        if (router.isWaitingForHelper()) {
            return Silence.POLL;
        }
        return router.hasItemsWithHelper() ? PING_PERIOD : IDLE_PING_PERIOD;
    }

    @Override
    public List<Directive> due(long nowNanos, String problem) {
        if (!problem.isEmpty()) {
            trouble = problem;
        }
        if (process.isPresent() && silence.poll(nowNanos)) {
            send(new HelperRequest.Ping());
        }
        if (process.isPresent() && isHung(nowNanos)) {
            // The supervisor would first close the helper's input, at which a helper that wakes releases everything.
            fail(ScriptSupervisor.TITLE + " does not answer, so flip kills it");
            isKilling = true;
        }
        List<Directive> due = List.copyOf(directives);
        directives.clear();
        return due;
    }

    private boolean isHung(long nowNanos) {
        if (!isReady) {
            return silence.hasLasted(SETUP_TIMEOUT);
        }
        if (router.isWaitingForHelper() && renewal.lease().isOver()) {
            int items = isReleasing ? router.itemsWithHelper() : 0;
            return silence.hasLasted(URGENT_TIMEOUT.plus(TIMEOUT_PER_ITEM.multipliedBy(items)));
        }
        return silence.hasLasted(SILENCE_TIMEOUT) && !router.isHelperRunningInTime(nowNanos);
    }

    @Override
    public long dueNanos() {
        return process.isPresent() ? silence.nextPollNanos() : System.nanoTime() + NOTHING_DUE.toNanos();
    }

    @Override
    public void onExit(String reason) {
        if (!isKilling) {
            fail(reason);
        }
        isKilling = false;
    }

    private void fail(String reason) {
        boolean hasItems = router.hasItemsWithHelper();
        if (isWanted || hasItems) {
            Events.of(EventCode.DRIVER_FAILED)
                    .with("driver", ScriptSupervisor.NAME)
                    .publish("{}", reason);
        }
        if (isReady) {
            awayNanos = System.nanoTime();
        }
        // A helper that is no longer needed ends by itself, and cleans up.
        Optional<DriverProcess> failed = process.filter(_ -> isWanted || hasItems);
        isReady = false;
        isReleasing = false;
        trouble = reason;
        process = Optional.empty();
        directives.clear();
        router.helperFailed(reason, runs -> kill(failed, runs));
    }

    private CompletableFuture<?> kill(Optional<DriverProcess> helper, List<ScriptRun> runs) {
        return CompletableFuture.runAsync(
                () -> helper.ifPresent(it -> HelperRemains.kill(it, setup.markPrefix(), runs)), background);
    }
}
