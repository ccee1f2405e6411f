package flip.agent.driver;

import flip.agent.os.PercentEncoding;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Request to a driver: a run, or something else that it answers. */
final class DriverRequest {
    private final Optional<Run> run;
    private final String text;
    private final Consumer<DriverMessage.Answer> answered;
    private final List<ReplyDeadline> limits = new ArrayList<>(1);

    /** Time limit of an urgent run, counted from when it is sent. */
    private Optional<Duration> urgentLimit;

    private DriverRequest(Optional<Run> run, String text, Consumer<DriverMessage.Answer> answered) {
        this.run = run;
        this.text = text;
        this.answered = answered;
        urgentLimit =
                run.filter(it -> it.answerLimit().compareTo(it.limit()) < 0).map(Run::answerLimit);
    }

    /**
     * Request for a run.
     *
     * @param verb that of the run, or one that can take its place
     * @param answered called once, with the answer or the reason why there is none
     */
    static DriverRequest of(String verb, Run run, Consumer<DriverMessage.Answer> answered) {
        return new DriverRequest(Optional.of(run), text(verb, run), answered);
    }

    /** Returns the line of a request about the datum of a run, without its number. */
    static String text(String verb, Run run) {
        return "%s %s %s %s"
                .formatted(
                        verb,
                        PercentEncoding.encode(run.system()),
                        PercentEncoding.encode(run.datum()),
                        run.configJson());
    }

    /** Request for something else than a run. */
    static DriverRequest of(String text, Consumer<DriverMessage.Answer> answered) {
        return new DriverRequest(Optional.empty(), text, answered);
    }

    Optional<Run> run() {
        return run;
    }

    boolean isRun() {
        return run.isPresent();
    }

    /**
     * Returns whether the request starts or stops a unit. systemd limits the time for that, and the driver kills the
     * unit at the end of the lease by itself, so a late answer does not mean that the driver hangs. Only a late answer
     * to {@code clock} does.
     */
    boolean isForUnit() {
        return run.flatMap(Run::unit).isPresent();
    }

    boolean isDown() {
        return run.filter(it -> it.verb() == Verb.DOWN).isPresent();
    }

    boolean isLinger() {
        return run.filter(it -> it.verb() == Verb.LINGER).isPresent();
    }

    /** Returns the system whose lease the request needs. */
    Optional<String> leased() {
        return run.filter(it -> it.verb() == Verb.ALIVE).map(Run::system);
    }

    /** Returns whether a driver without an answer is replaced soon, and the next process asked. */
    boolean isUrgent() {
        return urgentLimit.isPresent();
    }

    void makeUrgent(Duration longest) {
        urgentLimit = Optional.of(longest);
    }

    /** Returns the text without the number of the request. */
    String text() {
        return text;
    }

    List<ReplyDeadline> limits() {
        return limits;
    }

    /** Begins the limit of an urgent request, when it is sent or when it becomes urgent. */
    void limitUrgent(long nowNanos) {
        if (isUrgent() && !isForUnit()) {
            limits.removeIf(ReplyDeadline::isAtOnce);
            limits.add(ReplyDeadline.ofRun(urgentLimit.get(), true, nowNanos));
        }
    }

    /** Prepares the request for the next process, which may use the whole limit of the run. */
    void sendAgain() {
        limits.removeIf(ReplyDeadline::isAtOnce);
        urgentLimit = Optional.empty();
    }

    void answer(DriverMessage.Answer answer) {
        answered.accept(answer);
    }

    void fail(String reason) {
        answer(DriverMessage.Answer.ofAgent(DriverMessage.Verdict.FAILED, reason));
    }

    /** Fails a request that no driver was asked. */
    void failUnasked(String reason) {
        answer(DriverMessage.Answer.ofAgent(DriverMessage.Verdict.NOT_ASKED, reason));
    }

    /** Refuses the request because the lease that it needs is missing. */
    void refuseUnleased(String reason) {
        answer(DriverMessage.Answer.ofAgent(DriverMessage.Verdict.UNLEASED, reason));
    }
}
