package flip.agent.alert;

import com.google.common.base.Ascii;
import flip.agent.api.AgentUnavailableException;
import flip.agent.api.Assessment;
import flip.agent.api.EventCode;
import flip.agent.api.Failover;
import flip.agent.api.Problem;
import flip.agent.api.StatusReport;
import flip.agent.config.value.Settings;
import flip.agent.hooks.ProgramRunner;
import flip.agent.os.TextSanitizer;
import flip.agent.os.Threads;
import flip.agent.telemetry.Events;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.Program;
import flip.systems.diagnosis.Alert;
import flip.systems.diagnosis.AlertPolicy;
import flip.systems.diagnosis.Move;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.diagnosis.ProblemId;
import flip.systems.event.RunOutcome;
import flip.systems.reconciler.ScriptEnvironment;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the hook {@code alert} when {@link AlertPolicy} says so. It only reads the status, on a thread of its own, so it
 * needs no quorum and nothing waits for it. All fields that are not volatile belong to that thread.
 */
public final class AlertHook implements AutoCloseable {
    private static final String EVENT = "alert";
    private static final String LATE = "This alert is late, because an earlier one could not be sent: ";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Logger log = LoggerFactory.getLogger("flip.alert");

    private final ServerId self;
    private final ProgramRunner programs;
    private final Supplier<Assessment> state;
    private final Supplier<List<Failover>> failovers;
    private final Function<StatusReport, String> statusText;
    private final AlertMemoryFile memoryFile;
    private final ScheduledExecutorService executor = Threads.scheduler("flip-alert");
    private volatile Program program;
    private volatile List<Problem> problems = List.of();

    /** Empty while no hook is configured. */
    private Optional<AlertPolicy> policy = Optional.empty();

    /** The hook with which the policy was last checked. */
    private Program lastProgram = Program.NONE;

    private Instant toldAt = Instant.EPOCH;

    /** The words of the root causes that alerts have named since the last all-clear. */
    private final Map<ProblemId, String> toldCauses = new LinkedHashMap<>();

    /** Subject of the first try that has failed since the last success. */
    private Optional<String> undelivered = Optional.empty();

    /**
     * Makes a hook that waits for {@link #start}.
     *
     * @param state throws {@link AgentUnavailableException} while the agent has no node
     * @param failovers those of the journal
     * @param statusText makes the text of {@code flip status}
     */
    public AlertHook(
            Settings settings,
            ProgramRunner programs,
            Supplier<Assessment> state,
            Supplier<List<Failover>> failovers,
            Function<StatusReport, String> statusText) {
        this.self = settings.self();
        this.program = settings.alert();
        this.programs = programs;
        this.state = state;
        this.failovers = failovers;
        this.statusText = statusText;
        memoryFile = new AlertMemoryFile(settings.dataDir());
    }

    /** Begins to watch the status. */
    public void start() {
        schedule(Duration.ZERO, this::poll);
    }

    /** Uses another hook from now on. An alert that the former one could not send is tried again at once. */
    public void setProgram(Program next) {
        program = next;
    }

    /** The failure of the last run, if it has failed. */
    public List<Problem> problems() {
        return problems;
    }

    private void poll() {
        schedule(
                AlertPolicy.CHECK_PERIOD, this::poll); // Before the check, so that a bug in it does not end all alerts.
        Program hook = program;
        if (!hook.isPresent()) {
            policy = Optional.empty();
            problems = List.of();
            undelivered = Optional.empty();
            return;
        }
        AlertPolicy current = policy.orElseGet(this::newPolicy);
        policy = Optional.of(current);
        if (!hook.equals(lastProgram)) {
            current.retryNow();
            lastProgram = hook;
        }
        try {
            Assessment now = state.get();
            if (!now.report().isLeaving()) {
                List<Failover> journal = failovers.get();
                long clusterId = Long.parseUnsignedLong(now.report().clusterId(), 16);
                current.check(now(), now.diagnosis(), moves(journal), now.oldConnections(), clusterId)
                        .ifPresent(it -> send(current, hook, it, now, journal));
            }
        } catch (AgentUnavailableException e) {
            log.debug("the status is read again: {}", e.getMessage());
        }
        memoryFile.update(new AlertMemoryFile.Stored(current.memory(), toldAt));
    }

    private AlertPolicy newPolicy() {
        AlertMemoryFile.Stored stored = memoryFile.read();
        toldAt = stored.toldAt();
        toldCauses.clear();
        return new AlertPolicy(
                self, now(), stored.memory(), Duration.between(toldAt, Instant.now()), moves(failovers.get()));
    }

