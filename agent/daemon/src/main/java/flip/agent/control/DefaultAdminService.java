package flip.agent.control;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableSortedSet;
import flip.agent.api.AdminService;
import flip.agent.api.BadRequestException;
import flip.agent.api.Caller;
import flip.agent.api.CommandRequest;
import flip.agent.api.CommandResponse;
import flip.agent.api.ConfigReport;
import flip.agent.api.ElectionReport;
import flip.agent.api.EventRecord;
import flip.agent.api.Explanation;
import flip.agent.api.Failover;
import flip.agent.api.KeyReport;
import flip.agent.api.MetricsResponse;
import flip.agent.api.PlanPreview;
import flip.agent.api.Problem;
import flip.agent.api.RecoveryReport;
import flip.agent.api.StatusReport;
import flip.agent.api.Subscription;
import flip.agent.control.command.CommandExecutor;
import flip.agent.control.status.FencingTokens;
import flip.agent.control.status.StatusReader;
import flip.agent.driver.DriverStatus;
import flip.agent.dump.StepRecorder;
import flip.agent.metrics.MetricsExporter;
import flip.agent.metrics.MoveCounter;
import flip.agent.os.FlipVersion;
import flip.agent.runtime.NodeGateway;
import flip.agent.runtime.NodeSnapshot;
import flip.agent.runtime.RunningNode;
import flip.agent.telemetry.EventJournal;
import flip.membership.RecoveryOutcome;
import flip.membership.protocol.RecoveryOrder;
import flip.membership.protocol.ServerId;
import flip.systems.Node;
import flip.systems.event.Event;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Answers what the management socket asks. Readers get the latest snapshot of the node. */
public final class DefaultAdminService implements AdminService {

    private final NodeGateway link;
    private final CommandExecutor commandExecutor;
    private final StepRecorder stepRecorder;
    private final MoveCounter moves = new MoveCounter();
    private final Supplier<MetricsExporter> exporter = Suppliers.memoize(
            () -> new MetricsExporter(this::status, moves, this::wrongTokens, MetricsExporter.CACHE_TIME));
    private final StatusReader statusReader = new StatusReader();
    private volatile LongSupplier wrongTokenSource = () -> 0;
    private volatile Optional<EventJournal> events = Optional.empty();
    private volatile Supplier<Map<String, DriverStatus>> drivers = Map::of;
    private volatile Supplier<ElectionReport> elections = () -> ElectionReport.NONE;

    /** Begins without a node. */
    public DefaultAdminService(NodeGateway link, CommandExecutor commandExecutor, StepRecorder stepRecorder) {
        this.link = link;
        this.commandExecutor = commandExecutor;
        this.stepRecorder = stepRecorder;
    }

    /** Adds a source of problems and warnings to the status. Any thread asks it, and often, so it must be quick. */
    public void addProblemSource(Supplier<List<Problem>> source) {
        statusReader.addProblemSource(source);
    }

    /** Takes another node, with its drivers, to answer for. */
    public void attach(RunningNode present, Supplier<Map<String, DriverStatus>> states) {
        drivers = states;
        link.attach(present);
        commandExecutor.configReconciler().scheduleReconcile();
    }

    @Override
    public StatusReport status() {
        return statusReader.read(link.running(), drivers, elections);
    }

    /** Sets the source of reports on elections, which must not block. */
    public void setElectionSource(Supplier<ElectionReport> source) {
        elections = source;
    }

    @Override
    public ElectionReport elections() {
        return elections.get();
    }

    @Override
    public String plan(List<String> down, List<String> up) {
        NodeSnapshot snapshot = link.running().snapshot();
        return PlanPreview.answer(snapshot.clusterSpec(), snapshot.view(), down, up)
                .toJson();
    }

    public void attach(EventJournal file) {
        events = Optional.of(file);
        Subscription unused = file.subscribe(moves); // For the life of the agent.
    }

    @Override
    public List<EventRecord> events(long afterId) {
        return events.orElseThrow().after(afterId);
    }

    @Override
    public Subscription subscribe(Consumer<EventRecord> listener) {
        return events.orElseThrow().subscribe(listener);
    }

    @Override
    public List<Failover> failovers() {
        return events.orElseThrow().failovers();
    }

    @Override
    public ConfigReport config() {
        return commandExecutor.config();
    }

    @Override
    public Explanation explain(String system, String datum) {
        return commandExecutor.explain(system, datum);
    }

    @Override
    public CompletableFuture<CommandResponse> execute(CommandRequest request, Caller caller) {
        return commandExecutor.execute(request, caller);
    }

    @Override
    public CommandResponse operation(String id) {
        return commandExecutor.operation(id);
    }

    @Override
    public CompletableFuture<KeyReport> keys() {
        return commandExecutor.keys();
    }

    @Override
    public MetricsResponse metrics(String accept) {
        return exporter.get().scrape(accept);
    }

    /** Sets who counts the HTTP requests with a wrong token. */
    public void setWrongTokenSource(LongSupplier source) {
        wrongTokenSource = source;
    }

    private long wrongTokens() {
        return wrongTokenSource.getAsLong();
    }

    @Override
    public byte[] dump() {
        return link.query(present -> dumped()); // Between two steps.
    }

    private byte[] dumped() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            stepRecorder.write(bytes, FlipVersion.ofJar(), "an operator asked for it");
        } catch (IOException e) {
            throw new UncheckedIOException("in memory", e);
        }
        return bytes.toByteArray();
    }

    @Override
    public RecoveryReport recover(List<String> lost, long above) {
        // No disk here may know the last epoch. But epochs grow more slowly than milliseconds.
        long floor = Math.min(Math.max(above, System.currentTimeMillis()), RecoveryOrder.MAX_FLOOR);
        ImmutableSortedSet<ServerId> ids = lost.stream()
                .map(DefaultAdminService::lostServer)
                .collect(ImmutableSortedSet.toImmutableSortedSet(ServerId::compareTo));
        boolean usesTokens = usesTokens();
        return link.query(present -> {
            Optional<String> refusal = present.node().node().whyNotRecover(ids);
            if (refusal.isPresent()) {
                return RecoveryReport.refused(refusal.get());
            }
            // In a task of its own: an error in a step must stop the agent.
            present.node().execute(() -> present.node().dispatch(new Event.Recover(ids, floor)));
            return report(
                    new RecoveryOutcome(RecoveryOutcome.State.ASKING, "the order was taken"),
                    present.node().node(),
                    usesTokens);
        });
    }

    @Override
    public RecoveryReport recovery() {
        boolean usesTokens = usesTokens();
        return link.query(present ->
                report(present.node().node().recovery(), present.node().node(), usesTokens));
    }

    private static RecoveryReport report(RecoveryOutcome outcome, Node node, boolean usesTokens) {
        return RecoveryReport.of(outcome, node.view(), node.steadyWaitingFor(), usesTokens);
    }

    private boolean usesTokens() {
        return FencingTokens.mayBeUsed(link.running().snapshot().clusterSpec(), elections.get());
    }

    private static ServerId lostServer(String id) {
        try {
            return new ServerId(id);
        } catch (IllegalArgumentException e) {
            throw new BadRequestException("lost", String.valueOf(e.getMessage()));
        }
    }
}
