package flip.lab.sim;

import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import flip.membership.wire.Wire;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Network between the servers. It carries messages as bytes, and may lose, repeat, delay and reorder them. Each
 * direction between two servers can be cut.
 */
final class Network {
    /** Fate of one message, in a scenario made by hand. */
    enum Delivery {
        DELIVER,
        DROP
    }

    /** Decides on the fate of messages, in a scenario made by hand. */
    @FunctionalInterface
    interface DeliveryPolicy {
        Delivery decide(ServerId from, ServerId to, Message message);
    }

    /** Receiver of messages. */
    @FunctionalInterface
    interface Receiver {
        void arrived(ServerId to, Message message);
    }

    private final Simulation simulation;
    private final RandomGenerator messageRandom;
    private final Receiver receiver;
    private final TreeMap<ServerId, Integer> indices = new TreeMap<>();
    private final int[][] cuts;
    private final long[][] extraNanos;
    private NetworkConditions networkConditions = NetworkConditions.HEALTHY;
    private DeliveryPolicy judge = (from, to, message) -> Delivery.DELIVER;
    private long sent;
    private long bytes;
    private int largest;

    Network(Simulation simulation, List<ServerId> servers, Receiver receiver) {
        this.simulation = simulation;
        this.receiver = receiver;
        messageRandom = simulation.random("network");
        servers.forEach(server -> indices.put(server, indices.size()));
        cuts = new int[servers.size()][servers.size()];
        extraNanos = new long[servers.size()][servers.size()];
    }

    /** Sends a message. */
    void send(ServerId from, ServerId to, Message message) {
        byte[] packet = Wire.encode(message);
        sent++;
        bytes += packet.length;
        largest = Math.max(largest, packet.length);
        simulation.trace().count(simulation.nowNanos(), Arrays.hashCode(packet));
        if (judge.decide(from, to, message) == Delivery.DELIVER) {
            transmit(from, to, messageRandom, () -> receiver.arrived(to, MessageDecoder.message(packet)));
        }
    }

    /** Draws the fate of any packet from those random numbers, and runs the action for each copy that arrives. */
    void transmit(ServerId from, ServerId to, RandomGenerator random, Runnable arrival) {
        if (isCut(from, to) || random.nextDouble() < networkConditions.loss()) {
            return;
        }
        carry(from, to, random, arrival);
        if (networkConditions.duplication() > 0 && random.nextDouble() < networkConditions.duplication()) {
            carry(from, to, random, arrival);
        }
    }

    private void carry(ServerId from, ServerId to, RandomGenerator random, Runnable arrival) {
        long delay = networkConditions.delayNanos()
                + extraNanos[index(from)][index(to)]
                + Math.round(-Math.log(1 - random.nextDouble()) * networkConditions.jitterNanos());
        if (networkConditions.lateness() > 0 && random.nextDouble() < networkConditions.lateness()) {
            delay += random.nextLong(networkConditions.lateNanos());
        }
        simulation.after(delay, () -> {
            if (!isCut(from, to)) {
                arrival.run();
            }
        });
    }

    /** Cuts one direction. Several cuts of one direction add up. */
    void cut(ServerId from, ServerId to) {
        cuts[index(from)][index(to)]++;
        simulation.disturbances().disturbCluster();
    }

    /** Ends one cut of that direction. */
    void mend(ServerId from, ServerId to) {
        cuts[index(from)][index(to)]--;
        simulation.disturbances().disturbCluster();
    }

    /** Ends all cuts. */
    void mendAll() {
        simulation.disturbances().disturbCluster();
        for (int[] row : cuts) {
            Arrays.fill(row, 0);
        }
    }

    boolean isCut(ServerId from, ServerId to) {
        return cuts[index(from)][index(to)] > 0;
    }

    /** Makes packets take longer in one direction. */
    void lengthen(ServerId from, ServerId to, long nanos) {
        extraNanos[index(from)][index(to)] = nanos;
    }

    void networkConditions(NetworkConditions now) {
        networkConditions = now;
        simulation.disturbances().disturbCluster();
    }

    NetworkConditions networkConditions() {
        return networkConditions;
    }

    void judge(DeliveryPolicy now) {
        judge = now;
    }

    private int index(ServerId server) {
        Integer found = indices.get(server);
        if (found == null) {
            throw new IllegalArgumentException("no such server: " + server);
        }
        return found;
    }

    long sent() {
        return sent;
    }

    long bytes() {
        return bytes;
    }

    int largest() {
        return largest;
    }
}
