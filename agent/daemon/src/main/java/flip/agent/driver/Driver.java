package flip.agent.driver;

import flip.agent.api.EventCode;
import flip.agent.driver.ResidentProgram.Demand;
import flip.agent.driver.ResidentProgram.Directive;
import flip.agent.os.IpAddress;
import flip.agent.os.PercentEncoding;
import flip.agent.os.ProcFs;
import flip.agent.telemetry.Events;
import flip.membership.protocol.Message;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.catalog.Verb;
import flip.systems.event.Event;
import flip.systems.event.Passing;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One driver: its requests, leases, last will, and what it holds. When its process is gone, each request fails, and
 * each datum that it held is reported as lost. The release is then a request to the next process, which is ready only
 * when the former one and its children are gone (I3). For flip's own driver, {@link FallbackRelease} is faster.
 */
final class Driver implements ResidentProgram {

    /**
     * Longest time between two {@code clock} requests, while something is held. With pings every second, a lease comes
     * before that. The same timer then serves the first poll for the answer.
     */
    private static final Duration CLOCK_POLL_PERIOD = Duration.ofMillis(1040);

    /** Time between two {@code clock} requests while nothing is held. */
    private static final Duration IDLE_POLL_PERIOD = Duration.ofSeconds(5);

    /** Further time that a late process gets for each entry, while it is at work. */
    private static final Duration GRACE_PER_ENTRY = Duration.ofMillis(2);

    /**
     * Time for which a process counts as at work after it has written a line, or was seen to compute. It may be waiting
     * for a lock of the kernel, or its answer may be in the pipe.
     */
    private static final Duration PROGRESS_TIME = Duration.ofMillis(200);

    /** The thread of the embedded watch. Its announcements go on while the driver hangs, and prove nothing. */
    private static final String WATCH_THREAD = "flip-watch";

    /** A request, and the word in {@code hello} by which a driver offers it. */
    private static final String SUSPEND = "suspend";

    /** The word by which a driver says that its host has kernel leases. */
    private static final String KERNEL_LEASE = "kernel_lease=nftables";

    private static final Logger log = LoggerFactory.getLogger("flip.drivers");

    private final String name;
    private final Duration replyTimeout;
    private final List<Directive> directives = new ArrayList<>();
    private final DriverRequests requests = new DriverRequests();
    private final DriverHoldings held = new DriverHoldings();
    private final DriverLeases leases = new DriverLeases();
    private final DriverLastWill will;
    private final FallbackRelease fallback;

    /** Whether a configuration names this driver. Empty until the first call of {@link #setWanted}. */
    private Optional<Boolean> wanted = Optional.empty();

    private Duration answerLimit;

    /** Line that tells the guard. Only the driver of jobs has one. */
    private Optional<String> guardLine = Optional.empty();

    /** End of the lease that was renewed last. */
    private long leaseEndNanos = System.nanoTime();

    /** End of the last lease that the present process has confirmed, by its answer to a later question. */
    private long confirmedLeaseEndNanos = System.nanoTime();

    /** The same as a time of day. After a sleep of the host, only that clock shows that the lease is over. */
    private long confirmedLeaseEndMillis;

    private long leaseEndMillis;
    private boolean offersKernelLease;

    /** While the kernel lease does not work, the end of the last lease that the process may have refused. */
    private OptionalLong refusedLeaseEndNanos = OptionalLong.empty();

    private long lastAtWorkNanos = System.nanoTime();
    private BooleanSupplier isAtWork = () -> false;

    /** Whether the present process can release a datum and keep its connections. */
    private boolean offersSuspend;

    /** Whether the present process knows {@code linger}, {@code pass} and {@code track}. */
    private boolean offersLinger;

    /** Whether a system of this driver has {@code linger}. */
    private boolean tracksConnections;

    /** Why the present process cannot make the firewall rules for that; empty if it can. */
    private String trackingFailure = "";

    /** Whether the present process has yet to say whether it could make those rules. */
    private boolean awaitsTracking;

    private boolean closed;
    private boolean outputClosed;
    private Consumer<Event> node = event -> {};

    /** Whether the process has told its clock, and takes all requests. */
    private boolean ready;

