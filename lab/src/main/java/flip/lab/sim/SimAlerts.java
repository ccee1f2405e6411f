package flip.lab.sim;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Lists;
import flip.membership.Notice;
import flip.membership.StaleState;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.Node;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.diagnosis.Alert;
import flip.systems.diagnosis.AlertPolicy;
import flip.systems.diagnosis.Diagnosis;
import flip.systems.diagnosis.LocalFacts;
import flip.systems.diagnosis.Move;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.diagnosis.ProblemId;
import flip.systems.failover.Downtime;
import flip.systems.failover.FailoverRecord;
import flip.systems.failover.FailoverTracker;
import flip.systems.failover.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The part of one server's agent that records failovers and sends alerts, with the core's own {@link FailoverTracker},
 * {@link Diagnosis} and {@link AlertPolicy}. The tracker's reports bypass the nodes and the simulated network, so a
 * seed runs in the same way without this class.
 */
final class SimAlerts implements SimHost.Listener, FailoverTracker.Listener {
    /**
     * An alert as the operator reads it.
     *
     * @param writtenAt virtual time of the state that it describes
     * @param errors servers that its errors name; an empty name stands for the cluster
     * @param listed servers that the errors in its status name, including errors that have only just begun
     * @param movedSystems systems of which it says that they have moved
     * @param codes those of all the errors in its status
     */
    record Mail(
            ServerId sender,
            Duration writtenAt,
            ImmutableSet<String> errors,
            ImmutableSet<String> listed,
            ImmutableSet<String> movedSystems,
            ImmutableSet<ProblemCode> codes) {
        /** Returns whether the mail reports an error of that server, as a lasting one or in the status after a move. */
        boolean blames(ServerId server) {
            return errors.contains(server.value()) || (!movedSystems.isEmpty() && listed.contains(server.value()));
        }
    }

    /** The way to the operator. */
    interface Relay {
        /** Returns whether the mail was delivered. */
        boolean send(Mail mail);
    }

    /** What surrounds the tracker of failovers. */
    interface Peers {
        /** The server has added a failover to its journal, or has changed one. */
        void recorded(SimHost host, FailoverRecord failover);

        /** Carries a report to the tracker of another server. */
        void report(ServerId from, ServerId to, Message.Report report);
    }

    private static final Duration SEND_TIME = Duration.ofMillis(100);

    private final SimHost host;
    private final Simulation simulation;
    private final Relay relay;
    private final Peers peers;

    // What is on the disk.
    private final TreeMap<Long, FailoverRecord> journal = new TreeMap<>();
    private AlertPolicy.Memory memory = AlertPolicy.Memory.EMPTY;

    private long lastAbandonedId;
    private Optional<AgentProcess> process = Optional.empty();

    /** What one process of the agent has in memory. */
    private final class AgentProcess {
        final Node node;
        final FailoverTracker tracker;
        final AlertPolicy policy;
        long generation;
        Moment generationSince;

        AgentProcess(Node node) {
            this.node = node;
            lastAbandonedId = journal.isEmpty() ? 0 : journal.lastKey();
            tracker = new FailoverTracker(host.id(), node, lastAbandonedId, SimAlerts.this);
            policy = new AlertPolicy(host.id(), host.now(), memory, Duration.ZERO, moves());
            generationSince = host.now();
        }

        boolean isAlive() {
            return process.filter(this::equals).isPresent();
        }
    }

    SimAlerts(SimHost host, Simulation simulation, Relay relay, Peers peers) {
        this.host = host;
        this.simulation = simulation;
        this.relay = relay;
        this.peers = peers;
        host.listen(this);
    }

    /** Returns what {@code flip status} would say; empty unless an agent runs and answers. */
    Optional<Diagnosis> diagnosis() {
        return process.filter(it -> !host.isPaused()).map(it -> {
            ClusterSpec document = it.node.plan().clusterSpec();
            return Diagnosis.of(
                    host.status().orElseThrow(),
                    new LocalFacts(
                            document.systems().values(),
                            document.revision().orders(),
                            document.configuration().roster().find(host.id()).isEmpty(),
                            it.node.healthProblems(),
                            List.of(),
                            List.of(),
                            Lists.transform(it.node.staleStates(), StaleState::server),
                            List.of(),
                            host.now().since(it.generationSince),
                            Duration.ofNanos(simulation.nowNanos()).toMillis(),
                            List.of()));
        });
    }

    /** Takes the report of another server's tracker. It is lost unless an agent runs and answers. */
    void hear(ServerId from, Message.Report report) {
        process.filter(it -> !host.isPaused())
                .ifPresent(it -> it.tracker.update(host.now(), List.of(new Notice.ReportHeard(from, report))));
    }

