package flip.agent.driver;

import flip.agent.driver.ResidentProgram.Directive;
import flip.agent.script.ScriptRunner;
import flip.systems.event.Run;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Requests to one driver: those that wait until it is ready, and those that it has not answered. */
final class DriverRequests {
    /** Time until the next poll while no request has a limit. */
    private static final long IDLE_NANOS = Duration.ofHours(1).toNanos();

    /** Least time between two searches for overdue requests, for each request. */
    private static final long PAUSE_NANOS_PER_REQUEST = 10_000;

    private final WaitingRequests waiting = new WaitingRequests();
    private final Map<Long, DriverRequest> sent = new LinkedHashMap<>();

    /** The number under which each run in {@link #sent} was sent. The end of a lease may hurry thousands of them. */
    private final Map<Long, Long> numbersByRun = new HashMap<>();

    private long number;
    private long dueNanos = System.nanoTime();

    /** End of the pause after the last search, which a new request must not shorten. */
    private long earliestNanos = dueNanos;

    /** Returns whether no run is waiting or being carried out. */
    boolean isIdle() {
        return waiting.isEmpty() && sent.values().stream().noneMatch(DriverRequest::isRun);
    }

    boolean isFull() {
        return waiting.size() >= ScriptRunner.MAX_WAITING;
    }

    boolean isAnyWaiting() {
        return !waiting.isEmpty();
    }

    boolean isAnyDownWaiting() {
        return waiting.isAnyDown();
    }

    boolean isAnyUrgentWaiting() {
        return waiting.isAnyUrgent();
    }

    Stream<Run> waitingRuns() {
        return waiting.stream().flatMap(request -> request.run().stream());
    }

    /** Adds a run that waits until the driver is ready. The limit counts from now. */
    void add(DriverRequest request, Duration limit, long nowNanos) {
        waiting.addLast(request);
        limit(request, ReplyDeadline.ofRun(limit, false, nowNanos));
    }

    /** Removes the request that has waited longest, and returns it. */
    DriverRequest next() {
        return waiting.removeFirst();
    }

    /** Counts the request as sent. Returns its line. */
    String send(DriverRequest request, long nowNanos) {
        sent.put(++number, request);
        request.run().ifPresent(run -> numbersByRun.put(run.id(), number));
        if (request.isForUnit()) {
            request.limits().clear();
        }
        request.limitUrgent(nowNanos);
        request.limits().forEach(this::schedulePoll);
        return number + " " + request.text();
    }

    /** Sets a further limit for a request. */
    void limit(DriverRequest request, ReplyDeadline limit) {
        request.limits().add(limit);
        schedulePoll(limit);
    }

    private void schedulePoll(ReplyDeadline limit) {
        long at = limit.nextPollNanos() - earliestNanos < 0 ? earliestNanos : limit.nextPollNanos();
        if (at - dueNanos < 0) {
            dueNanos = at;
        }
    }

    /** Passes an answer on. Returns whether there was such a request. */
    boolean answered(DriverMessage.Answer answer) {
        Optional<DriverRequest> request = Optional.ofNullable(sent.remove(answer.number()));
        request.flatMap(DriverRequest::run).ifPresent(run -> numbersByRun.remove(run.id()));
        if (sent.isEmpty() && waiting.isEmpty()) {
            dueNanos = System.nanoTime() + IDLE_NANOS;
        }
        request.ifPresent(it -> it.answer(answer));
        return request.isPresent();
    }

    /**
     * Ends a run early. A run that was sent has the grace period to be answered. Returns whether there was such a run.
     */
    boolean cancel(long run, Duration grace, long nowNanos) {
        Optional<DriverRequest> unsent = waiting.removeRun(run);
        unsent.ifPresent(request -> request.failUnasked("ended early"));
        Optional<DriverRequest> request = findSent(run);
        request.ifPresent(it -> {
            it.limits().clear();
            limit(it, ReplyDeadline.ofRun(grace, true, nowNanos));
        });
        return unsent.isPresent() || request.isPresent();
    }

    /** Returns the number under which a run was sent, if it is for a unit and has no answer yet. */
    Optional<Long> sentForUnit(long run) {
        return findSent(run).filter(DriverRequest::isForUnit).map(_ -> numbersByRun.get(run));
    }

