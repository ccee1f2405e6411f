package flip.agent.control;

import com.google.common.base.Ascii;
import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Uninterruptibles;
import flip.agent.api.Caller;
import flip.agent.api.CommandException;
import flip.agent.api.CommandRequest;
import flip.agent.api.CommandResponse;
import flip.agent.api.ConfigReport;
import flip.agent.api.Explanation;
import flip.agent.api.KeyReport;
import flip.agent.config.ConfigDifferences;
import flip.agent.config.ConfigEdit;
import flip.agent.disk.DataDirException;
import flip.agent.os.TextSanitizer;
import flip.agent.os.Threads;
import flip.agent.runtime.ClusterAccess;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.Move;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Carries out the commands of operators, each on a thread of its own. Thread-safe. */
public final class CommandExecutor {
    /** Most commands at a time. Each may have a whole configuration in memory. */
    private static final int MAX_CONCURRENT = 4;

    /** Longest wait for the data after an agreement. The answer then says that it is incomplete. */
    private static final Duration ARRIVAL_TIMEOUT = Duration.ofSeconds(8);

    private static final Duration POLL_PERIOD = Duration.ofMillis(20);

    /** Time between two looks at the other servers. Each costs as much as {@code flip status}. */
    private static final Duration STATUS_PERIOD = Duration.ofMillis(100);

    private static final int MAX_USER_LENGTH = 64;

    private final Semaphore places = new Semaphore(MAX_CONCURRENT);
    private final ClusterAccess cluster;
    private final ProposalSubmitter proposals;
    private final HostValidator host;
    private final ClusterValidator validator;
    private final ClusterKeys keys;
    private final ConfigReconciler configReconciler;
    private final Path file;
    private final Duration arrivalTimeout;

    /**
     * Makes the executor.
     *
     * @param file this server's configuration
     */
    public CommandExecutor(Path file, HostValidator host, ClusterAccess cluster, ClusterKeys keys) {
        this(file, host, cluster, keys, ARRIVAL_TIMEOUT);
    }

    CommandExecutor(
            Path file,
            HostValidator host,
            ClusterAccess cluster,
            ClusterKeys keys,
            Duration arrivalTimeout) {
        this.file = file;
        this.host = host;
        this.cluster = cluster;
        this.keys = keys;
        this.arrivalTimeout = arrivalTimeout;
        proposals = new ProposalSubmitter(cluster);
        validator = new ClusterValidator(host, cluster);
        configReconciler =
                new ConfigReconciler(
                        new LocalConfigFile(file, host.settings()),
                        host,
                        validator,
                        cluster,
                        proposals,
                        keys);
    }

    /** Maker of the changes that no command asks for. */
    public ConfigReconciler configReconciler() {
        return configReconciler;
    }

    public ClusterValidator validator() {
        return validator;
    }

    public ConfigReport config() {
        Agreed agreed = proposals.agreed();
        configReconciler.scheduleReconcile();
        ClusterSpec clusterSpec = agreed.clusterSpec();
        return new ConfigReport(
                agreed.revision(),
                clusterSpec.revision().summary().isEmpty() ? "" : clusterSpec.revision().sentence(),
                host.self().value(),
                file.toAbsolutePath().toString(),
                new ConfigEdit(agreed.text()).json(),
                ConfigReport.sentences(clusterSpec.revision().constraints()));
    }

    public Explanation explain(String system, String datum) {
        Agreed agreed = proposals.agreed();
        return Explanation.of(agreed.clusterSpec(), agreed.view(), system, datum);
    }

    public CompletableFuture<KeyReport> keys() {
        return later(() -> keys.report(proposals.agreed()));
    }

    public CompletableFuture<CommandResponse> execute(CommandRequest request, Caller caller) {
        return later(() -> carryOut(request, caller));
    }

    private <T> CompletableFuture<T> later(Supplier<T> work) {
        if (!places.tryAcquire()) {
            throw new CommandException(
                    CommandException.REFUSED,
                    MAX_CONCURRENT + " commands are under way on this server: try again");
        }
        return Threads.supplyAsync(work).whenComplete((result, fault) -> places.release());
    }

    private CommandResponse carryOut(CommandRequest request, Caller caller) {
        String user = TextSanitizer.printable(caller.name());
        String author = Ascii.truncate(user, MAX_USER_LENGTH, "") + "@" + host.self();
        Agreed agreed = proposals.agreed();
        if (request.revision().filter(seen -> seen != agreed.revision()).isPresent()) {
            throw proposals.overtaken(agreed);
        }
        proposals.requireAgreeable(agreed.clusterSpec());
        PlannedChange change =
                new ChangeFactory(request, agreed, author, host, validator, keys).make();
        if (change.isEmpty()) {
            return unchanged(request, agreed, change);
        }
        ClusterSpec next = change.draft().build(author, TextSanitizer.printable(change.summary()));
        proposals.requireAgreeable(next);
        List<Move> moves = change.draft().moves(next);
        List<CommandResponse.Moved> moved = moved(moves, next);
        List<String> warnings = Redundancy.losses(agreed.clusterSpec(), next);
        if (request.flag("dry_run")) {
            String message = "dry run: " + change.summary() + count(moves, next, "would move");
            return new CommandResponse(
                    CommandResponse.PREVIEW,
                    agreed.revision(),
                    message,
                    "",
                    change.differences(),
                    moved,
                    warnings,
                    true);
        }
        proposals.propose(agreed, next);
        String undo = undo(change, agreed);
        List<String> lagging = lagging(request, agreed, next, moves);
        String message =
                change.summary()
                        + (lagging.isEmpty()
                                ? count(moves, next, "went")
                                : ", but " + String.join(", ", lagging))
                        + (next.revision().isPaused() && !change.differences().isEmpty()
                                ? ". Held data keep their former settings until `flip resume`"
                                : "")
                        + (change.hint().isEmpty() ? "" : ". " + change.hint());
        return new CommandResponse(
                CommandResponse.DONE,
                next.configuration().version(),
                message,
                undo,
                change.differences(),
                moved,
                warnings,
                lagging.isEmpty());
    }

