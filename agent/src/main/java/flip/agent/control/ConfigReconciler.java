package flip.agent.control;

import com.google.common.util.concurrent.Uninterruptibles;
import flip.agent.api.CommandException;
import flip.agent.api.EventCode;
import flip.agent.api.Problem;
import flip.agent.api.ProblemCode;
import flip.agent.config.ConfigDifferences;
import flip.agent.config.SharedSecrets;
import flip.agent.os.TextSanitizer;
import flip.agent.os.Threads;
import flip.agent.runtime.ClusterAccess;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.agent.telemetry.Events;
import flip.systems.ConfigFilePolicy;
import flip.systems.ConstraintTimers;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Constraint;
import flip.systems.catalog.Document;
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
 * Changes that no command asks for: proposes a newer file, ends orders whose time is over, and
 * follows the keys of the document. It has a thread only while there is something to do.
 */
public final class ConfigReconciler implements AutoCloseable {
    /** Pause while something cannot be done yet. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(250);

    /** Longest pause while the file is behind. */
    private static final Duration PERIOD = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger("flip.orders");

    /**
     * A file that waits to be proposed.
     *
     * @param mayWait whether it waits for a quorum, as at the start. A reload does not
     */
    private record Read(ClusterSpec file, boolean mayWait) {}

    private final LocalConfigFile ownFile;
    private final HostValidator host;
    private final ClusterValidator validator;
    private final ClusterAccess cluster;
    private final ProposalSubmitter proposals;
    private final ClusterKeys keys;
    private final ScheduledThreadPoolExecutor executor = Threads.scheduler("flip-config");

    private final ConstraintTimers constraintTimers = new ConstraintTimers();
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private final AtomicBoolean isViewRequested = new AtomicBoolean();
    private final AtomicReference<Read> waiting = new AtomicReference<>();
    private volatile ClusterSpec latest;
    private Future<?> next = CompletableFuture.completedFuture(null);

    /** Reason why the file was refused that was read last; empty if it was taken. */
    private volatile Optional<Problem> refusal = Optional.empty();

    ConfigReconciler(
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

    /** Takes the file that an operator had read again. This never waits. */
    public void reload(ClusterSpec file) {
        latest = file;
        waiting.set(new Read(file, false));
        scheduleReconcile();
    }

    /**
     * Takes the keys of that file. Returns whether they count, as they do until {@code flip key} is
     * used.
     */
    public boolean reloadKeys(SharedSecrets inFile) {
        return keys.fileHas(inFile);
    }

    /** Takes the latest file again, for a node that may be in another cluster. This never waits. */
    public void nodeStarted() {
        waiting.set(new Read(latest, true));
        scheduleReconcile();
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
        } catch (IllegalStateException e) {
            log.debug("the node is asked again: {}", e.getMessage());
        } catch (RuntimeException e) {
            Events.of(EventCode.AGENT_FAILED)
                    .publish("files, orders and keys are not looked after, for now", e);
            pause = Optional.of(PERIOD);
        }
        pause.ifPresent(
                it ->
                        next =
                                executor.schedule(
                                        () -> reconcile(), it.toMillis(), TimeUnit.MILLISECONDS));
    }

    /** Answers a reload while this server is in no cluster. The file then waits, as at a start. */
    private void postpone() {
        Read read = waiting.get();
        if (read == null
                || read.mayWait()
                || !waiting.compareAndSet(read, new Read(read.file(), true))) {
            return;
        }
        if (read.file().configuration().equals(host.settings().clusterSpec().configuration())) {
            Events.of(EventCode.CONFIG_UNCHANGED)
                    .with("file", ownFile.path())
                    .publish("{} has no change of the cluster's configuration", ownFile.path());
        } else {
            Events.of(EventCode.CONFIG_WARNING)
                    .publish(
                            "{} waits until this server is in a cluster. To form one with it, restart the agent",
                            ownFile.path());
        }
    }

    /** Does what is due. Returns the pause until the next look; empty if nothing is left. */
    private Optional<Duration> reconcile(Agreed agreed) {
        Read read = waiting.get();
        if (read != null && take(read, agreed)) {
            waiting.compareAndSet(read, null);
        }
        boolean agrees = ownFile.agreesWith(agreed);
        if (agrees) {
            refusal = Optional.empty();
        }
        boolean hasKeys = keys.follow(agreed);
        Optional<Duration> untilOrdersEnd = endOrders(agreed);
        if (isViewRequested.getAndSet(false)) {
            proposeUnchanged(agreed);
        }
        if (!hasKeys || waiting.get() != null) {
            return Optional.of(RETRY_DELAY);
        }
        return untilOrdersEnd.or(() -> Optional.of(PERIOD).filter(it -> !agrees));
    }

