package flip.lab.check;

/**
 * The situations in which flip may leave an address without service. The simulator and the twin share this list, and
 * excuse nothing else. Each of them recognizes a situation by what it did itself, never by flip's status or log.
 */
public enum KnownOutage {
    NO_QUORUM(
            Kind.PRICE,
            "A working server has no quorum, because it reaches neither its partner nor the tiebreaker",
            "Those two may still reach each other, and the partner may have taken the address"),
    LATE_THIRD_VOTE(
            Kind.PRICE,
            "The owner loses its partner, and the tiebreaker answers only after the owner's lease has expired",
            "Until the answer arrives, the owner cannot know whether the partner got the vote"),
    FIRST_START(
            Kind.PRICE,
            "A new cluster starts for the first time, and one of its voters is missing",
            "The servers cannot tell a first start from lost disks, so the missing one may be part of a running cluster"),
    WINNER_LOST(
            Kind.PRICE,
            "One server of a pair has the casting vote of a storage witness, and crashes before its partner is back",
            "The partner cannot tell that crash from a network partition, behind which the first server still serves"),
    WINNER_HANGS(
            Kind.PRICE,
            "The server that has the casting vote hangs, for example because its virtual machine is paused",
            "It keeps the casting vote, and serves again as soon as it wakes up"),
    WINNER_CANNOT_WRITE(
            Kind.PRICE,
            "The server that has the casting vote cannot write to its disk, and the address has to move",
            "It cannot record that it has given up the casting vote, so it would use that vote again after a restart"),
    WINNER_CUT_OFF(
            Kind.PRICE,
            "The heartbeats are blocked, and then the server that got the casting vote loses its service or its network",
            "The partner does not hear of that failure, so for all it knows the first server still serves"),
    HANDOFF_FAILS(
            Kind.PRICE,
            "A server shuts down with the casting vote, while it reaches neither its partner nor the storage witness",
            "It cannot leave a handoff record, so the partner cannot tell the shutdown from a network partition"),
    RECOVERY_UNCHECKED(
            Kind.PRICE,
            "A server starts alone with the casting vote, and its request to the storage witness hangs",
            "The partner may have formed a new cluster with `flip recover`, which only the witness can tell it"),
    YIELD_NOT_HEARD(
            Kind.PRICE,
            "A server that shuts down passes the casting vote to its partner, which stops before that message arrives",
            "The first server cannot know that the message was lost, and that its partner is not using the vote"),
    RELEASE_FAILS(
            Kind.PRICE,
            "A server fails to release an address that has to move to another server",
            "The address may still be active on that server"),
    SECOND_WINNER_LEFT_ALONE(
            Kind.FAULT,
            "Both servers have won by the gateway. One starts anew, and the other fails just then",
            "It has no vote until the other one lets it in, although it reaches the gateway"),
    CONFIG_NOT_FETCHED(
            Kind.FAULT,
            "One server of a pair changes the configuration alone. The other learns of the change, is cut off before it has fetched the text, and is then left alone",
            "Without that text it does not know its witness, so it waits until the first server is back"),
    HOLD_DOWN(
            Kind.FAULT,
            "An address has moved four times in five minutes for a failed check, and the check now times out",
            "It stays for up to a minute, because an overload would follow the address"),
    DISK_HANGS(
            Kind.FAULT,
            "The disk of a server hangs, and its agent still answers",
            "What must move to or from it waits for 10 s, and in a pair for up to 30 s"),
    DISK_HANGS_OUTSIDE_SYSTEM(
            Kind.FAULT,
            "The disk of a server outside the system hangs, and the next owner has missed a view since then",
            "The next owner cannot rule out that the missed view gave the address to that server, so it waits for 10 s"),
    FLAP_DAMPING(
            Kind.FAULT,
            "The owner has been degraded for more than 15 s, and each better server has just recovered from repeated failures",
            "The degraded owner keeps the address until the flap damping of a better server ends, for up to a minute"),
    RELEASE_BACKOFF(
            Kind.FAULT,
            "A down script fails, or has just failed several times, on the server that is to serve again",
            "Each failure doubles the pause before the next try, up to 30 s, and the alive script waits for that try"),
    RELEASE_FAILS_AFTER_FENCE(
            Kind.FAULT,
            "The driver of a system with a fence fails to release an address, and no other server of that system is up",
            "The server takes nothing else and leads no election either, because its return would cancel a fence that is due"),
    RELEASE_FAILS_AFTER_DRIVER_END(
            Kind.FAULT,
            "The driver of a server that the quorum needs has ended, and that server then fails to release one address",
            "It neither confirms its other releases nor agrees to be voted down, so every move waits for that one release"),
    RELEASE_FAILS_AFTER_RECOVERY(
            Kind.FAULT,
            "A server of a cluster that flip recover has replaced fails to release one address, and no other server can serve",
            "It must forget its state before it joins the new cluster, and would then forget that it may hold the address"),
    ONE_WAY_LINKS(
            Kind.FAULT,
            "A server hears only one voter, and only another one hears it",
            "It gets no lease, and is not voted down either"),
    RELAYED_PAIR(
            Kind.FAULT,
            "A pair has a further server that does not vote, and one link between the three is cut",
            "Pings pass through the third server, so nobody asks the witness. Requests and votes do not pass");

    /** Whether an outage is there to stay. */
    public enum Kind {
        /** Serving could give two owners. docs/background/how-flip-works.md lists these. */
        PRICE,
        /**
         * flip could serve, but the situation is rare: docs/internals/evidence.md says why each stays. Each has a
         * stored case, which fails when the fault is gone.
         */
        FAULT
    }

    private final Kind kind;
    private final String situation;
    private final String reason;

    KnownOutage(Kind kind, String situation, String reason) {
        this.kind = kind;
        this.situation = situation;
        this.reason = reason;
    }

    /** Returns whether this is a price or a fault. */
    public Kind kind() {
        return kind;
    }

    /** Returns kind and name for people, such as "the price NO_QUORUM". */
    public String label() {
        return (kind == Kind.PRICE ? "the price " : "the known fault ") + name();
    }

    /** Returns what has happened to hosts, links and services, as a sentence without its full stop. */
    public String situation() {
        return situation;
    }

    /** Returns how serving could give two owners, for a price. For a fault, returns what flip does wrong. */
    public String reason() {
        return reason;
    }
}