    private static List<Move> moves(List<Failover> journal) {
        Instant origin = Instant.now().minusNanos(now().nanos());
        return journal.stream().map(it -> it.toMove(origin)).toList();
    }

    private void send(AlertPolicy sender, Program hook, Alert alert, Assessment now, List<Failover> journal) {
        String subject;
        String summary;
        String text;
        try {
            AlertSummary words =
                    new AlertSummary(alert, now, journal, toldCauses, now(), ZonedDateTime.now(ZoneId.systemDefault()));
            subject = words.subject();
            summary = words.text();
            text = programs.isShipped(hook) ? mail(summary, now) : status(now);
            toldCauses.putAll(AlertSummary.causes(now));
        } catch (RuntimeException e) { // The policy would wait for the end of this alert for ever.
            sender.failed(now());
            throw e;
        }
        Threads.reportIfFails(programs.runOwn(
                        hook, variables(self, alert.level(), alert.key(), subject, summary), text, TIMEOUT)
                .thenAccept(outcome -> schedule(Duration.ZERO, () -> ended(sender, alert, subject, outcome))));
    }

    /** The text for a person. */
    private String mail(String summary, Assessment now) {
        return summary
                + undelivered.map(it -> "\n" + LATE + it + "\n").orElse("")
                + "\nThe status now:\n\n"
                + statusText.apply(now.report().withoutCaveats());
    }

    /** The text for a user's own program, which may parse it. */
    private String status(Assessment now) {
        return undelivered
                        .map(it -> LATE + it + "\nThe warning about that below has ended with this alert.\n\n")
                        .orElse("")
                + statusText.apply(now.report());
    }

    private void ended(AlertPolicy sender, Alert alert, String subject, RunOutcome outcome) {
        if (outcome instanceof RunOutcome.Succeeded) {
            log.info("the alert was sent: {}", subject);
            sender.delivered(now());
            if (alert.news() == Alert.News.ALL_CLEAR) {
                toldCauses.clear();
            }
            problems = List.of();
            undelivered = Optional.empty();
            toldAt = Instant.now();
            memoryFile.update(new AlertMemoryFile.Stored(sender.memory(), toldAt));
            return;
        }
        Duration pause = sender.failed(now());
        undelivered = undelivered.or(() -> Optional.of(subject));
        problems = List.of(Problem.of(ProblemCode.ALERT_FAILED, "the last alert was not sent: " + outcome.reason()));
        Events.of(EventCode.ALERT_FAILED)
                .with("reason", outcome.reason())
                .publish(
                        "the alert could not be sent, and flip will try again in {} s: {}",
                        pause.toSeconds(),
                        outcome.reason());
    }

    private static Moment now() {
        return new Moment(System.nanoTime());
    }

    private static Map<String, String> variables(
            ServerId self, Alert.Level level, String key, String subject, String summary) {
        Map<String, String> variables = new HashMap<>();
        variables.put(ScriptEnvironment.EVENT, EVENT);
        variables.put("FLIP_SERVER", self.value());
        variables.put("FLIP_SEVERITY", Ascii.toLowerCase(level.name()));
        variables.put("FLIP_ALERT_KEY", key);
        variables.put("FLIP_SUBJECT", TextSanitizer.printable(subject));
        variables.put(
                "FLIP_SUMMARY", summary.lines().map(TextSanitizer::printable).collect(Collectors.joining("\n")));
        return variables;
    }

    /** Sends a test alert. {@code FLIP_TEST} lets a hook report a partial failure, which is not tried again. */
    public static CompletableFuture<RunOutcome> sendTest(ProgramRunner programs, ServerId self, Program hook) {
        String text = "This is a test alert from `flip doctor`.\n";
        Map<String, String> variables =
                variables(self, Alert.Level.INFO, "flip-test", "flip on " + self + ": a test", text);
        variables.put("FLIP_TEST", "1");
        return programs.runOwn(hook, variables, text, TIMEOUT);
    }

    /** Has a shipped hook check its arguments, its file of options and curl, without sending anything. */
    public static CompletableFuture<RunOutcome> dryRun(ProgramRunner programs, Program hook) {
        Map<String, String> variables = Map.of(ScriptEnvironment.EVENT, EVENT, "FLIP_SUBJECT", "", "FLIP_DRY_RUN", "1");
        return programs.runOwn(hook, variables, "", TIMEOUT);
    }

    private synchronized void schedule(Duration delay, Runnable task) {
        if (!executor.isShutdown()) {
            var _ = executor.schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public synchronized void close() {
        executor.shutdownNow();
    }
}
