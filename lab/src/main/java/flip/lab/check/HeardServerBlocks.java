package flip.lab.check;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import flip.membership.protocol.Fence;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * I30: nobody takes a datum over from a server that answers, and has not stopped what its {@code alive} script started.
 * This narrows the excuses of {@link OneOwner} for a {@code down} that fails or is late to a server that is silent.
 *
 * <p>It reads no header. A server counts as heard if it has answered a recent ping of the new owner at a time when it
 * should have released the datum already. The first such answer does not count, because an agent that wakes from a
 * stall sends that before it has looked at its data.
 */
final class HeardServerBlocks implements Invariant {
    /** The latest ping from one server to another, and the answers that the other has given. */
    private static final class Exchange {
        private long pingNumber;
        private Duration pingedAt = Duration.ZERO;

        /** What the other server should have released when it answered last. */
        private Set<Hold> overdue = ImmutableSet.of();

        /** What it had already held too long at the answer before, if the last answer is to the latest ping. */
        private Set<Hold> answering = ImmutableSet.of();

        /** The same for the last such answer that has arrived. */
        private Set<Hold> heard = ImmutableSet.of();

        private Duration heardPingAt = Duration.ZERO;
    }

    private final GroundTruth truth;

    /** The rows are the servers that ping. */
    private final Table<ServerId, ServerId, Exchange> exchanges = TreeBasedTable.create();

    private final Set<Hold> fenced = new LinkedHashSet<>();

    HeardServerBlocks(GroundTruth truth) {
        this.truth = truth;
    }

    @Override
    public void started(ServerId server) {
        exchanges.row(server).clear();
    }

    @Override
    public void sent(ServerId server, ServerId to, Message message) {
        if (message.body() instanceof Message.Ping) {
            Exchange exchange = exchanges.row(server).computeIfAbsent(to, _ -> new Exchange());
            exchange.pingNumber = message.header().sequenceNumber();
            exchange.pingedAt = truth.elapsed();
            exchange.answering = ImmutableSet.of();
        } else if (message.body() instanceof Message.Ack ack) {
            Exchange exchange = exchanges.get(to, server);
            if (exchange != null && exchange.pingNumber == ack.pingNumber()) {
                Set<Hold> overdue = overdue(server);
                exchange.answering = overdue.isEmpty() ? overdue : Sets.intersection(overdue, exchange.overdue);
                exchange.overdue = overdue;
            }
        }
    }

    private Set<Hold> overdue(ServerId server) {
        Set<Hold> scripts = truth.holds().ofScripts(server);
        if (scripts.isEmpty()) {
            return ImmutableSet.of();
        }
        boolean isLeaseOver = truth.elapsed().compareTo(truth.leaseEnd(server).granted()) > 0;
        long incarnation = truth.incarnation(server);
        return ImmutableSet.copyOf(
                Sets.filter(scripts, it -> isLeaseOver || it.incarnation().number() != incarnation));
    }

    /** A server has taken in a message. */
    void received(ServerId server, Message message) {
        Exchange exchange = exchanges.get(server, message.header().sender());
        if (exchange != null && message.body() instanceof Message.Ack ack && exchange.pingNumber == ack.pingNumber()) {
            exchange.heard = exchange.answering;
            exchange.heardPingAt = exchange.pingedAt;
        }
    }

    @Override
    public void fenced(Fence fence) {
        truth.holds().ofScripts(fence.server()).stream()
                .filter(it -> it.datum().system().equals(fence.system()))
                .forEach(fenced::add);
    }

    @Override
    public void running(ServerId server, Run run, NodeStatus status) {
        DatumName datum = new DatumName(run.system(), run.datum());
        // A driver may begin a run long after the node has asked for it, so only scripts are judged.
        if (run.verb() != Verb.ALIVE
                || run.step() != Step.SCRIPTS
                || !OneOwner.isExclusive(truth, datum)
                || truth.holds()
                        .of(server, DatumStep.of(run))
                        .filter(Hold::isRepair)
                        .isPresent()) {
            return;
        }
        // The clock of a host may be a little fast.
        Duration silence = Comparators.max(truth.shortestGrant(), truth.ownGuard(run.system()))
                .multipliedBy(98)
                .dividedBy(100);
        for (Hold hold : truth.holds().of(datum)) {
            Exchange exchange = exchanges.get(server, hold.server());
            if (exchange != null
                    && exchange.heard.contains(hold)
                    && !fenced.contains(hold)
                    && truth.elapsed().minus(exchange.heardPingAt).compareTo(silence) < 0) {
                throw new Violation("I30", server + " starts " + datum + ", although it hears " + hold);
            }
        }
    }
}
