package flip.agent.runtime;

import flip.agent.config.value.Settings;
import flip.agent.host.DuplicateAddressDetector;
import flip.agent.os.Latency;
import flip.agent.os.Threads;
import flip.agent.script.ScriptResolver.Found;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.Node;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Verb;
import flip.systems.event.Event;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import flip.systems.reconciler.ServedAddresses;
import flip.systems.status.OwnerReports;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The adapter that passes each {@link Run} of the node, which is one call of {@code alive} or {@code down}, to the
 * script or driver that carries it out. The outcome returns to the node as an {@link Event.RunEnded}.
 *
 * <p>Some runs need an answer before they can start: whether another host already uses the address, or where the
 * program of a job is. Finding that out can be slow, so it happens away from the event loop while the run waits here.
 * The lease may expire in the meantime, and starting the run then could cause a split brain. When the answer arrives,
 * the node is therefore stepped first, which gives it the chance to cancel the run.
 *
 * <p>Use this class only on the event loop, except where a method says otherwise.
 */
final class RunDispatcher implements NodeAdapter {
    /** Runs that wait for an answer. */
    private final Set<Long> waiting = new HashSet<>();

    private final ServerId self;
    private final NodeInput loop;
    private final NodeServices services;
    private final DriverAdapter drivers;
    private final WatchAdapter watch;
    private final LeaseTracker lease;
    private final ServedAddressesFile servedFile;
    private final ServedAddresses served;
    private final DuplicateAddressDetector duplicateDetector;
    private final BooleanSupplier isUp;

    private final Supplier<OwnerReports> ownerReports;
    private ClusterSpec clusterSpec;

    /** What the other servers had said at the last step, unless this server was up. */
    private Optional<OwnerReports> reportsWhileAway = Optional.empty();

    /** The end of the lease that the scripts know. */
    private Moment scriptLease = Moment.NEVER;

    /**
     * The time that an {@code alive} gets to end when the lease is over: a quarter of the guard, as the node gives it.
     */
    private Duration grace = Duration.ZERO;

    RunDispatcher(
            Settings settings,
            Node node,
            NodeInput loop,
            NodeServices services,
            DriverAdapter drivers,
            WatchAdapter watch,
            LeaseTracker lease,
            ServedAddressesFile servedFile) {
        this.self = settings.self();
        this.loop = loop;
        this.services = services;
        this.drivers = drivers;
        this.watch = watch;
        this.lease = lease;
        this.isUp = node::isUp;
        this.ownerReports = node::ownerReports;
        this.servedFile = servedFile;
        this.served = new ServedAddresses(servedFile.memory());
        this.duplicateDetector = new DuplicateAddressDetector(
                services.watch(), served, () -> node.view().clusterId(), node::held);
        clusterSpec = settings.clusterSpec();
        useForScripts(clusterSpec);
    }

    @Override
    public void use(ClusterSpec inForce) {
        clusterSpec = inForce;
        duplicateDetector.use(inForce);
        useForScripts(inForce);
    }

    private void useForScripts(ClusterSpec clusterSpec) {
        grace = clusterSpec.configuration().timing().guard().dividedBy(4);
        services.scripts().use(clusterSpec, self);
    }

    @Override
    public void timerFired() {
        duplicateDetector.refresh();
        servedFile.update(served.memory());
    }

    @Override
    public void stepped(Event event) {
        // A server that returns may be given its data before the next timer.
        if (isUp.getAsBoolean()) {
            reportsWhileAway = Optional.empty();
        } else {
            OwnerReports reports = ownerReports.get();
            if (reportsWhileAway.filter(reports::answersLike).isEmpty()) {
                duplicateDetector.endPause();
            }
            reportsWhileAway = Optional.of(reports);
            duplicateDetector.refresh();
        }
        renewScriptLease();
    }

    private void renewScriptLease() {
        if (!lease.until().equals(scriptLease)) {
            scriptLease = lease.until();
            services.scripts().renew(lease::remaining, grace);
        }
    }