    /** Whether the last process was ready, so that it may have held something. */
    private boolean wasReady;

    /** Time of the next question for the clock. Empty while the driver is not ready or owes an answer. */
    private Optional<Long> nextClockNanos = Optional.empty();

    Driver(String name, Duration replyTimeout, FallbackRelease fallback) {
        this.fallback = fallback;
        this.replyTimeout = replyTimeout;
        answerLimit = replyTimeout;
        this.name = name;
        will = new DriverLastWill(
                name,
                replyTimeout,
                request -> sendLine(requests.send(request, System.nanoTime())),
                fault -> directives.add(new Directive.Replace(fault, false)));
    }

    /** Sets the receiver of this driver's events. */
    void setListener(Consumer<Event> listener) {
        node = listener;
        reportStarted();
        will.setListener(listener);
    }

    /**
     * Tells the node that this server may ask for data. Without the rules for {@code linger}, it would answer the
     * connections of the former owner with a reset, so it waits until they exist or have failed.
     */
    private void reportStarted() {
        if (ready && !awaitsTracking) {
            node.accept(new Event.DriverStarted(name));
        }
    }

    private void trackingSettled() {
        if (awaitsTracking) {
            awaitsTracking = false;
            reportStarted();
        }
    }

    DriverLastWill will() {
        return will;
    }

    /** Says whether the driver should run while it has no requests, and how fast it answers. */
    void setWanted(boolean it, Duration limit) {
        wanted = Optional.of(it);
        answerLimit = limit;
    }

    /** Tells the guard to this process, and to each later one. */
    void guard(Duration guard) {
        guardLine = Optional.of("guard " + guard.toMillis());
        guardLine.filter(line -> ready).ifPresent(this::sendLine);
    }

    /** Tells this process a system's own guard. A later one learns it from the requests. */
    void guard(String system, Duration guard) {
        if (ready) {
            sendLine("guard " + PercentEncoding.encode(system) + " " + guard.toMillis());
        }
    }

    /** Tells this process, and each later one, whether to be prepared for lingering. */
    void setTracking(boolean tracks) {
        if (tracks != tracksConnections && ready && offersLinger) {
            sendTracking(tracks);
        }
        tracksConnections = tracks;
    }

    private void sendTracking(boolean tracks) {
        sendLine(tracks ? "track on" : "track off");
        trackingFailure = "";
        if (tracks) {
            awaitsTracking = true;
        } else {
            trackingSettled();
        }
    }

    /** Returns why this driver cannot linger, although a system asks for it. */
    Optional<String> whyNoLinger() {
        return Optional.of(offersLinger ? trackingFailure : "it does not offer that")
                .filter(it -> tracksConnections && ready && !it.isEmpty());
    }

    /** Passes an order on. A process that is not ready yet misses a hold, but gets the next order to pass. */
    void pass(Passing passing) {
        if (ready && offersLinger) {
            sendLine(String.join(
                    " ",
                    "pass",
                    PercentEncoding.encode(passing.name().system()),
                    PercentEncoding.encode(passing.name().datum()),
                    passing.isHold() ? "none" : PercentEncoding.encode(passing.nextHop()),
                    Long.toString(passing.duration().toMillis())));
        }
    }

    /** Requests a run, as {@link DriverRegistry#run} says. */
    void run(Run run, Consumer<RunOutcome> ended, Consumer<String> lost, long nowNanos) {
        request(run.verb().word(), run, ended, lost, nowNanos);
    }

    /** Requests a {@code down} that may keep the connections of its datum. */
    void suspend(Run down, Consumer<RunOutcome> ended, long nowNanos) {
        request(ready && offersSuspend ? SUSPEND : down.verb().word(), down, ended, reason -> {}, nowNanos);
    }

    /** Ends the connections that {@link #suspend} has kept. A new process has ended them before its hello. */
    void endSuspension(Run down, long nowNanos) {
        if (ready && offersSuspend) {
            DriverRequest request =
                    DriverRequest.of(DriverRequest.text(down.verb().word(), down), answer -> {
                        if (!answer.ok()) {
                            log.warn(
                                    "connections of {} may still be open: {}",
                                    down.datum(),
                                    DriverMessage.shown(answer.rest()));
                        }
                    });
            sendLine(requests.send(request, nowNanos));
        }
    }

