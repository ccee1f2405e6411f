package flip.lab.sim;

import flip.membership.protocol.PersistentState;
import flip.membership.wire.Wire;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Disk of a server. Persistent states become durable in order, all waiting ones at a time. A crash keeps what was
 * durable, and perhaps what was just being written.
 */
final class Disk {
    /** Owner of the disk, who hears what became durable. */
    interface Owner {
        /** The state is on the disk. */
        void durable(PersistentState persistentState);

        /** The process hears that all states up to that number are on the disk. */
        void persisted(long number);
    }

    private record Write(PersistentState persistentState, long number) {}

    private final Simulation simulation;
    private final RandomGenerator random;
    private final Owner owner;
    private Optional<byte[]> durable = Optional.empty();

    /** The durable state, once it has been read. */
    private Optional<PersistentState> decoded = Optional.empty();

    private List<Write> waiting = new ArrayList<>();
    private List<Write> writing = List.of();
    private long stalledUntilNanos;
    private long latencyNanos = 1_000_000;
    private int boot;

    /** Epoch of the first view since which the process has been handed every view, one at a time. */
    private long gaplessSinceEpoch;

    private long writtenEpoch;

    Disk(Simulation simulation, RandomGenerator random, Owner owner) {
        this.simulation = simulation;
        this.random = random;
        this.owner = owner;
    }

    /** State that a process reads when it starts now. */
    Optional<PersistentState> persistentState() {
        if (decoded.isEmpty()) {
            decoded = durable.map(MessageDecoder::promise);
        }
        return decoded;
    }

    /** Epoch of the view on the disk; 0 if there is none. */
    long epoch() {
        return persistentState().map(it -> it.knownView().epoch()).orElse(0L);
    }

    /** Returns whether the process has missed that view or a later one, because it started later or skipped some. */
    boolean hasMissedViewsSince(long epoch) {
        return gaplessSinceEpoch > epoch;
    }

    boolean isStalled() {
        return simulation.nowNanos() < stalledUntilNanos;
    }

    boolean hasStalledSince(long nanos) {
        return stalledUntilNanos > nanos;
    }

    /** Longest time of a write, without a stall. */
    long maxWriteNanos() {
        return latencyNanos * 3 / 2;
    }

    void latency(long nanos) {
        latencyNanos = nanos;
    }

    void persist(PersistentState persistentState, long number) {
        waiting.add(new Write(persistentState, number));
        if (writing.isEmpty()) {
            write();
        }
    }

    private void write() {
        writing = waiting;
        waiting = new ArrayList<>();
        long takes = Math.round(latencyNanos * (0.5 + random.nextDouble()));
        long at = Math.max(simulation.nowNanos(), stalledUntilNanos) + takes;
        int mine = boot;
        simulation.at(at, () -> written(mine));
    }

    private void written(int of) {
        if (of != boot || writing.isEmpty()) {
            return;
        }
        if (simulation.nowNanos() < stalledUntilNanos) {
            simulation.at(stalledUntilNanos, () -> written(of));
            return;
        }
        List<Write> batch = writing;
        writing = List.of();
        batch.forEach(this::keep);
        Write last = batch.get(batch.size() - 1);
        long epoch = last.persistentState().knownView().epoch();
        gaplessSinceEpoch = epoch > writtenEpoch + 1 ? epoch : gaplessSinceEpoch;
        writtenEpoch = epoch;
        if (!waiting.isEmpty()) {
            write();
        }
        owner.persisted(last.number());
    }

    private void keep(Write write) {
        put(write.persistentState());
        owner.durable(write.persistentState());
    }

    /** The disk hangs for that time. */
    void stall(long nanos) {
        simulation.disturbances().disturbCluster();
        stalledUntilNanos = Math.max(stalledUntilNanos, simulation.nowNanos() + nanos);
    }

    /** Ends a stall early. */
    void stallEnds() {
        stalledUntilNanos = simulation.nowNanos();
        int mine = boot;
        simulation.after(latencyNanos, () -> written(mine));
    }

    /** The process ends. What was being written may be on the disk, or may not. */
    void cut() {
        boot++;
        if (!writing.isEmpty() && random.nextBoolean()) {
            keep(writing.get(random.nextInt(writing.size())));
        }
        writing = List.of();
        waiting = new ArrayList<>();
        writtenEpoch = epoch();
        gaplessSinceEpoch = writtenEpoch;
    }

    /** Puts a state on the disk, for the next process. */
    void put(PersistentState persistentState) {
        durable = Optional.of(Wire.encodeState(persistentState));
        decoded = Optional.empty();
    }

    /** The disk is lost, or the state file was set aside. */
    void wipe() {
        boot++;
        writing = List.of();
        waiting = new ArrayList<>();
        durable = Optional.empty();
        decoded = Optional.empty();
    }
}
