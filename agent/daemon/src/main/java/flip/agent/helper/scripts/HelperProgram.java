package flip.agent.helper.scripts;

import flip.agent.api.EventCode;
import flip.agent.driver.DriverMessage;
import flip.agent.driver.DriverProcess;
import flip.agent.driver.ResidentProgram;
import flip.agent.os.Threads;
import flip.agent.script.ItemRunner;
import flip.agent.script.ScriptRun;
import flip.agent.telemetry.Events;
import flip.membership.protocol.Moment;
import flip.systems.scripts.HelperWatchdog;
import flip.systems.scripts.ItemOrder;
import flip.systems.scripts.ScriptRouter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The agent's connection to its script helper: it passes on the lease and the orders, and kills a helper that hangs.
 */
final class HelperProgram implements ResidentProgram {
    private static final Duration NOTHING_DUE = Duration.ofHours(1);

    private final HelperRequest.Setup setup;
    private final FormerHelper former;
    private final Executor background;
    private final Executor guarded;
    private final ScriptRouter<ScriptRun> router;
    private final HelperWatchdog watchdog;
    private final List<Directive> directives = new ArrayList<>();

    /** The process that has said hello, until it has failed. */
    private Optional<DriverProcess> process = Optional.empty();

    private HelperRequest.Renew renewal = new HelperRequest.Renew(SharedLease.none(), Duration.ZERO);
    private boolean isRenewalSent;
    private boolean isWanted;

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
        this.guarded = guarded;
        router = new ScriptRouter<>(
                new ItemLauncher(runner, Runnable::run, guarded),
                former.asSeenUnder(guarded),
                () -> new Moment(System.nanoTime()),
                this::order,
                (item, script, line) -> Events.scriptSaid(item.system(), item.datum(), script, line));
        watchdog = new HelperWatchdog(router);
    }

    ScriptRouter<ScriptRun> router() {
        return router;
    }

    boolean isReady() {
        return router.isHelperReady();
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
        watchdog.renewed(next.lease().isOver());
        if (isReady() && router.hasItemsWithHelper()) {
            sendRenewal();
        }
    }

    private void sendRenewal() {
        if (!isRenewalSent) {
            isRenewalSent = true;
            send(renewal);
        }
    }

    private void order(ItemOrder<ScriptRun> order) {
        sendRenewal();
        send(new HelperRequest.OfItem(order));
        watchdog.ordered(new Moment(System.nanoTime()));
    }

    private void send(HelperRequest request) {
        directives.add(new Directive.Send(request.line()));
    }

    /** Returns why there has been no helper for this long, although one is wanted. */
    Optional<String> whyAwayFor(Duration time) {
        return isWanted && !isReady() && System.nanoTime() - awayNanos >= time.toNanos()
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
        watchdog.greeted(new Moment(nowNanos));
    }

    @Override
    public boolean onMessage(DriverMessage message, long nowNanos) {
        Optional<HelperReport> report =
                message instanceof DriverMessage.Unknown(String line) ? HelperReport.of(line) : Optional.empty();
        if (report.isEmpty()) {
            return false;
        }
        if (report.get() instanceof HelperReport.OfItem(var ofItem)) {
            watchdog.reported(ofItem, renewal.lease().isOver());
            router.handle(ofItem);
        } else if (!isReady() && process.isPresent()) {
            directives.add(new Directive.Ready());
            router.helperReady();
        }
        watchdog.heard(new Moment(nowNanos));
        return true;
    }

    @Override
    public List<Directive> due(long nowNanos, String problem) {
        if (!problem.isEmpty()) {
            trouble = problem;
        }
        if (process.isPresent() && watchdog.poll(new Moment(nowNanos))) {
            send(new HelperRequest.Ping());
        }
        if (process.isPresent()
                && watchdog.isHung(new Moment(nowNanos), renewal.lease().isOver())) {
            // The supervisor would first close the helper's input, at which a helper that wakes releases everything.
            fail(ScriptSupervisor.TITLE + " does not answer, so flip kills it");
            isKilling = true;
        }
        List<Directive> due = List.copyOf(directives);
        directives.clear();
        return due;
    }

    @Override
    public long dueNanos() {
        return process.isPresent() ? watchdog.nextPoll().nanos() : System.nanoTime() + NOTHING_DUE.toNanos();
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
        if (isReady()) {
            awayNanos = System.nanoTime();
        }
        // A helper that is no longer needed ends by itself, and cleans up.
        Optional<DriverProcess> failed = process.filter(_ -> isWanted || hasItems);
        trouble = reason;
        process = Optional.empty();
        directives.clear();
        router.helperFailed(
                reason,
                (runs, gone) ->
                        Threads.reportIfFails(kill(failed, runs).whenCompleteAsync((_, _) -> gone.run(), guarded)));
    }

    private CompletableFuture<?> kill(Optional<DriverProcess> helper, List<ScriptRun> runs) {
        return CompletableFuture.runAsync(
                () -> helper.ifPresent(it -> HelperRemains.kill(it, setup.markPrefix(), runs)), background);
    }
}