    private void poll(AgentProcess mine) {
        if (!mine.isAlive()) {
            return;
        }
        simulation.after(AlertPolicy.CHECK_PERIOD.toNanos(), () -> poll(mine));
        diagnosis()
                .filter(it -> !mine.node.isStopping())
                .flatMap(it -> mine.policy.check(
                        host.now(),
                        it,
                        moves(),
                        host.status().orElseThrow().oldConnections(),
                        mine.node.view().clusterId()))
                .ifPresent(alert -> send(mine, alert));
        memory = mine.policy.memory();
    }

    private void send(AgentProcess mine, Alert alert) {
        List<ProblemId> listed = Lists.transform(
                diagnosis().orElseThrow().listErrors(), it -> it.finding().id());
        Mail mail = new Mail(
                host.id(),
                Duration.ofNanos(simulation.nowNanos()),
                alert.errors().stream().map(ProblemId::server).collect(ImmutableSet.toImmutableSet()),
                listed.stream().map(ProblemId::server).collect(ImmutableSet.toImmutableSet()),
                alert.failovers().stream()
                        .map(id ->
                                Objects.requireNonNull(journal.get(id)).system().name())
                        .collect(ImmutableSet.toImmutableSet()),
                listed.stream().map(ProblemId::code).collect(ImmutableSet.toImmutableSet()));
        simulation.after(SEND_TIME.toNanos(), () -> {
            if (!mine.isAlive()) {
                return;
            }
            boolean isDelivered = relay.send(mail);
            simulation
                    .trace()
                    .log(simulation.nowNanos(), host.id(), () -> (isDelivered ? "mails " : "cannot mail ") + alert);
            if (isDelivered) {
                mine.policy.delivered(host.now());
                memory = mine.policy.memory();
            } else {
                mine.policy.failed(host.now());
            }
        });
    }

    private List<Move> moves() {
        return journal.values().stream().map(this::toMove).toList();
    }

    /** As in the agent's journal, a failover that nobody follows any more has ended with its last step. */
    private Move toMove(FailoverRecord failover) {
        boolean isOpen = failover.state() == FailoverRecord.State.OPEN && failover.id() > lastAbandonedId;
        Moment lastStep =
                failover.steps().stream().map(FailoverRecord.Step::time).reduce(failover.startedAt(), Moment::later);
        return new Move(
                failover.id(),
                failover.system().name(),
                failover.cause(),
                failover.isDrain(),
                List.of(failover.from()),
                failover.to(),
                failover.startedAt(),
                failover.steps().stream()
                        .filter(it -> it.stage() == Stage.AGREED)
                        .map(FailoverRecord.Step::time)
                        .findFirst(),
                isOpen ? Optional.empty() : Optional.of(lastStep),
                failover.downtime().map(Downtime::length));
    }

    @Override
    public void noticed(SimHost stepping, List<Notice> notices) {
        if (process.isEmpty()) {
            AgentProcess started = new AgentProcess(host.node().orElseThrow());
            process = Optional.of(started);
            simulation.after(0, () -> poll(started));
        }
        AgentProcess mine = process.orElseThrow();
        if (mine.node.view().generation() != mine.generation) {
            mine.generation = mine.node.view().generation();
            mine.generationSince = host.now();
        }
        mine.tracker.update(mine.node.lastStep(), notices);
    }

    @Override
    public void stepped(SimHost stepping) {}

    @Override
    public void stopped(SimHost stopping) {
        process = Optional.empty();
    }

    @Override
    public void crashed(SimHost crashing) {}

    @Override
    public void changed(FailoverRecord failover) {
        journal.put(failover.id(), failover);
        simulation
                .trace()
                .log(
                        simulation.nowNanos(),
                        host.id(),
                        () -> "records failover %d of %s: %s from %s to %s, %s%s"
                                .formatted(
                                        failover.id(),
                                        failover.data(),
                                        failover.cause(),
                                        failover.from(),
                                        failover.to(),
                                        failover.state(),
                                        failover.downtime()
                                                .map(it -> ", " + it + ", " + failover.delay())
                                                .orElse("")));
        peers.recorded(host, failover);
    }

    @Override
    public void stalled(FailoverRecord failover) {
        changed(failover);
    }

    @Override
    public void releasedWithoutQuorum(List<DatumName> data) {}

    @Override
    public void send(ImmutableList<ServerId> to, Message.Report report) {
        to.forEach(it -> peers.report(host.id(), it, report));
    }
}
