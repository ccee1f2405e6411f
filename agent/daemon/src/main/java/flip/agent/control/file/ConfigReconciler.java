package flip.agent.control.file;

import com.google.common.util.concurrent.Uninterruptibles;
import flip.agent.api.AgentUnavailableException;
import flip.agent.api.CommandException;
import flip.agent.api.EventCode;
import flip.agent.api.Problem;
import flip.agent.api.ProblemCode;
import flip.agent.config.ConfigDifferences;
import flip.agent.config.SharedSecrets;
import flip.agent.control.change.ClusterValidator;
import flip.agent.control.change.HostValidator;
import flip.agent.control.change.OrderExpiry;
import flip.agent.control.change.PlannedChange;
import flip.agent.control.change.ProposalSubmitter;
import flip.agent.control.keys.ClusterKeys;
import flip.agent.os.ShellQuoting;
import flip.agent.os.TextSanitizer;
import flip.agent.os.Threads;
import flip.agent.runtime.ClusterAccess;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.agent.telemetry.Events;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Document;
import flip.systems.catalog.RefusedChangeException;
import flip.systems.command.ConfigFilePolicy;
import flip.systems.command.Handover;
import flip.systems.placement.DocumentDraft;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes that no command asks for: proposes a newer file, ends orders whose time is over, and follows the keys of the
 * document. It has a thread only while there is something to do.
 */
public final class ConfigReconciler implements AutoCloseable {
    /** Pause while something cannot be done yet. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(250);

    /** Longest pause while the file is behind. */
    private static final Duration PERIOD = Duration.ofSeconds(5);

    private static final String CORRECT_IT = "Correct that, and run `flip reload` again.";

    private static final Logger log = LoggerFactory.getLogger("flip.orders");

    /**
     * A file that waits to be proposed.
     *
     * @param mayWait whether it waits for a quorum, as at the start. A reload does not
     * @param result for the operator who waits; fails with a {@link CommandException}
     */
    private record PendingFile(ClusterSpec file, boolean mayWait, CompletableFuture<FileChange> result) {}

    /**
     * What a file changes.
     *
     * @param before the agreement from which the change starts
     * @param handover has the next document, or that of {@code before} if the file is in force
     */
    public record FileChange(Agreed before, PlannedChange change, Handover handover) {}

    /** A file that does not come into force. */
    private static final class RefusedFileException extends Exception {
        private static final long serialVersionUID = 1L;

        /** For the status; empty if the file only lacks later changes. */
        final transient Optional<Problem> problem;

        RefusedFileException(Problem problem) {
            super(problem.line());
            this.problem = Optional.of(problem);
        }

        RefusedFileException(String message) {
            super(message);
            problem = Optional.empty();
        }
    }

    private final LocalConfigFile ownFile;
    private final HostValidator host;
    private final ClusterValidator validator;
    private final ClusterAccess cluster;
    private final ProposalSubmitter proposals;
    private final ClusterKeys keys;
    private final ScheduledThreadPoolExecutor executor = Threads.scheduler("flip-config");

    private final OrderExpiry orderExpiry;
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private final AtomicBoolean isViewRequested = new AtomicBoolean();
    private final AtomicReference<PendingFile> waiting = new AtomicReference<>();
    private volatile ClusterSpec latest;
    private Future<?> next = CompletableFuture.completedFuture(null);

    /** Reason why the file was refused that was read last; empty if it was taken. */
    private volatile Optional<Problem> refusal = Optional.empty();

    public ConfigReconciler(
            LocalConfigFile ownFile,
            HostValidator host,
            ClusterValidator validator,
            ClusterAccess cluster,
            ProposalSubmitter proposals,
            ClusterKeys keys) {
        this.ownFile = ownFile;
        this.host = host;
        this.validator = validator;
        this.cluster = cluster;
        this.proposals = proposals;
        this.keys = keys;
        orderExpiry = new OrderExpiry(host.self(), proposals);
        latest = host.settings().clusterSpec();
        executor.setRemoveOnCancelPolicy(true);
        executor.setKeepAliveTime(1, TimeUnit.MINUTES);
        executor.allowCoreThreadTimeOut(true);
    }

    /** Looks soon, because another document may be in force. This never waits. */
    public void scheduleReconcile() {
        if (isWoken.compareAndSet(false, true)) {
            executor.execute(this::reconcile);
        }
    }

    /** Takes the file that an operator had read again, and tells later what became of it. */
    CompletableFuture<FileChange> reload(ClusterSpec file) {
        latest = file;
        return enqueue(file, false);
    }

    /**
     * Tells what a reload of that file would change. Blocks while the servers check it.
     *
     * @throws CommandException when the file would be refused
     */
    FileChange preview(ClusterSpec file) {
        try {
            return plan(file, proposals.agreed(), false);
        } catch (RefusedFileException e) {
            throw new CommandException(CommandException.REFUSED, String.valueOf(e.getMessage()));
        }
    }

