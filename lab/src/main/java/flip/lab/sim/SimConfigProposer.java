package flip.lab.sim;

import flip.lab.check.Checks;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.ServerId;
import flip.systems.Event;
import flip.systems.catalog.ClusterSpec;
import flip.systems.placement.DocumentDraft;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** Proposes files and orders to a node, as a real agent does. */
final class SimConfigProposer {
    /** Pause between two tries to propose a file. */
    private static final long PERIOD_NANOS = 250_000_000;

    private final Simulation simulation;
    private final SimConfigCodec reader;
    private final Checks checks;

    /** Servers whose file may be newer than the document in force. */
    private final Set<ServerId> following = new TreeSet<>();

    private final Map<ServerId, String> startedWith = new TreeMap<>();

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
            next =
                    change.apply(new DocumentDraft(from.get(), host.status().orElseThrow().view()))
                            .build(host.id().value(), "at " + simulation.nowNanos());
        } catch (IllegalArgumentException refusal) {
            simulation
                    .trace()
                    .log(
                            simulation.nowNanos(),
                            host.id(),
                            () -> "refuses: " + refusal.getMessage());
            return;
        }
        String text = next.configuration().text();
        ConfigVersion base = from.get().configuration().configVersion();
        checks.orders().drafted(reader.read(text).configuration().configVersion(), base);
        simulation
                .trace()
                .log(
                        simulation.nowNanos(),
                        host.id(),
                        () ->
                                "proposes revision "
                                        + next.configuration().version()
                                        + ": "
                                        + next.revision().constraints());
        host.deliver(new Event.Propose(base.version(), text));
    }

    /** An operator installs another file, and has it read. */
    void reload(SimHost host, String file) {
        host.file(file);
        host.deliver(new Event.ConfigRead(reader.first(file).configuration().text()));
        if (following.add(host.id())) {
            reconcile(host);
        }
    }

    /** A process begins on that host. */
    void started(SimHost host) {
        startedWith.put(host.id(), host.file());
        followFile(host);
    }

    /** Restarts a process that is in no cluster, if it began with another file. */
    void restartIfWaiting(SimHost host) {
        if (host.status().filter(it -> !it.view().isFormed()).isPresent()
                && !host.file().equals(startedWith.get(host.id()))) {
            host.crash();
            host.start();
        }
    }

    /** Proposes the file of that host, until it or a newer one is in force. */
    private void followFile(SimHost host) {
        if (following.add(host.id())) {
            simulation.after(PERIOD_NANOS, () -> reconcile(host));
        }
    }

    private void reconcile(SimHost host) {
        following.remove(host.id());
        if (!host.isRunning()) {
            return;
        }
        if (hasNewerFile(host)) {
            propose(host, draft -> draft.configure(reader.read(host.file())));
            followFile(host);
        } else if (inForce(host).isEmpty()) {
            followFile(host);
        }
    }

    private boolean hasNewerFile(SimHost host) {
        long own = reader.read(host.file()).configuration().version();
        return inForce(host).filter(it -> it.configuration().file().version() < own).isPresent();
    }
}