    private void request(String verb, Run run, Consumer<RunOutcome> ended, Consumer<String> lost, long nowNanos) {
        DriverRequest request = DriverRequest.of(verb, run, answer -> {
            if (answer.ok()) {
                fallback.onSucceeded(run);
            }
            if (answer.ok()
                    && run.verb() == Verb.LINGER
                    && answer.rest().length() <= Message.LingeringAddress.MAX_NEXT_HOP_BYTES) {
                IpAddress.parse(answer.rest())
                        .ifPresent(it -> node.accept(new Event.LingerBegan(run.system(), run.datum(), answer.rest())));
            }
            ended.accept(held.outcome(run, answer, nowNanos, lost));
        });
        if (closed || requests.isFull()) {
            String why = closed ? "the agent is stopping" : "too many requests wait for it";
            request.failUnasked("no request was sent to driver %s: %s".formatted(name, why));
        } else if (request.isLinger() && !(ready && offersLinger && !outputClosed)) {
            // The down that follows needs no process, so the move must not wait for one.
            request.failUnasked(ready ? "driver " + name + " cannot linger" : "driver " + name + " is not running");
        } else {
            requests.add(request, run.limit(), nowNanos);
            fallback.onWaiting(run);
        }
    }

    boolean cancel(long run, Duration grace, long nowNanos) {
        Optional<Long> ofUnit = requests.sentForUnit(run);
        ofUnit.ifPresent(number -> sendLine("cancel " + number));
        return ofUnit.isPresent() || requests.cancel(run, grace, nowNanos);
    }

    void makeUrgent(long run, Duration limit, long nowNanos) {
        requests.makeUrgent(run, limit, nowNanos);
    }

    /**
     * Sets the end of a system's lease, on {@link System#nanoTime}. Also asks for the clock, so that no process wakes
     * up just for that.
     */
    void renew(String system, long untilNanos, long nowNanos) {
        leases.renewed(system, untilNanos).filter(line -> ready).ifPresent(this::sendLine);
        leaseEndNanos = untilNanos;
        leaseEndMillis = System.currentTimeMillis() + TimeUnit.NANOSECONDS.toMillis(untilNanos - nowNanos);
        nextClockNanos = nextClockNanos.map(at -> nowNanos);
    }

    /** Fails everything, because the agent stops. */
    void close() {
        closed = true;
        will.onExit(); // Before its requests fail: a driver that owes the will back does not hang.
        held.forget();
        requests.failSent("the agent is stopping", run -> false);
        requests.failWaiting("the agent is stopping", run -> false);
    }

    @Override
    public Demand demand() {
        if (requests.isAnyUrgentWaiting()) {
            return Demand.RUN_NOW;
        }
        if (wanted.orElse(false) || !requests.isIdle()) {
            return wasReady || requests.isAnyDownWaiting() ? Demand.RUN_SOON : Demand.RUN;
        }
        boolean isUnneeded = wanted.isPresent() && held.isEmpty() && !will.isHandedOver();
        return isUnneeded ? Demand.NONE : Demand.OPTIONAL;
    }

    @Override
    public void onProcess(DriverProcess process) {
        isAtWork = () -> ProcFs.isAtWork(process.pid(), thread -> !thread.equals(WATCH_THREAD));
        fallback.use(name.equals(ResourceAgent.JOBS) ? process.lock().map(JobCleanup::new) : process.cleanup());
        if (wanted.orElse(false)) {
            fallback.prepare();
        }
    }

    @Override
    public void onHello(String words, long nowNanos) {
        outputClosed = false;
        leases.begin();
        will.onHello(words);
        List<String> offers = List.of(words.split(" ", -1));
        offersSuspend = offers.contains(SUSPEND);
        offersLinger = offers.contains(Verb.LINGER.word());
        trackingFailure = "";
        awaitsTracking = false;
        refusedLeaseEndNanos = OptionalLong.empty();
        offersKernelLease = offers.contains(KERNEL_LEASE);
        askForClock(ReplyDeadline.prompt(replyTimeout, false, nowNanos), nowNanos);
    }