    /** Answers a command that is agreed already. Its first run may still be incomplete. */
    private CommandResponse unchanged(CommandRequest request, Agreed agreed, PlannedChange change) {
        List<String> lagging =
                request.flag("dry_run")
                        ? List.of()
                        : lagging(request, agreed, agreed.clusterSpec(), List.of());
        String message =
                request.text("command").equals("apply")
                        ? "this configuration is in force"
                        : change.summary();
        return new CommandResponse(
                CommandResponse.UNCHANGED,
                agreed.revision(),
                lagging.isEmpty()
                        ? "nothing to do: " + message
                        : message + ", but " + String.join(", ", lagging),
                "",
                List.of(),
                List.of(),
                List.of(),
                lagging.isEmpty());
    }

    private String undo(PlannedChange change, Agreed before) {
        if (change.undo().equals(host.undoByFile(before.revision()))) {
            try {
                host.keepForUndo(before.revision(), before.text());
            } catch (DataDirException e) {
                return "none, as the former configuration is not kept: " + e.getMessage();
            }
        }
        return change.undo();
    }

    /** Waits until the servers have acted on the agreement. Returns what is still missing. */
    private List<String> lagging(
            CommandRequest request, Agreed before, ClusterSpec next, List<Move> moves) {
        try {
            return await(request, before, next, moves);
        } catch (IllegalStateException | CommandException e) {
            return List.of("what follows is not known: " + e.getMessage());
        }
    }

    private List<String> await(
            CommandRequest request, Agreed before, ClusterSpec next, List<Move> moves) {
        if (request.text("command").startsWith("key ") && !next.revision().keyIds().isEmpty()) {
            return keys.awaitSpread(request, new Agreed(before.view(), next, true));
        }
        long deadline = System.nanoTime() + arrivalTimeout.toNanos();
        // An earlier change may have begun the moves that these two commands promise.
        boolean all = List.of("drain", "resume").contains(request.text("command"));
        while (!next.revision().isPaused()
                && !cluster.hasArrived(all ? Move.ofAll(next, proposals.agreed().view()) : moves)) {
            if (System.nanoTime() - deadline > 0) {
                return List.of("not all data have arrived yet: see `flip status`");
            }
            Uninterruptibles.sleepUninterruptibly(POLL_PERIOD);
        }
        // In a pause, servers keep data that the plan gives to others, so they do not settle.
        boolean inPause = before.clusterSpec().revision().isPaused() && next.revision().isPaused();
        return inPause ? List.of() : awaitServers(deadline);
    }

    /** Waits until no server that is up acts on the former configuration. */
    private List<String> awaitServers(long deadlineNanos) {
        long epoch = proposals.agreed().view().epoch();
        while (true) {
            List<String> behind = Lists.transform(cluster.behind(epoch), ServerId::value);
            if (behind.isEmpty()) {
                return List.of();
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                return List.of(
                        ConfigDifferences.sentence(behind)
                                + " may still act on the former configuration: see `flip status`");
            }
            Uninterruptibles.sleepUninterruptibly(STATUS_PERIOD);
        }
    }

    /** The moves as the end of a sentence. */
    private static String count(List<Move> moves, ClusterSpec next, String verb) {
        List<Move> real = moves.stream().filter(it -> !it.to().isEmpty()).toList();
        if (real.isEmpty()) {
            return "";
        }
        List<String> targets =
                real.stream()
                        .flatMap(it -> it.to().stream())
                        .map(ServerId::value)
                        .distinct()
                        .sorted()
                        .toList();
        return ": "
                + (real.size() == 1 ? real.get(0).datum().datum() : real.size() + " data")
                + " "
                + (next.revision().isPaused() ? "will move" : verb)
                + " to "
                + ConfigDifferences.sentence(targets)
                + (next.revision().isPaused() ? " after `flip resume`" : "");
    }

    private static List<CommandResponse.Moved> moved(List<Move> moves, ClusterSpec next) {
        Map<DatumName, String> groups = new TreeMap<>();
        for (SystemSpec spec : next.systems().values()) {
            for (DataGroup group : spec.groups()) {
                group.data()
                        .forEach(
                                it ->
                                        groups.put(
                                                new DatumName(spec.name(), it.id()), group.name()));
            }
        }
        return moves.stream()
                .map(
                        it ->
                                new CommandResponse.Moved(
                                        it.datum().system(),
                                        it.datum().datum(),
                                        groups.getOrDefault(it.datum(), ""),
                                        Lists.transform(it.from(), ServerId::value),
                                        Lists.transform(it.to(), ServerId::value)))
                .toList();
    }
}
