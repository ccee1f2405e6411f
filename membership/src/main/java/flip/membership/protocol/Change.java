package flip.membership.protocol;

/** Proposed difference to a view. Voters vote on each change; several may share one round. */
public sealed interface Change {
    /** The server is down: this incarnation has fallen silent. */
    record Down(ServerId server, Incarnation incarnation) implements Change {}

    /** The server comes up with this new incarnation. */
    record Up(ServerId server, Incarnation incarnation) implements Change {}

    /** This incarnation is given nothing more. It stays up, with its lease, until it has released the rest. */
    record Leaving(ServerId server, Incarnation incarnation) implements Change {}

    /** The server leaves. Its new incarnation proves that the one before holds nothing any more. */
    record Out(ServerId server, Incarnation incarnation) implements Change {}

    /**
     * A server is admitted under another identity, because it lost its disk or is new. With the same identity, it takes
     * its vacant seat.
     */
    record Admit(ServerId server, long formerIdentity, long identity) implements Change {}

    /** This configuration comes into force. */
    record Configure(ConfigVersion configVersion) implements Change {}

    /** The server is not given a group for now, because a script of it failed there. */
    record Exclude(Exclusion exclusion) implements Change {}

    /** The server may be given the group again. */
    record Include(Exclusion exclusion) implements Change {}

    /** These conditions replace those that the server reported before. */
    record SetConditions(ServerId server, ServerConditions conditions) implements Change {}

    /**
     * The generation ends, so that the witness can be asked anew. Both voters agree (W5), or a winner that stops (W9).
     */
    record Renew(long generation) implements Change {}

    /** The cluster is formed. All voters of this configuration must agree. */
    record Form(ConfigVersion configVersion) implements Change {}
}