    private void askForClock(ReplyDeadline limit, long nowNanos) {
        nextClockNanos = Optional.empty();
        long renewedUntil = ready ? leaseEndNanos : nowNanos;
        long renewedUntilMillis = leaseEndMillis;
        DriverRequest request = DriverRequest.of("clock", answer -> {
            confirmedLeaseEndMillis = renewedUntilMillis;
            confirmedLeaseEndNanos = renewedUntil;
            // A refusal would have come before this answer. A lease that is over may never have reached the kernel.
            if (renewedUntil - refusedLeaseEndNanos.orElse(renewedUntil) > 0 && renewedUntil - System.nanoTime() > 0) {
                refusedLeaseEndNanos = OptionalLong.empty();
            }
            onClockReply(answer);
        });
        requests.limit(request, limit);
        sendLine(requests.send(request, nowNanos));
    }

    private void sendLine(String line) {
        directives.add(new Directive.Send(line));
    }

    private void onClockReply(DriverMessage.Answer answer) {
        long now = System.nanoTime();
        if (answer.isOfAgent()) {
            return; // The process is gone.
        }
        if (!answer.ok() || !leases.setClock(answer.rest(), now)) {
            // A driver that does not know its leases would hold its data for ever.
            String fault = "does not report its clock: " + DriverMessage.shown(answer.rest());
            directives.add(new Directive.Replace(fault, false));
            return;
        }
        nextClockNanos = Optional.of(now + (held.isEmpty() ? IDLE_POLL_PERIOD.toNanos() : clockPollDelay(now)));
        if (!ready) {
            ready = true;
            wasReady = true;
            directives.add(new Directive.Ready());
            guardLine.ifPresent(this::sendLine);
            if (tracksConnections && offersLinger) {
                sendTracking(true);
            }
            leases.all(now).forEach(this::sendLine); // A renewal comes before the alive that needs it.
            reportStarted();
            will.onReady();
        }
    }

    /**
     * Returns the delay of the next {@code clock} request. If possible, a missing answer is then noticed before the
     * lease ends.
     */
    private long clockPollDelay(long now) {
        long answer = answerLimit.toNanos();
        long left = leaseEndNanos - now - answer * 7 / 5;
        return Math.min(CLOCK_POLL_PERIOD.toNanos(), Math.max(answer / 2, left));
    }

    @Override
    public boolean onMessage(DriverMessage message, long nowNanos) {
        lastAtWorkNanos = nowNanos;
        if (message instanceof DriverMessage.Finished job) {
            Events.of(EventCode.JOB_FINISHED)
                    .with("system", job.system())
                    .with("datum", job.datum())
                    .publish(
                            "{}/{} is not started again: {}",
                            job.system(),
                            job.datum(),
                            DriverMessage.shown(job.how()));
            node.accept(new Event.Finished(job.system(), job.datum()));
            return true;
        }
        if (message instanceof DriverMessage.KernelLeaseFailed) {
            refusedLeaseEndNanos = OptionalLong.of(leaseEndNanos);
            return false; // The supervisor logs it, like any refusal.
        }
        if (message instanceof DriverMessage.KernelLeaseChanged changed) {
            offersKernelLease = changed.word().equals(KERNEL_LEASE);
            log.info("driver {} now has {}", name, changed.word());
            reportStarted(); // As after a start, the host is scanned, which tells the other servers.
            return true;
        }
        if (message instanceof DriverMessage.Lost lost) {
            node.accept(new Event.Removed(lost.system(), lost.datum()));
            return true;
        }
        if (message instanceof DriverMessage.Connections left) {
            node.accept(new Event.ConnectionsLeft(left.system(), left.datum(), left.count()));
            return true;
        }
        if (message instanceof DriverMessage.Tracking tracking) {
            trackingFailure = DriverMessage.shown(tracking.failure());
            trackingSettled();
            return true;
        }
        if (message instanceof DriverMessage.Failed failed) {
            node.accept(new Event.Failed(
                    failed.system(), failed.datum(), Step.ofDriver(name), DriverMessage.shown(failed.reason())));
            return true;
        }
        return message instanceof DriverMessage.Answer answer ? requests.answered(answer) : held.handle(message);
    }

