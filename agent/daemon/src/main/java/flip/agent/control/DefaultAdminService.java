package flip.agent.control;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableSortedSet;
import flip.agent.api.AdminService;
import flip.agent.api.Assessment;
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
import flip.agent.api.Timeline;
import flip.agent.control.command.CommandExecutor;
import flip.agent.control.status.FencingTokens;
import flip.agent.control.status.StatusReader;
import flip.agent.control.status.TimelineRecorder;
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
import flip.systems.forecast.Forecaster;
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

    private final NodeGateway gateway;
    private final CommandExecutor commandExecutor;
    private final StepRecorder stepRecorder;
    private final MoveCounter moves = new MoveCounter();
    private final Supplier<MetricsExporter> exporter = Suppliers.memoize(
            () -> new MetricsExporter(this::status, moves, this::wrongTokens, MetricsExporter.CACHE_TIME));
    private final StatusReader statusReader = new StatusReader();
    private final TimelineRecorder timelines = new TimelineRecorder();
    private volatile LongSupplier wrongTokenSource = () -> 0;
    private volatile Optional<EventJournal> events = Optional.empty();
    private volatile Supplier<Map<String, DriverStatus>> drivers = Map::of;
    private volatile Supplier<ElectionReport> elections = () -> ElectionReport.NONE;

    /** Makes a service that has no node until one is attached. */
    public DefaultAdminService(NodeGateway gateway, CommandExecutor commandExecutor, StepRecorder stepRecorder) {
        this.gateway = gateway;
        this.commandExecutor = commandExecutor;
        this.stepRecorder = stepRecorder;
    }

    /**
     * Adds a source of problems and warnings to the status. The source is called often and on any thread, so it must be
     * quick.
     */
    public void addProblemSource(Supplier<List<Problem>> source) {
        statusReader.addProblemSource(source);
    }

    /** Sets the node, and the source of its drivers' states, that later answers are about. */
    public void attach(RunningNode running, Supplier<Map<String, DriverStatus>> states) {
        drivers = states;
        gateway.attach(running);
        commandExecutor.configReconciler().scheduleReconcile();
    }

    @Override
    public StatusReport status() {
        return assess().report();
    }

    /** Returns the status together with the core's diagnosis, which the alerts need. */
    public Assessment assess() {
        return statusReader.read(gateway.running(), drivers, elections);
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
        NodeSnapshot snapshot = gateway.running().snapshot();
        return PlanPreview.of(
                        new Forecaster(snapshot.clusterSpec(), snapshot.view(), snapshot.observations()), down, up)
                .toJson();
    }

    public void attach(EventJournal file) {
        events = Optional.of(file);
        var _ = file.subscribe(moves); // For the life of the agent.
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
    public List<Timeline> timelines() {
        sampleTimelines(); // Otherwise they would lag behind the status beside which they are shown.
        return timelines.timelines();
    }

    /** Adds the latest snapshot to the timelines. The lock keeps an older snapshot from following a newer one. */
    public synchronized void sampleTimelines() {
        NodeSnapshot snapshot = gateway.running().snapshot();
        timelines.record(
                snapshot.time(),
                snapshot.status().get(),
                snapshot.clusterSpec(),
                snapshot.probes().silences());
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

    /** Sets the counter of the HTTP requests with a wrong token. */
    public void setWrongTokenSource(LongSupplier source) {
        wrongTokenSource = source;
    }

    private long wrongTokens() {
        return wrongTokenSource.getAsLong();
    }

    @Override
    public byte[] dump() {
        return gateway.query(running -> writeDump()); // On the event loop, so that no step is half recorded.
    }

    private byte[] writeDump() {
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
        return gateway.query(running -> {
            Optional<String> refusal = running.loop().node().whyNotRecover(ids);
            if (refusal.isPresent()) {
                return RecoveryReport.refused(refusal.get());
            }
            // In a task of its own: an error in a step must stop the agent.
            running.loop().execute(() -> running.loop().dispatch(new Event.Recover(ids, floor)));
            return report(
                    new RecoveryOutcome(RecoveryOutcome.State.ASKING, "the recovery has started"),
                    running.loop().node(),
                    usesTokens);
        });
    }

    @Override
    public RecoveryReport recovery() {
        boolean usesTokens = usesTokens();
        return gateway.query(running ->
                report(running.loop().node().recovery(), running.loop().node(), usesTokens));
    }

    private static RecoveryReport report(RecoveryOutcome outcome, Node node, boolean usesTokens) {
        return RecoveryReport.of(outcome, node.view(), node.steadyWaitingFor(), usesTokens);
    }

    private boolean usesTokens() {
        return FencingTokens.mayBeUsed(gateway.running().snapshot().clusterSpec(), elections.get());
    }

    private static ServerId lostServer(String id) {
        try {
            return new ServerId(id);
        } catch (IllegalArgumentException e) {
            throw new BadRequestException("lost", String.valueOf(e.getMessage()));
        }
    }
}
