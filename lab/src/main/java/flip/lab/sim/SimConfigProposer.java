package flip.lab.sim;

import flip.lab.check.Checks;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Order;
import flip.systems.catalog.RefusedChangeException;
import flip.systems.command.ConfigPolicy;
import flip.systems.command.ConfigPolicy.Trigger;
import flip.systems.command.ConfigPolicy.Verdict;
import flip.systems.command.OrderTimers;
import flip.systems.command.RebootDrain;
import flip.systems.command.Risk;
import flip.systems.event.Event;
import flip.systems.placement.DocumentDraft;
import flip.systems.status.NodeStatus;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Proposes files and orders to a node, when the core or an operator says so. */
final class SimConfigProposer {
    /** Pause between two tries to propose a file. */
    private static final long PERIOD_NANOS = 250_000_000;

    private final Simulation simulation;
    private final SimConfigCodec reader;
    private final Checks checks;

    private final Map<ServerId, AgentState> agents = new TreeMap<>();

    /** Configuration that an operator applies by command on each host, again and again until it is in force. */
    private final Map<ServerId, String> commands = new TreeMap<>();

    /** File that its operator applies by force if a reload or a start has refused it. */
    private String intended = "";

    /** Memory of one process. */
    private static final class AgentState {
        final String startedWith;
        final OrderTimers timers = new OrderTimers();
        final RebootDrain rebootDrain;
        boolean isFilePending = true;
        Trigger trigger = Trigger.START;

        /** Number of the latest timer. Earlier ones do nothing. */
        int timer;

        AgentState(SimHost host) {
            startedWith = host.file();
            rebootDrain = new RebootDrain(host.id(), host.bootId());
        }
    }

    SimConfigProposer(Simulation simulation, SimConfigCodec reader, Checks checks) {
        this.simulation = simulation;
        this.reader = reader;
        this.checks = checks;
    }

    /** Document on which the process of that host acts; empty outside a cluster. */
    Optional<ClusterSpec> inForce(SimHost host) {
        return host.status()
                .filter(it -> it.view().isFormed())
                .filter(it -> it.view().configVersion().version() == it.configurationVersion())
                .map(it -> reader.find(it.view().configVersion()));
    }

    /** Proposes a change of that document, unless the draft refuses it. */
    void propose(SimHost host, UnaryOperator<DocumentDraft> change) {
        Optional<ClusterSpec> from = inForce(host);
        if (from.isEmpty()) {
            return;
        }
        ClusterSpec next;
        try {
            next = change.apply(new DocumentDraft(
                            from.get(), host.status().orElseThrow().view()))
                    .build(host.id().value(), "at " + simulation.nowNanos());
        } catch (RefusedChangeException refusal) {
            simulation.trace().log(simulation.nowNanos(), host.id(), () -> "refuses: " + refusal.getMessage());
            return;
        }
        submit(host, from.get(), next);
    }

    /** Proposes the document in force once more, for the sake of a new epoch. */
    void proposeUnchanged(SimHost host) {
        inForce(host)
                .ifPresent(from -> submit(
                        host,
                        from,
                        DocumentDraft.unchanged(from, host.id().value(), "new tokens at " + simulation.nowNanos())));
    }

    /** Proposes to forget the permits beyond max_ttl, which the coordinator has seen end in that view. */
    void forgetFormerPermits(SimHost host, View checked) {
        inForce(host)
                .ifPresent(from -> DocumentDraft.withoutFormerPermits(
                                from, checked, host.id().value())
                        .ifPresent(next -> submit(host, from, next)));
    }

    private void submit(SimHost host, ClusterSpec from, ClusterSpec next) {
        String text = next.configuration().text();
        ConfigVersion base = from.configuration().configVersion();
        checks.orders().drafted(reader.read(text).configuration().configVersion(), base);
        simulation
                .trace()
                .log(
                        simulation.nowNanos(),
                        host.id(),
                        () -> "proposes revision "
                                + next.configuration().version()
                                + ": "
                                + next.revision().orders());
        host.deliver(new Event.Propose(base.version(), text));
    }

    /** An operator runs {@code flip apply --force}, or a short cut for it. The file of the host stays. */
    void command(SimHost host, String configuration) {
        commands.put(host.id(), configuration);
        if (host.isRunning()) {
            reconcile(host);
        }
    }

    /** An operator reloads a file, and runs {@code flip apply --force} if the reload or a start has refused it. */
    void apply(SimHost host, String file) {
        intended = file;
        reload(host, file);
    }