    void run(Run run) {
        boolean job = run.script().equals(ResourceAgent.JOBS);
        if (run.unit().isPresent()) {
            runUnit(run, run.unit().get());
        } else if (job && run.verb() == Verb.ALIVE) {
            waiting.add(run.id());
            lookForProgram(run);
        } else if (duplicateDetector.probe(
                run, hardware -> answered(run, hardware.map(DuplicateAddressDetector::refusal)))) {
            waiting.add(run.id());
        } else {
            start(job ? JobRequests.down(run) : run);
        }
    }

    /** A unit that this server's own file does not name is never touched, so there is nothing to release either. */
    private void runUnit(Run run, String unit) {
        Run request = JobRequests.ofUnit(
                run, Optional.ofNullable(clusterSpec.systems().get(run.system())));
        waiting.add(run.id());
        Threads.reportIfFails(Threads.supplyAsync(() -> services.programs().whyUnitIsNotOffered(unit))
                .thenAccept(refusal -> {
                    if (refusal.isPresent() && run.verb() == Verb.DOWN) {
                        answered(JobRequests.down(run), Optional.empty());
                    } else {
                        answered(request, refusal);
                    }
                }));
    }

    private void lookForProgram(Run run) {
        String late = "the directory of "
                + run.supervision().job().run().name()
                + run.supervision()
                        .execution()
                        .user()
                        .map(user -> ", or the lookup of user " + user + ",")
                        .orElse("")
                + " does not answer";
        Threads.reportIfFails(Threads.supplyAsync(() -> prepareJob(run))
                .exceptionally(fault -> PreparedJob.refused(run, fault.toString()))
                .completeOnTimeout(PreparedJob.refused(run, late), run.limit().toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(job -> answered(job.request(), job.refusal())));
    }

    private record PreparedJob(Run request, Optional<String> refusal) {
        static PreparedJob refused(Run run, String reason) {
            return new PreparedJob(run, Optional.of(reason));
        }
    }

    private PreparedJob prepareJob(Run run) {
        Found found = services.programs().find(run.supervision().job().run());
        try {
            return found instanceof Found.Script script
                    ? new PreparedJob(JobRequests.alive(run, script.file()), Optional.empty())
                    : PreparedJob.refused(run, ((Found.Missing) found).reason());
        } catch (IOException e) {
            return PreparedJob.refused(run, String.valueOf(e.getMessage()));
        }
    }

    /** Any thread may call this. */
    private void answered(Run run, Optional<String> refusal) {
        loop.execute(() -> {
            // If the lease has ended meanwhile, the node cancels the run.
            if (loop.dispatch(new Event.Ticked()) && waiting.remove(run.id())) {
                refusal.ifPresentOrElse(why -> ended(run.id(), new RunOutcome.NotStarted(why)), () -> start(run));
            }
        });
    }

    private void start(Run run) {
        Latency latency = run.verb() == Verb.ALIVE ? Latency.ALIVE : Latency.DOWN;
        BiConsumer<Long, RunOutcome> timed = (id, outcome) -> {
            ended(id, outcome);
            latency.record(outcome.took());
        };
        if (run.resourceAgent() instanceof ResourceAgent.Driver) {
            drivers.run(run, timed, loop::submit);
        } else {
            lease.refresh(); // The lease may have begun in this very step.
            renewScriptLease();
            services.scripts().run(watch.beforeScript(run), lease::remaining, timed, loop::submit);
        }
    }

    void cancel(long run, Duration grace) {
        if (waiting.remove(run)) {
            ended(run, new RunOutcome.NotStarted("cancelled before it started"));
        } else if (!services.drivers().cancel(run, grace)) {
            services.scripts().cancel(run, grace);
        }
    }

    /** Any thread may call this. */
    private void ended(long run, RunOutcome outcome) {
        loop.submit(new Event.RunEnded(run, outcome));
    }
}
