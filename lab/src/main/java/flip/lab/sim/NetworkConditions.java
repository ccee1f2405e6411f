package flip.lab.sim;

/**
 * Behaviour of the network.
 *
 * @param delayNanos shortest time of a packet
 * @param jitterNanos average time on top of that
 * @param loss share of lost packets
 * @param duplication share of packets that arrive twice
 * @param lateness share of packets that arrive very late
 * @param lateNanos longest delay of those
 */
record NetworkConditions(
        long delayNanos, long jitterNanos, double loss, double duplication, double lateness, long lateNanos) {
    /** Quiet local network. */
    static final NetworkConditions HEALTHY = new NetworkConditions(100_000, 50_000, 0, 0, 0, 0);

    /** Time of a round trip. Only one in twenty takes longer. */
    long roundTripNanos() {
        return 2 * delayNanos + 5 * jitterNanos;
    }

    /** Share of the packets that arrive in time. */
    double deliveryRate() {
        return (1 - loss) * (1 - lateness);
    }
}