    private CompletableFuture<FileChange> enqueue(ClusterSpec file, boolean mayWait) {
        PendingFile pending = new PendingFile(file, mayWait, new CompletableFuture<>());
        PendingFile replaced = waiting.getAndSet(pending);
        if (replaced != null) {
            replaced.result()
                    .completeExceptionally(
                            new CommandException(
                                    CommandException.UNKNOWN,
                                    "the agent has read its file again meanwhile: `flip config --diff` tells whether it is in force"));
        }
        scheduleReconcile();
        return pending.result();
    }

    /** Takes the keys of that file. */
    void reloadKeys(SharedSecrets inFile) {
        keys.fileHas(inFile);
    }

    /** Returns whether the keys of the file count, as they do until {@code flip key} is used. */
    boolean usesKeysOfFile() {
        return !keys.isStored();
    }

    /** Takes the latest file again, for a node that may be in another cluster. This never waits. */
    public void nodeStarted() {
        Future<?> unused = enqueue(latest, true);
    }

    /** Tries once to begin a new epoch, by proposing an unchanged document. This never waits. */
    public void requestView() {
        isViewRequested.set(true);
        scheduleReconcile();
    }

    /** Problems for the status. */
    public List<Problem> problems() {
        return Stream.of(refusal, keys.problem(), keys.warning())
                .flatMap(Optional::stream)
                .toList();
    }

    private void reconcile() {
        isWoken.set(false);
        next.cancel(false);
        Optional<Duration> pause = Optional.of(RETRY_DELAY);
        try {
            Optional<Agreed> agreed = cluster.agreed();
            if (agreed.isEmpty()) {
                postpone();
            }
            pause = agreed.flatMap(this::reconcile);
        } catch (AgentUnavailableException e) {
            log.debug("the node is asked again: {}", e.getMessage());
        } catch (RuntimeException | Error e) {
            Threads.report(e);
            pause = Optional.of(PERIOD);
        }
        pause.ifPresent(it -> next = executor.schedule(() -> reconcile(), it.toMillis(), TimeUnit.MILLISECONDS));
    }

    /** Answers a reload while this server is in no cluster. The file then waits, as at a start. */
    private void postpone() {
        PendingFile pending = waiting.get();
        if (pending == null
                || pending.mayWait()
                || !waiting.compareAndSet(pending, new PendingFile(pending.file(), true, new CompletableFuture<>()))) {
            return;
        }
        ClusterSpec started = host.settings().clusterSpec();
        if (pending.file().configuration().equals(started.configuration())) {
            publishUnchanged();
            pending.result().complete(unchanged(new Agreed(View.NONE, started, false)));
        } else {
            String message =
                    ownFile.path() + " waits until this server is in a cluster. To form one with it, restart the agent";
            Events.of(EventCode.CONFIG_WARNING).publish("{}", message);
            pending.result().completeExceptionally(new CommandException(CommandException.UNKNOWN, message));
        }
    }

    private void publishUnchanged() {
        Events.of(EventCode.CONFIG_UNCHANGED)
                .with("file", ownFile.path())
                .publish("{} has no change of the cluster's configuration", ownFile.path());
    }

    /** Does what is due. Returns the pause until the next look; empty if nothing is left. */
    private Optional<Duration> reconcile(Agreed agreed) {
        PendingFile pending = waiting.get();
        if (pending != null && take(pending, agreed)) {
            waiting.compareAndSet(pending, null);
        }
        boolean agrees = ownFile.agreesWith(agreed);
        if (agrees) {
            refusal = Optional.empty();
        }
        boolean hasKeys = keys.follow(agreed);
        Optional<Duration> untilOrdersEnd = orderExpiry.endOrders(agreed);
        if (isViewRequested.getAndSet(false)) {
            proposeUnchanged(agreed);
        }
        // The status must not keep a refusal for long after the file was put back.
        if (!hasKeys || waiting.get() != null || refusal.isPresent()) {
            return Optional.of(RETRY_DELAY);
        }
        return untilOrdersEnd.or(() -> Optional.of(PERIOD).filter(it -> !agrees));
    }

    /** Proposes a file, or refuses it. Returns false if that has to be tried again. */
    private boolean take(PendingFile pending, Agreed agreed) {
        ClusterSpec file = pending.file();
        refusal = Optional.empty();
        if (!pending.mayWait()) {
            ownFile.read(file); // Its time of change may be the same as before.
        } else if (!agreed.isLeased() && ownFile.decide(file, agreed) instanceof ConfigFilePolicy.Ignored) {
            return false; // The file may have come into force while this server was down.
        }
        try {
            FileChange change = plan(file, agreed, pending.mayWait());
            if (!change.handover().document().equals(agreed.clusterSpec())) {
                return propose(pending, change);
            }
            if (!pending.mayWait()) {
                cluster.fileRead(file);
                publishUnchanged();
            }
            pending.result().complete(change);
        } catch (RefusedFileException e) {
            refuse(pending, CommandException.REFUSED, e);
        }
        return true;
    }

