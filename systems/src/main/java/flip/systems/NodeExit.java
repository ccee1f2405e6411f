package flip.systems;

import flip.membership.protocol.PersistentState;

/** End of a node. */
public sealed interface NodeExit {
    /** The node handed everything over, and left. */
    record Left() implements NodeExit {}

    /**
     * The server begins anew, and its persistent state is set aside.
     *
     * @param reason reason, for the log
     * @param with state for the new start
     */
    record StartAnew(String reason, PersistentState with) implements NodeExit {}

    /** The server must stay out until an operator has done what the reason says. */
    record Halted(String reason) implements NodeExit {}
}