    /** Proposes a file, or refuses it. Returns false if that has to be tried again. */
    private boolean take(Read read, Agreed agreed) {
        ClusterSpec file = read.file();
        long version = file.configuration().version();
        refusal = Optional.empty();
        if (!read.mayWait()) {
            ownFile.read(file); // Its time of change may be the same as before.
        }
        ConfigFilePolicy.Decision decision = ownFile.decide(file, agreed);
        if (decision instanceof ConfigFilePolicy.Stale stale) {
            refuse(
                    "is stale, and is refused: it would take back later changes of "
                            + ConfigDifferences.sentence(stale.reverted()),
                    "Run `flip config --save`, and edit again. If you mean it, run `flip apply --yes "
                            + ownFile.path()
                            + "`.");
            return true;
        }
        if (!(decision instanceof ConfigFilePolicy.Propose)) {
            takeOld(read, agreed, decision);
            return true;
        }
        Optional<String> why =
                cluster.whyNot(agreed.clusterSpec()).isEmpty()
                        ? validator.validate(agreed, file, read.mayWait())
                        : host.whyNotOffered(agreed.clusterSpec(), file);
        if (why.isPresent()) {
            refuse(why.get());
            return true;
        }
        cluster.fileRead(file);
        if (read.mayWait() && cluster.whyNot(agreed.clusterSpec()).isPresent()) {
            return false;
        }
        try {
            String summary =
                    "version "
                            + version
                            + " of the file changes "
                            + ConfigDifferences.between(agreed.text(), file.configuration().text());
            proposals.propose(
                    agreed,
                    new DocumentDraft(agreed.clusterSpec(), agreed.view())
                            .configure(file)
                            .build(
                                    "the agent of " + host.self(),
                                    TextSanitizer.printable(summary)));
            ownFile.remember(Document.filePart(file.configuration().text()));
        } catch (CommandException e) {
            if (e.code().equals(CommandException.OVERTAKEN)
                    || (read.mayWait() && e.code().equals(CommandException.UNKNOWN))) {
                return false; // Mostly by the same file, from another server.
            }
            refuse("is not in force: " + e.getMessage(), "Reload it again later.");
        } catch (IllegalArgumentException e) {
            refuse("is refused: " + e.getMessage());
        }
        return true;
    }

    private void takeOld(Read read, Agreed agreed, ConfigFilePolicy.Decision decision) {
        if (read.mayWait()) {
            return; // A server may start with an old file.
        }
        if (decision instanceof ConfigFilePolicy.Unchanged) {
            cluster.fileRead(read.file());
            Events.of(EventCode.CONFIG_UNCHANGED)
                    .with("file", ownFile.path())
                    .publish("{} has no change of the cluster's configuration", ownFile.path());
        } else {
            refuse(
                    "differs from the configuration in force, whose version is "
                            + agreed.fileVersion()
                            + ": nothing changes until its `version` is higher than that",
                    "Raise `version` and reload, or run `flip config --save` to drop the changes.");
        }
    }

    private void refuse(String why) {
        refuse(why, "Correct that, and reload the agent again.");
    }

    private void refuse(String why, String remedy) {
        Problem problem =
                Problem.of(ProblemCode.CONFIG_REFUSED, ownFile.path() + " " + why)
                        .withRemedy(remedy);
        refusal = Optional.of(problem);
        Events.of(EventCode.CONFIG_REFUSED).publish("{}", problem.line());
    }

    /** Ends the orders whose time is over. Returns the pause until the next look for that. */
    private Optional<Duration> endOrders(Agreed agreed) {
        Optional<ConstraintTimers.Due> due =
                constraintTimers.check(
                        host.self(),
                        agreed.view(),
                        agreed.clusterSpec().revision().constraints(),
                        System.currentTimeMillis(),
                        System.nanoTime());
        due.map(ConstraintTimers.Due::expired)
                .filter(it -> !it.isEmpty())
                .ifPresent(it -> proposeRemoval(agreed, it));
        return due.map(ConstraintTimers.Due::nextCheck);
    }

    private void proposeRemoval(Agreed agreed, List<Constraint> over) {
        String summary =
                (over.stream().allMatch(it -> ConstraintTimers.isAbandoned(it, agreed.view()))
                                ? "a command has lost its agent, which ends: "
                                : "the time is over for: ")
                        + ConfigDifferences.sentence(
                                over.stream()
                                        .map(
                                                it ->
                                                        it.sentence(
                                                                agreed.clusterSpec()
                                                                        .systems()
                                                                        .values()))
                                        .toList());
        try {
            proposals.requireAgreeable(agreed.clusterSpec());
            proposals.propose(
                    agreed,
                    new DocumentDraft(agreed.clusterSpec(), agreed.view())
                            .removeIf(over::contains)
                            .build("the agent of " + host.self(), summary));
        } catch (CommandException e) {
            log.debug("an order is ended later: {}", e.getMessage());
        }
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