    @Override
    public List<Directive> due(long nowNanos, String problem) {
        Optional<Directive> replace =
                requests.overdue(nowNanos, problem, () -> killDeferredUntil(nowNanos), () -> grace(nowNanos));
        replace.ifPresent(directives::add);
        if (nextClockNanos.filter(at -> nowNanos - at >= 0).isPresent()) {
            // A driver that hangs is killed, because its data must be released before the lease
            // ends.
            askForClock(ReplyDeadline.prompt(answerLimit, true, nowNanos), nowNanos);
        }
        if (!ready || outputClosed) {
            fallback.serve(requests);
        }
        while (ready && !fallback.isRunning() && replace.isEmpty() && requests.isAnyWaiting()) {
            send(requests.next(), nowNanos);
        }
        List<Directive> due = List.copyOf(directives);
        directives.clear();
        return due;
    }

    /**
     * Returns until when a silent process need not be killed. A kill would move the addresses. A kernel lease silences
     * them in time anyway, so a stalled process may recover until its end.
     */
    private long killDeferredUntil(long nowNanos) {
        if (!isAllUnderKernelLease()) {
            return nowNanos;
        }
        long leftByTimeOfDay =
                TimeUnit.MILLISECONDS.toNanos(Math.max(0, confirmedLeaseEndMillis - System.currentTimeMillis()));
        return nowNanos + Math.min(confirmedLeaseEndNanos - nowNanos, leftByTimeOfDay);
    }

    /**
     * Returns how much later than that the process may answer. The kernel needs seconds to remove thousands of
     * addresses, which it has silenced already, and would be no faster after a kill. A process that is stopped or
     * blocked gets no more time. Nor does one whose kernel lease has failed, because its addresses may still answer
     * (I3).
     */
    private Duration grace(long nowNanos) {
        if (!isAllUnderKernelLease() || refusedLeaseEndNanos.isPresent()) {
            return Duration.ZERO;
        }
        if (isAtWork.getAsBoolean()) {
            lastAtWorkNanos = nowNanos;
        }
        return nowNanos - lastAtWorkNanos < PROGRESS_TIME.toNanos()
                ? GRACE_PER_ENTRY.multipliedBy(fallback.countMaybeHeld())
                : Duration.ZERO;
    }

    private boolean isAllUnderKernelLease() {
        return ready && offersKernelLease && fallback.isAllUnderKernelLease();
    }

    private void send(DriverRequest request, long nowNanos) {
        if (request.leased().isPresent() && !will.isNodeUpToDate()) {
            // R17: the request was for an earlier process, perhaps by an incarnation that has
            // ended.
            request.refuseUnleased("driver %s has been restarted since the request".formatted(name));
        } else if (leases.allow(request, nowNanos)) {
            request.run().ifPresent(fallback::onSent);
            sendLine(requests.send(request, nowNanos));
        } else {
            request.refuseUnleased(
                    "no request was sent to driver %s: %s".formatted(name, DriverLeases.NO_LEASE_REASON));
        }
    }

    @Override
    public long dueNanos() {
        long requestsDue = requests.dueNanos();
        return nextClockNanos.filter(at -> at - requestsDue < 0).orElse(requestsDue);
    }

    @Override
    public void onOutputClosed() {
        outputClosed = true;
    }

    @Override
    public void onExit(String reason) {
        if (wanted.orElse(false) || !requests.isIdle() || !held.isEmpty()) {
            Events.of(EventCode.DRIVER_FAILED).with("driver", name).publish("{}", reason);
        }
        wasReady = ready;
        ready = false;
        nextClockNanos = Optional.empty();
        will.onExit();
        fallback.forgetResults();
        requests.failSent(reason, fallback::covers);
        requests.failWaiting(reason, run -> run.verb() != Verb.LINGER);
        held.allLost(reason);
        if (!wasReady) {
            // The next process may never be ready either.
            requests.failWaiting(reason, fallback::covers);
        }
    }
}
