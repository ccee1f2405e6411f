package flip.agent.election;

import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Witness;
import flip.membership.wire.WireException;
import flip.systems.election.ElectionEvent;
import flip.systems.election.NodeState;
import flip.systems.election.Packet;
import flip.systems.election.PacketCodec;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries all that passes between the node's thread and that of the elections. Neither waits for the other, and one
 * that hangs costs no memory. Packets beyond a limit are dropped, and a newer state replaces one that still waits.
 */
public final class NodeBridge {
    /** For each direction. The elector repeats what is lost. */
    static final int MAX_QUEUED_PACKETS = 256;

    private static final Logger log = LoggerFactory.getLogger(NodeBridge.class);

    /** A node, which may have ended. All nodes share one thread, and only {@code execute} may be called off it. */
    public interface NodeAccess extends Executor {
        /** Reads the state anew, reports a change to {@link NodeBridge#stateChanged}, and then calls back. */
        void refreshState(Runnable done);

        void send(ServerId to, byte[] packet);

        void locksChanged(ImmutableSortedSet<String> paths);

        void leaderReturned();
    }

    private final Executor electionLoop;
    private final Consumer<ElectionEvent> elector;
    private final Consumer<Boolean> admission;
    private final Semaphore inbound = new Semaphore(MAX_QUEUED_PACKETS);
    private final Semaphore outbound = new Semaphore(MAX_QUEUED_PACKETS);
    private final AtomicBoolean isStateQueued = new AtomicBoolean();
    private final AtomicBoolean areLocksQueued = new AtomicBoolean();
    private final AtomicBoolean isReturnQueued = new AtomicBoolean();
    private volatile Optional<NodeAccess> node = Optional.empty();
    private volatile NodeState state = NodeState.NONE;
    private volatile ImmutableSortedSet<String> locks = ImmutableSortedSet.of();

    NodeBridge(Executor electionLoop, Consumer<ElectionEvent> elector, Consumer<Boolean> admission) {
        this.admission = admission;
        this.electionLoop = electionLoop;
        this.elector = elector;
    }

    // Calls on the node's thread.

    /** Takes the next node, before its first state. */
    public void attach(NodeAccess next) {
        node = Optional.of(next);
    }

    public void stateChanged(NodeState next) {
        state = next;
        if (!isStateQueued.getAndSet(true)) {
            electionLoop.execute(() -> {
                isStateQueued.set(false);
                elector.accept(new ElectionEvent.NodeChanged(state));
            });
        }
    }

    /** Takes the witness of the configuration that is in force now. */
    public void witnessChanged(Witness witness) {
        electionLoop.execute(() -> admission.accept(!(witness instanceof Witness.Gateway)));
    }

    /** Takes the payload of a datagram. The caller must not change the array. */
    public void received(byte[] payload) {
        if (inbound.tryAcquire()) {
            electionLoop.execute(() -> {
                inbound.release();
                try {
                    elector.accept(new ElectionEvent.Received(PacketCodec.decode(payload)));
                } catch (WireException e) {
                    log.debug("an election packet is dropped: {}", e.getMessage());
                }
            });
        }
    }

    // Calls on the thread of the elections.

    /** Needs no limit, because the elector has one open question at most. */
    void askNode() {
        node.ifPresentOrElse(it -> it.execute(() -> it.refreshState(this::answer)), this::answer);
    }

    private void answer() {
        electionLoop.execute(() -> elector.accept(new ElectionEvent.NodeAnswered(state)));
    }

    void send(ServerId to, Packet packet) {
        if (node.isPresent() && outbound.tryAcquire()) {
            byte[] payload = PacketCodec.encode(packet);
            node.get().execute(() -> {
                outbound.release();
                node.get().send(to, payload);
            });
        }
    }

    void leaderReturned() {
        if (node.isPresent() && !isReturnQueued.getAndSet(true)) {
            node.get().execute(() -> {
                isReturnQueued.set(false);
                node.get().leaderReturned();
            });
        }
    }

    void locksChanged(ImmutableSortedSet<String> paths) {
        locks = paths;
        if (node.isPresent() && !areLocksQueued.getAndSet(true)) {
            node.get().execute(() -> {
                areLocksQueued.set(false);
                node.get().locksChanged(locks);
            });
        }
    }
}
