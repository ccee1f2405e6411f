package flip.agent.control.file;

import com.google.common.util.concurrent.Uninterruptibles;
import flip.agent.api.AgentUnavailableException;
import flip.agent.api.CommandException;
import flip.agent.api.EventCode;
import flip.agent.config.AgreedSpecReader;
import flip.agent.config.edit.ConfigDifferences;
import flip.agent.control.change.ConfigPlanner;
import flip.agent.control.change.HostValidator;
import flip.agent.control.change.OrderExpiry;
import flip.agent.control.change.PlannedChange;
import flip.agent.control.change.ProposalSubmitter;
import flip.agent.control.keys.ClusterKeys;
import flip.agent.os.TextSanitizer;
import flip.agent.os.Threads;
import flip.agent.runtime.ClusterAccess;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.agent.telemetry.Events;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.RefusedChangeException;
import flip.systems.command.ConfigPolicy;
import flip.systems.command.ConfigPolicy.Trigger;
import flip.systems.command.Handover;
import flip.systems.placement.DocumentDraft;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the changes that no command asks for: proposes a newer file, ends orders whose time is over, and follows the
 * keys of the document. It has a thread only while there is something to do.
 */
public final class ConfigReconciler implements AutoCloseable {
    /** Delay before the next try, while something cannot be done yet. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(250);

    /** Delay after an internal error. */
    private static final Duration ERROR_DELAY = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger("flip.orders");

    /**
     * A file that waits to be proposed.
     *
     * @param trigger a start waits for a quorum, and a reload does not
     * @param result for the operator who waits; fails with a {@link CommandException}
     */
    private record PendingFile(ClusterSpec file, Trigger trigger, CompletableFuture<FileChange> result) {
        boolean mayWait() {
            return trigger == Trigger.START;
        }
    }

    /**
     * What a file changes.
     *
     * @param before the agreement from which the change starts
     * @param handover has the next document, or that of {@code before} if nothing changes
     * @param whyIgnored a sentence if the file differs, but has no higher version
     */
    public record FileChange(Agreed before, PlannedChange change, Handover handover, Optional<String> whyIgnored) {}

    /**
     * This server before it gave way to another one that also had the casting vote.
     *
     * @param nextIdentity with which it joins again
     */
    private record FormerWinner(ClusterConfig document, long nextIdentity) {}

    private final Path path;
    private final HostValidator host;
    private final ConfigPlanner planner;
    private final ClusterAccess cluster;
    private final ProposalSubmitter proposals;
    private final ClusterKeys keys;
    private final ScheduledThreadPoolExecutor executor = Threads.scheduler("flip-config");

    private final OrderExpiry orderExpiry;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final AtomicBoolean isViewRequested = new AtomicBoolean();
    private final AtomicReference<View> viewWithCheckedPermits = new AtomicReference<>();
    private final AtomicReference<PendingFile> pendingFile = new AtomicReference<>();
    private final AtomicReference<FormerWinner> formerWinner = new AtomicReference<>();
    private volatile ClusterSpec latestFile;
    private Future<?> next = CompletableFuture.completedFuture(null);

    public ConfigReconciler(
            Path path,
            HostValidator host,
            ConfigPlanner planner,
            ClusterAccess cluster,
            ProposalSubmitter proposals,
            ClusterKeys keys) {
        this.path = path;
        this.host = host;
        this.planner = planner;
        this.cluster = cluster;
        this.proposals = proposals;
        this.keys = keys;
        orderExpiry = new OrderExpiry(host.self(), cluster, proposals);
        latestFile = host.settings().clusterSpec();
        executor.setRemoveOnCancelPolicy(true);
        executor.setKeepAliveTime(1, TimeUnit.MINUTES);
        executor.allowCoreThreadTimeOut(true);
    }

    /** Schedules a reconciliation, as is needed after each new document. Does not block. */
    public void scheduleReconcile() {
        if (isScheduled.compareAndSet(false, true)) {
            executor.execute(this::reconcile);
        }
    }

    /** Queues a file that was reloaded. The result is completed when the file is in force, ignored or refused. */
    CompletableFuture<FileChange> reload(ClusterSpec file) {
        latestFile = file;
        return enqueue(file, Trigger.RELOAD);
    }

    /**
     * Tells what a reload of that file would change. Blocks while the servers check it.
     *
     * @throws RefusedChangeException when the file would be refused
     */
    FileChange preview(ClusterSpec file) {
        return plan(file, proposals.agreed(), Trigger.RELOAD);
    }