    /** An operator installs another file, and has it read. */
    void reload(SimHost host, String file) {
        host.file(file);
        host.deliver(new Event.ConfigRead(reader.first(file).configuration().text()));
        if (host.isRunning()) {
            agent(host).isFilePending = true;
            agent(host).trigger = Trigger.RELOAD;
            reconcile(host);
        }
    }

    /** A process begins on that host. */
    void started(SimHost host) {
        agents.put(host.id(), new AgentState(host));
        reconcileAfter(host, PERIOD_NANOS);
    }

    /** Restarts a process that is in no cluster, if it began with another file. */
    void restartIfWaiting(SimHost host) {
        if (host.status().filter(it -> !it.view().isFormed()).isPresent()
                && !host.file().equals(agent(host).startedWith)) {
            host.crash();
            host.start();
        }
    }

    /** Another document has come into force on that host. */
    void revised(SimHost host) {
        reconcileAfter(host, 0);
    }

    private AgentState agent(SimHost host) {
        return Objects.requireNonNull(agents.get(host.id()));
    }

    private void reconcileAfter(SimHost host, long nanos) {
        AgentState agent = agent(host);
        int timer = ++agent.timer;
        simulation.after(nanos, () -> {
            if (host.isRunning() && agent.equals(agent(host)) && timer == agent.timer) {
                reconcile(host);
            }
        });
    }

    private void reconcile(SimHost host) {
        Optional<ClusterSpec> found = inForce(host);
        if (found.isEmpty() || host.isPaused()) {
            reconcileAfter(host, PERIOD_NANOS);
            return;
        }
        AgentState agent = agent(host);
        ClusterSpec inForce = found.get();
        Optional<OrderTimers.Due> due = agent.timers.check(
                host.id(),
                host.status().orElseThrow().view(),
                inForce.revision().orders(),
                simulation.nowNanos() / 1_000_000,
                host.now().nanos());
        due.ifPresent(it -> reconcileAfter(host, it.nextCheck().toNanos()));
        followTurn(host, inForce);
        followFile(host, inForce);
        followCommand(host, inForce);
        due.map(OrderTimers.Due::expired)
                .filter(it -> !it.isEmpty())
                .ifPresent(expired -> propose(host, draft -> draft.removeIf(expired::contains)));
    }

    /** Ends the server's own turn to reboot, as the agent's OrderExpiry does. */
    private void followTurn(SimHost host, ClusterSpec inForce) {
        NodeStatus status = host.status().orElseThrow();
        RebootDrain.State state =
                agent(host).rebootDrain.check(host.now(), inForce, status.view(), status.workingVoters());
        if (state != RebootDrain.State.NONE) {
            reconcileAfter(host, PERIOD_NANOS);
        }
        if (state == RebootDrain.State.REBOOTED || state == RebootDrain.State.OVERDUE) {
            propose(
                    host,
                    draft -> draft.removeIf(it -> it.kind() == Order.Kind.REBOOT
                            && it.drains(host.id().value())));
        }
    }

    /** A proposal that fails is repeated: by the agent, or by another reload of the operator. */
    private void followFile(SimHost host, ClusterSpec inForce) {
        AgentState agent = agent(host);
        if (agent.isFilePending) {
            Verdict verdict = offer(host, inForce, host.file(), agent.trigger);
            if (verdict == Verdict.NEEDS_FORCE && host.file().equals(intended)) {
                commands.put(host.id(), intended);
            }
            agent.isFilePending = verdict == Verdict.PROPOSE;
        }
    }

    private void followCommand(SimHost host, ClusterSpec inForce) {
        String configuration = commands.get(host.id());
        // Versions count the operator's changes here. So an older one is a command that a later one has replaced.
        if (configuration != null && ConfigPolicy.isNewer(reader.read(configuration), inForce)) {
            offer(host, inForce, configuration, Trigger.FORCE);
        }
    }

    /** The one way of a configuration into the cluster, as in the agent's ConfigPlanner. */
    private Verdict offer(SimHost host, ClusterSpec inForce, String text, Trigger trigger) {
        ClusterSpec next = reader.read(text);
        Verdict verdict = ConfigPolicy.decide(trigger, inForce, next, Risk.between(inForce, next));
        simulation
                .trace()
                .log(simulation.nowNanos(), host.id(), () -> "its configuration, at " + trigger + ": " + verdict);
        if (verdict == Verdict.PROPOSE) {
            reconcileAfter(host, PERIOD_NANOS);
            propose(host, draft -> draft.configure(next));
        }
        return verdict;
    }
}
