package flip.agent.control;

import com.google.common.base.Ascii;
import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import flip.agent.api.AdminService;
import flip.agent.api.Caller;
import flip.agent.api.CommandRequest;
import flip.agent.api.CommandResponse;
import flip.agent.api.ConfigReport;
import flip.agent.api.EventRecord;
import flip.agent.api.Explanation;
import flip.agent.api.Failover;
import flip.agent.api.KeyReport;
import flip.agent.api.MetricsResponse;
import flip.agent.api.PlanPreview;
import flip.agent.api.Problem;
import flip.agent.api.ProblemCode;
import flip.agent.api.RecoveryReport;
import flip.agent.api.StatusReport;
import flip.agent.api.StatusReport.DriverReport;
import flip.agent.api.Subscription;
import flip.agent.driver.DriverStatus;
import flip.agent.dump.StepRecorder;
import flip.agent.metrics.MetricsExporter;
import flip.agent.metrics.MoveCounter;
import flip.agent.net.NetworkPaths;
import flip.agent.os.FlipVersion;
import flip.agent.runtime.NodeGateway;
import flip.agent.runtime.RunningNode;
import flip.agent.telemetry.EventJournal;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.Event;
import flip.systems.NodeStatus;
import flip.systems.catalog.ClusterSpec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Answers what the management socket asks. The node is asked on its own event loop. */
public final class DefaultAdminService implements AdminService {
    private final long startedAt = System.nanoTime();
    private final NodeGateway link;
    private final CommandExecutor commandExecutor;
    private final StepRecorder stepRecorder;
    private final MoveCounter moves = new MoveCounter();
    private final Supplier<MetricsExporter> exporter =
            Suppliers.memoize(
                    () -> new MetricsExporter(this::status, moves, MetricsExporter.CACHE_TIME));
    private final List<Supplier<List<Problem>>> problemSources = new CopyOnWriteArrayList<>();
    private volatile Optional<EventJournal> events = Optional.empty();
    private volatile Supplier<Map<String, DriverStatus>> drivers = Map::of;

    /**
     * Begins without a node.
     *
     * @param warnings about the configuration file at the start
     * @param reload tells the problems of the file that was read last
     */
    public DefaultAdminService(
            NodeGateway link,
            CommandExecutor commandExecutor,
            StepRecorder stepRecorder,
            List<Problem> warnings,
            Supplier<List<Problem>> reload) {
        this.link = link;
        this.commandExecutor = commandExecutor;
        this.stepRecorder = stepRecorder;
        addProblemSource(() -> warnings);
        addProblemSource(reload);
    }

    /**
     * Adds a source of problems and warnings to the status. Any thread asks it, and often, so it
     * must not block.
     */
    public void addProblemSource(Supplier<List<Problem>> source) {
        problemSources.add(source);
    }

    /** Takes another node, with its drivers, to answer for. */
    public void attach(RunningNode present, Supplier<Map<String, DriverStatus>> states) {
        drivers = states;
        link.attach(present);
        commandExecutor.configReconciler().scheduleReconcile();
    }

    @Override
    public StatusReport status() {
        return link.query(this::report).get();
    }

    /**
     * Collects what a report is made of, which takes a moment. To make the report of thousands of
     * data takes too long for the event loop, which has to renew the lease.
     */
    private Supplier<StatusReport> report(RunningNode present) {
        NodeStatus status = present.node().status();
        ClusterSpec clusterSpec = present.node().clusterSpec();
        Map<String, DriverReport> known =
                Maps.transformValues(drivers.get(), DefaultAdminService::toReport);
        Map<String, Long> counts = counts(present);
        Optional<String> diskTrouble = present.node().disk().problem();
        List<Problem> problems = new ArrayList<>(present.hostProblems());
        problemSources.forEach(source -> problems.addAll(source.get()));
        present.node()
                .node()
                .healthProblems()
                .forEach(it -> problems.add(Problem.of(ProblemCode.UNFIT, it)));
        present.node()
                .node()
                .linkProblems()
                .forEach(it -> problems.add(Problem.of(ProblemCode.LINK_SILENT, it)));
        List<NetworkPaths.LostPath> lostPaths = present.lostPaths();
        return () ->
                StatusReportBuilder.report(
                        status,
                        new StatusReportBuilder.AgentPart(
                                new StatusReport.AgentProcess(
                                        FlipVersion.ofJar(),
                                        ProcessHandle.current().pid(),
                                        (System.nanoTime() - startedAt) / 1_000_000),
                                counts,
                                known,
                                SafetyLayers.of(
                                        clusterSpec,
                                        status.self(),
                                        known,
                                        status.outdatedSystems()),
                                diskTrouble,
                                problems,
                                lostPaths,
                                clusterSpec.configuration().roster().servers(),
                                Instant.now(),
                                clusterSpec.configuration().file().version(),
                                clusterSpec.revision().constraints(),
                                clusterSpec.systems().values()));
    }

    @Override
    public String plan(List<String> down, List<String> up) {
        return link.<Supplier<String>>query(
                        present -> {
                            View view = present.node().view();
                            ClusterSpec clusterSpec = present.node().clusterSpec();
                            return () -> PlanPreview.answer(clusterSpec, view, down, up).toJson();
                        })
                .get();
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
        long floor = Math.max(above, System.currentTimeMillis());
        ImmutableSortedSet<ServerId> ids =
                lost.stream()
                        .map(ServerId::new)
                        .collect(ImmutableSortedSet.toImmutableSortedSet(ServerId::compareTo));
        return link.query(
                present -> {
                    Optional<String> refusal = present.node().node().whyNotRecover(ids);
                    if (refusal.isPresent()) {
                        return RecoveryReport.refused(refusal.get());
                    }
                    // In a task of its own: an error in a step must stop the agent.
                    present.node()
                            .execute(() -> present.node().dispatch(new Event.Recover(ids, floor)));
                    return RecoveryReport.of("the order was taken", present.node().status());
                });
    }

    @Override
    public RecoveryReport recovery() {
        return link.query(
                present ->
                        RecoveryReport.of(
                                present.node().node().recovery(), present.node().status()));
    }

    private static Map<String, Long> counts(RunningNode present) {
        Map<String, Long> all = new TreeMap<>();
        present.endpoint().counters().forEach((event, count) -> all.put(event.label(), count));
        return all;
    }

    private static DriverReport toReport(DriverStatus status) {
        return new DriverReport(
                Ascii.toLowerCase(status.phase().name()),
                status.age().toMillis(),
                status.pid(),
                status.capabilities(),
                status.hasLastWill(),
                status.problem());
    }
}