    private CompletableFuture<FileChange> enqueue(ClusterSpec file, Trigger trigger) {
        PendingFile pending = new PendingFile(file, trigger, new CompletableFuture<>());
        PendingFile replaced = pendingFile.getAndSet(pending);
        if (replaced != null) {
            replaced.result()
                    .completeExceptionally(new CommandException(
                            CommandException.UNKNOWN,
                            "the agent has read its configuration file again in the meantime: `flip"
                                    + " config --diff` shows whether the file is active"));
        }
        scheduleReconcile();
        return pending.result();
    }

    /** Queues the latest file again, because the new node may be in another cluster. Does not block. */
    public void nodeStarted() {
        var _ = enqueue(latestFile, Trigger.START);
    }

    /**
     * Notes that this server has given way to another one that also had the casting vote (W8). Once it has joined
     * again, it writes a change that was lost into the document. So each server warns of it, also after a restart.
     *
     * @param document the last one in force here
     */
    public void gaveWay(ClusterConfig document, long nextIdentity) {
        formerWinner.set(new FormerWinner(document, nextIdentity));
    }

    /** Tries once to begin a new epoch, by proposing an unchanged document. Does not block. */
    public void requestView() {
        isViewRequested.set(true);
        scheduleReconcile();
    }

    /** Tries once to note in the document of that view that no permit is above its max_ttl. Does not block. */
    public void forgetFormerPermits(View checked) {
        viewWithCheckedPermits.set(checked);
        scheduleReconcile();
    }

    private void reconcile() {
        isScheduled.set(false);
        next.cancel(false);
        Optional<Duration> delay = Optional.of(RETRY_DELAY);
        try {
            Optional<Agreed> agreed = cluster.agreed();
            if (agreed.isEmpty()) {
                postpone();
            }
            delay = agreed.flatMap(this::reconcile);
        } catch (AgentUnavailableException e) {
            log.debug("the node is asked again: {}", e.getMessage());
        } catch (RuntimeException | Error e) {
            Threads.report(e);
            delay = Optional.of(ERROR_DELAY);
        }
        delay.ifPresent(it -> next = executor.schedule(() -> reconcile(), it.toMillis(), TimeUnit.MILLISECONDS));
    }

    /** Answers a reload while this server is in no cluster. The file then waits, as at a start. */
    private void postpone() {
        PendingFile pending = pendingFile.get();
        if (pending == null
                || pending.mayWait()
                || !pendingFile.compareAndSet(
                        pending, new PendingFile(pending.file(), Trigger.START, new CompletableFuture<>()))) {
            return;
        }
        ClusterSpec started = host.settings().clusterSpec();
        if (pending.file().configuration().equals(started.configuration())) {
            publishUnchanged();
            pending.result().complete(plan(started, new Agreed(View.NONE, started, false), Trigger.RELOAD));
        } else {
            String message =
                    path + " cannot be applied until this server has joined a cluster. To form a cluster with this"
                            + " file, restart the agent";
            Events.of(EventCode.CONFIG_WARNING).publish("{}", message);
            pending.result().completeExceptionally(new CommandException(CommandException.UNKNOWN, message));
        }
    }

    private void publishUnchanged() {
        Events.of(EventCode.CONFIG_UNCHANGED)
                .with("file", path)
                .publish("{} does not change the cluster's configuration", path);
    }

    /** Does what is due. Returns the delay until the next reconciliation; empty if nothing is left to do. */
    private Optional<Duration> reconcile(Agreed agreed) {
        PendingFile pending = pendingFile.get();
        if (pending != null && proposeFile(pending, agreed)) {
            pendingFile.compareAndSet(pending, null);
        }
        // This server's file comes first, because it may bring the lost change back.
        FormerWinner former = formerWinner.get();
        if (former != null && pending == null && recordLostChange(former, agreed)) {
            formerWinner.compareAndSet(former, null);
        }
        boolean hasKeys = keys.reconcile(agreed);
        Optional<Duration> untilOrdersEnd = orderExpiry.endOrders(agreed);
        String author = "the agent of " + host.self();
        if (isViewRequested.getAndSet(false)) {
            proposeForElections(
                    agreed,
                    DocumentDraft.unchanged(
                            agreed.clusterSpec(), author, "nothing changes, but elections get new tokens"));
        }
        Optional.ofNullable(viewWithCheckedPermits.getAndSet(null))
                .flatMap(checked -> DocumentDraft.withoutFormerPermits(agreed.clusterSpec(), checked, author))
                .ifPresent(it -> proposeForElections(agreed, it));
        boolean isDone = hasKeys && pendingFile.get() == null && formerWinner.get() == null;
        return isDone ? untilOrdersEnd : Optional.of(RETRY_DELAY);
    }

