package flip.membership.witness;

/** State of the network interfaces of this server, as far as it decides who should get the casting vote (W2). */
public enum Carrier {
    /** Every interface on which this server may hold a floating IP exists and has a carrier. */
    PRESENT,
    /**
     * One of those interfaces is missing or has no carrier, so this server lets its peer claim first, unless it is the
     * senior of {@link GatewayProtocol}.
     */
    MISSING,
    /**
     * No such interface has a carrier, and neither has the one that leads to the peer, so this server does not ask a
     * storage witness at all.
     */
    UNPLUGGED
}
