package flip.lab.check;

import com.google.common.collect.Comparators;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import com.google.common.collect.TreeMultimap;
import flip.membership.Notice;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Passing;
import flip.systems.event.Run;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * I24: lingering is bounded, and is never forgotten. Only a server that is up and has a lease begins it. The address
 * stays in the state file, and neither a new incarnation nor a last will leaves it behind. Its {@code down} is
 * requested when the time limit is over, when the lease ends, and when the node ends. A stopping server lingers only
 * while the plan gives the address to another server, and until it yields the casting vote. Packets are only passed to
 * a server that has lingered on that address.
 *
 * <p>That no two servers answer ARP or accept connections is I3. For {@link OneOwner}, a server stays the owner until
 * its driver has really begun to linger, and is one again from the start of the {@code alive} of a move back.
 */
final class SafeLingering implements Invariant {
    /** Time for late timers, for drifting clocks, and for a run that must end first. */
    private static final Duration SLACK = Duration.ofMillis(500);

    private final GroundTruth truth;

    /**
     * The time by which the {@code down} of each lingering address is due, not counting the time that its host has
     * slept.
     */
    private final Table<ServerId, DatumStep, Duration> deadlines = TreeBasedTable.create();

    /** The time limit of each address whose last request was {@code linger}. */
    private final Table<ServerId, DatumStep, Duration> limits = TreeBasedTable.create();

    private final SetMultimap<DatumName, String> formerOwners = TreeMultimap.create();

    private final Map<ServerId, PersistentState> stateFiles = new TreeMap<>();

    SafeLingering(GroundTruth truth) {
        this.truth = truth;
    }

    @Override
    public void requested(ServerId server, Run run, NodeStatus status) {
        DatumStep step = DatumStep.of(run);
        deadlines.remove(server, step);
        limits.remove(server, step);
        if (run.verb() != Verb.LINGER) {
            return;
        }
        SystemSpec spec =
                truth.document(status.view().configVersion()).systems().get(run.system());
        if (spec == null || !spec.lingers() || !mayLinger(status, step)) {
            throw new Violation(
                    "I24",
                    "%s lingers on %s in the phase %s, with a lease of %d ms"
                            .formatted(
                                    server,
                                    step,
                                    status.phase(),
                                    status.leaseLeft().toMillis()));
        }
        limits.put(server, step, spec.supervision().linger());
        formerOwners.put(step.datum(), server.value());
        requireListed(server, step);
    }

    @Override
    public void stillLingers(
            ServerId server, DatumStep step, boolean agentWorks, Duration disturbedAt, Duration slept) {
        Duration limit = limits.get(server, step);
        if (limit == null || !agentWorks) {
            return;
        }
        Duration now = truth.elapsed().minus(slept);
        Duration deadline = deadlines
                .row(server)
                .computeIfAbsent(step, it -> now.plus(limit).plus(limit.dividedBy(50)));
        NodeStatus status = truth.status(server).orElseThrow();
        if (!mayLinger(status, step)) {
            deadline = Comparators.min(deadline, now);
        }
        deadlines.put(server, step, deadline);
        if (now.compareTo(Comparators.max(deadline, disturbedAt.minus(slept)).plus(SLACK)) > 0) {
            throw new Violation(
                    "I24",
                    "%s still lingers on %s, %d ms after it had to end"
                            .formatted(server, step, now.minus(deadline).toMillis()));
        }
    }

    private boolean mayLinger(NodeStatus status, DatumStep step) {
        if (status.phase() == NodeStatus.Phase.RUNNING) {
            return status.leased();
        }
        boolean hasYielded = status.witness()
                .filter(it -> it.yielded().contains(status.self()))
                .isPresent();
        boolean hasSuccessor = Stream.ofNullable(
                        status.systems().get(step.datum().system()))
                .flatMap(system -> system.groups().values().stream())
                .filter(group -> group.data().containsKey(step.datum().datum()))
                .anyMatch(group -> !group.owners().isEmpty());
        return status.leased() && truth.isShutDown(status.self()) && hasSuccessor && !hasYielded;
    }

    @Override
    public void started(ServerId server) {
        limits.row(server).clear();
    }

    @Override
    public void passes(ServerId server, Passing passing) {
        if (passing.isHold()) {
            return;
        }
        if (passing.nextHop().equals(server.value())
                || !formerOwners.containsEntry(passing.name(), passing.nextHop())) {
            throw new Violation(
                    "I24", "%s passes the packets of %s to %s".formatted(server, passing.name(), passing.nextHop()));
        }
    }

    @Override
    public void durable(ServerId server, PersistentState state) {
        stateFiles.put(server, state);
        truth.holds().lingering(server).keySet().forEach(step -> requireListed(server, step));
    }

    private void requireListed(ServerId server, DatumStep step) {
        boolean isListed = Stream.ofNullable(stateFiles.get(server))
                .flatMap(state -> state.possibleHoldings().parts().stream())
                .flatMap(part -> Stream.ofNullable(part.data().get(step.datum().system())))
                .anyMatch(data -> data.contains(step.datum().datum()));
        if (!isListed) {
            throw new Violation("I24", "%s lingers on %s, which its state file does not list".formatted(server, step));
        }
    }

    @Override
    public void onNotice(ServerId server, Notice notice) {
        if (notice instanceof Notice.IncarnationStarted) {
            requireNone(server, hold -> !hold.hasFailed(), notice.sentence());
        }
    }

    @Override
    public void onLastWill(ServerId server, Incarnation incarnation) {
        requireNone(server, hold -> incarnation.isAfter(hold.incarnation()), "its last will is sent");
    }

    private void requireNone(ServerId server, Predicate<Hold> counts, String event) {
        truth.holds().lingering(server).values().stream()
                .filter(counts)
                .findFirst()
                .ifPresent(hold -> {
                    throw new Violation("I24", hold + " lingers, and " + event);
                });
    }
}