    /** Records in the document a change that was lost, if there is one. Returns false if a retry is needed. */
    private boolean recordLostChange(FormerWinner former, Agreed agreed) {
        if (!agreed.isLeased() || !agreed.view().isVoter(host.self(), former.nextIdentity())) {
            return false;
        }
        ClusterSpec inForce = agreed.clusterSpec();
        Optional<String> lost = LostChange.find(
                new AgreedSpecReader(host.self()).read(former.document().text()), inForce);
        if (lost.isEmpty()) {
            return true;
        }
        try {
            proposals.propose(
                    agreed,
                    DocumentDraft.unchanged(
                            inForce, "the agent of " + host.self(), "a lost change is recorded", lost.get()));
            return true;
        } catch (CommandException e) {
            log.debug("the lost change is recorded later: {}", e.getMessage());
            return false;
        }
    }

    /** Proposes a file, or refuses it. Returns false if that has to be tried again. */
    private boolean proposeFile(PendingFile pending, Agreed agreed) {
        ClusterSpec file = pending.file();
        boolean isNewer = ConfigPolicy.isNewer(file, agreed.clusterSpec());
        // Without a lease, this server may not have heard yet that the file has come into force.
        if (pending.mayWait()
                && isNewer
                && (!agreed.isLeased() || cluster.whyNot(agreed.clusterSpec()).isPresent())) {
            return false;
        }
        cluster.fileRead(file);
        if (pending.mayWait() && !isNewer) {
            return true; // The status reports a file that differs.
        }
        try {
            FileChange change = plan(file, agreed, pending.trigger());
            if (change.whyIgnored().isPresent()) {
                Events.of(EventCode.CONFIG_WARNING)
                        .publish("{}", change.whyIgnored().get());
            } else if (change.change().isEmpty()) {
                publishUnchanged();
            } else {
                proposals.propose(agreed, change.handover().document());
                change.change()
                        .plan()
                        .warnings()
                        .forEach(it -> Events.of(EventCode.CONFIG_WARNING).publish("{} is active: {}", path, it));
            }
            pending.result().complete(change);
        } catch (RefusedChangeException e) {
            refuse(pending, CommandException.REFUSED, String.valueOf(e.getMessage()));
        } catch (CommandException e) {
            if (e.code().equals(CommandException.OVERTAKEN)
                    || (pending.mayWait() && e.code().equals(CommandException.UNKNOWN))) {
                return false; // Mostly, another server has proposed the same file.
            }
            refuse(pending, e.code(), path + " was not applied: " + e.getMessage() + ". Reload it again later");
        }
        return true;
    }

    private FileChange plan(ClusterSpec file, Agreed agreed, Trigger trigger) {
        if (ConfigPolicy.isNewer(file, agreed.clusterSpec())) {
            proposals.requireAgreeable(agreed.clusterSpec());
        }
        PlannedChange change =
                PlannedChange.of(planner.plan(agreed, file, path.toString(), trigger, Set.of()), path + " is active");
        String text = file.configuration().text();
        if (change.isEmpty()) {
            List<String> differences = ConfigDifferences.paths(agreed.text(), text);
            String whyIgnored = ("%s differs from the active configuration (%s), but its `version` is not above %d. To"
                            + " apply it, run `flip apply`")
                    .formatted(path, ConfigDifferences.sentence(differences), agreed.fileVersion());
            return new FileChange(
                    agreed,
                    change,
                    new Handover(agreed.clusterSpec(), agreed.view(), List.of()),
                    Optional.of(whyIgnored).filter(it -> !differences.isEmpty()));
        }
        String summary = "version " + file.configuration().version() + " of the file changes "
                + ConfigDifferences.between(agreed.text(), text);
        ClusterSpec next = change.draft().build("the agent of " + host.self(), TextSanitizer.printable(summary));
        return new FileChange(
                agreed, change, new Handover(next, agreed.view(), change.draft().moves(next)), Optional.empty());
    }

    private static void refuse(PendingFile pending, String code, String message) {
        Events.of(EventCode.CONFIG_REFUSED).publish("{}", message);
        pending.result().completeExceptionally(new CommandException(code, message));
    }

    private void proposeForElections(Agreed agreed, ClusterSpec document) {
        try {
            proposals.propose(agreed, document);
        } catch (CommandException e) {
            log.debug("elections will ask again: {}", e.getMessage());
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
