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
}