    /** Makes a run urgent. The limit counts from now, or from when the request is sent. */
    void makeUrgent(long run, Duration limit, long nowNanos) {
        waiting.makeUrgent(run, limit);
        findSent(run).ifPresent(request -> {
            request.makeUrgent(limit);
            request.limitUrgent(nowNanos);
            request.limits().forEach(this::schedulePoll);
        });
    }

    private Optional<DriverRequest> findSent(long run) {
        return Optional.ofNullable(numbersByRun.get(run)).map(sent::get);
    }

    /** Returns when {@link #overdue} has something to do at the latest. */
    long dueNanos() {
        return dueNanos;
    }

    /**
     * Fails the requests that have waited too long, with that reason. Returns what to do with a driver that owes an
     * answer for too long.
     *
     * @param killDeferredUntil tells until when a silent process need not be killed, because the kernel guards its data
     * @param grace tells how much more time the process deserves because it is at work; zero if it is not
     */
    Optional<Directive> overdue(
            long nowNanos, String problem, LongSupplier killDeferredUntil, Supplier<Duration> grace) {
        if (nowNanos - dueNanos < 0) {
            return Optional.empty();
        }
        dueNanos = nowNanos + IDLE_NANOS;
        // Each of thousands of requests has its own deadline, and a search for each would stall the agent for seconds.
        earliestNanos = nowNanos + (sent.size() + waiting.size()) * PAUSE_NANOS_PER_REQUEST;
        waiting.removeAll(each -> !expiredLimits(each, false, nowNanos).isEmpty())
                .forEach(request -> request.failUnasked(problem));
        List<ReplyDeadline> expiredLimits = new ArrayList<>();
        boolean isRunBefore = false;
        for (DriverRequest request : sent.values()) {
            expiredLimits.addAll(expiredLimits(request, isRunBefore, nowNanos));
            isRunBefore |= request.isRun() && !request.isForUnit();
        }
        if (expiredLimits.stream().anyMatch(ReplyDeadline::isAtOnce)) {
            long until = killDeferredUntil.getAsLong();
            expiredLimits.removeIf(limit -> limit.isAtOnce() && limit.postpone(until, nowNanos));
            Duration more = expiredLimits.isEmpty() ? Duration.ZERO : grace.get();
            expiredLimits.removeIf(limit -> limit.isAtOnce() && more.isPositive() && limit.spare(more, nowNanos));
            sent.values().forEach(request -> request.limits().forEach(this::schedulePoll));
        }
        return expiredLimits.stream()
                .max(Comparator.comparing(ReplyDeadline::isAtOnce))
                .map(ReplyDeadline::replace);
    }

    private List<ReplyDeadline> expiredLimits(DriverRequest request, boolean isRunBefore, long nowNanos) {
        List<ReplyDeadline> expiredLimits = request.limits().stream()
                .filter(limit -> limit.isOver(isRunBefore, nowNanos))
                .toList();
        request.limits().forEach(this::schedulePoll);
        return expiredLimits;
    }

    /**
     * Fails all requests that an ended process has not answered. Urgent ones, and the runs to keep, wait again before
     * all others.
     */
    void failSent(String reason, Predicate<Run> keep) {
        List<DriverRequest> requests = List.copyOf(sent.values());
        sent.clear();
        numbersByRun.clear();
        Predicate<DriverRequest> waitsAgain = each ->
                (each.isUrgent() && !each.isLinger()) || each.run().filter(keep).isPresent();
        List<DriverRequest> kept = requests.stream().filter(waitsAgain).toList();
        List<DriverRequest> failed =
                requests.stream().filter(waitsAgain.negate()).toList();
        kept.forEach(DriverRequest::sendAgain);
        kept.reversed().forEach(waiting::addFirst);
        failed.forEach(each -> each.fail(reason));
    }

    void failWaiting(String reason, Predicate<Run> keep) {
        removeWaiting(keep.negate()).forEach(request -> request.failUnasked(reason));
    }

    /** Answers the waiting runs that were carried out without a process. */
    void succeedWaiting(Predicate<Run> done) {
        removeWaiting(done)
                .forEach(request -> request.answer(DriverMessage.Answer.ofAgent(DriverMessage.Verdict.OK, "")));
    }

    private List<DriverRequest> removeWaiting(Predicate<Run> which) {
        return waiting.removeAll(request -> request.run().filter(which).isPresent());
    }
}