    private boolean propose(PendingFile pending, FileChange change) {
        cluster.fileRead(pending.file());
        if (pending.mayWait() && cluster.whyNot(change.before().clusterSpec()).isPresent()) {
            return false;
        }
        try {
            proposals.propose(change.before(), change.handover().document());
            ownFile.remember(Document.filePart(pending.file().configuration().text()));
            pending.result().complete(change);
        } catch (CommandException e) {
            if (e.code().equals(CommandException.OVERTAKEN)
                    || (pending.mayWait() && e.code().equals(CommandException.UNKNOWN))) {
                return false; // Mostly by the same file, from another server.
            }
            refuse(pending, e.code(), refused("is not in force: " + e.getMessage(), "Reload it again later."));
        }
        return true;
    }

    /** Decides about a file, has the servers check it, and makes the next document. */
    private FileChange plan(ClusterSpec file, Agreed agreed, boolean atStart) throws RefusedFileException {
        ConfigFilePolicy.Decision decision = ownFile.decide(file, agreed);
        if (decision instanceof ConfigFilePolicy.Unchanged) {
            return unchanged(agreed);
        }
        requireNewer(decision, agreed);
        Optional<String> why = cluster.whyNot(agreed.clusterSpec()).isEmpty()
                ? validator.validate(agreed, file, atStart)
                : host.whyNotOffered(agreed.clusterSpec(), file);
        if (why.isPresent()) {
            throw refused(why.get(), CORRECT_IT);
        }
        String text = file.configuration().text();
        String summary = "version "
                + file.configuration().version()
                + " of the file changes "
                + ConfigDifferences.between(agreed.text(), text);
        try {
            DocumentDraft draft = new DocumentDraft(agreed.clusterSpec(), agreed.view()).configure(file);
            ClusterSpec next = draft.build("the agent of " + host.self(), TextSanitizer.printable(summary));
            return new FileChange(
                    agreed,
                    planned(draft, ConfigDifferences.lines(agreed.text(), text)),
                    new Handover(next, agreed.view(), draft.moves(next)));
        } catch (RefusedChangeException e) {
            throw refused("is refused: " + e.getMessage(), CORRECT_IT);
        }
    }

    private void requireNewer(ConfigFilePolicy.Decision decision, Agreed agreed) throws RefusedFileException {
        String path = ownFile.path().toString();
        if (decision instanceof ConfigFilePolicy.Stale stale) {
            throw refused(
                    "is stale, and is refused: it would take back later changes of "
                            + ConfigDifferences.sentence(stale.reverted()),
                    "Add them to the file at its source; `flip config --diff` shows them. To undo them, run `"
                            + ShellQuoting.line("flip", "apply", "--force", path)
                            + "`.");
        }
        if (decision instanceof ConfigFilePolicy.Ignored ignored) {
            throw new RefusedFileException(Problem.of(
                            ProblemCode.CONFIG_DRIFT,
                            "%s is not in force: it changes %s, but its `version` is not above %d"
                                    .formatted(
                                            path, ConfigDifferences.sentence(ignored.edited()), agreed.fileVersion()))
                    .with("server", host.self())
                    .withRemedy("Run `"
                            + ShellQuoting.flip("apply", path)
                            + "`, or drop the changes with `flip config --save`."));
        }
        if (decision instanceof ConfigFilePolicy.Outdated) {
            throw new RefusedFileException(path
                    + " is older than the configuration in force, which stays. `flip config --diff` shows what it lacks. To go back to this file, run `"
                    + ShellQuoting.flip("apply", path)
                    + "`.");
        }
    }

    private FileChange unchanged(Agreed agreed) {
        return new FileChange(
                agreed,
                planned(new DocumentDraft(agreed.clusterSpec(), agreed.view()), List.of()),
                new Handover(agreed.clusterSpec(), agreed.view(), List.of()));
    }

    private PlannedChange planned(DocumentDraft draft, List<String> differences) {
        return new PlannedChange(draft, ownFile.path() + " is in force", "", "", differences);
    }

    private RefusedFileException refused(String why, String remedy) {
        return new RefusedFileException(Problem.of(ProblemCode.CONFIG_REFUSED, ownFile.path() + " " + why)
                .withRemedy(remedy));
    }

    private void refuse(PendingFile pending, String code, RefusedFileException reason) {
        refusal = reason.problem;
        String message = String.valueOf(reason.getMessage());
        if (reason.problem.isPresent()) {
            Events.of(EventCode.CONFIG_REFUSED).publish("{}", message);
        } else if (!pending.mayWait()) { // A server may start with an old file.
            Events.of(EventCode.CONFIG_WARNING).publish("{}", message);
        }
        pending.result().completeExceptionally(new CommandException(code, message));
    }

    private void proposeUnchanged(Agreed agreed) {
        try {
            proposals.propose(
                    agreed,
                    DocumentDraft.unchanged(
                            agreed.clusterSpec(),
                            "the agent of " + host.self(),
                            "nothing changes, but elections get new tokens"));
        } catch (CommandException e) {
            log.debug("elections will ask for a view again: {}", e.getMessage());
        }
    }

    /** Ends the work. A write to data_dir that is under way gets a moment to finish. */
    @Override
    public void close() {
        executor.shutdownNow();
        if (!Uninterruptibles.awaitTerminationUninterruptibly(executor, RETRY_DELAY)) {
            log.debug("a proposal is left without an answer");
        }
    }
}
