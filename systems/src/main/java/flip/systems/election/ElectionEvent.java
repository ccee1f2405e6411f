package flip.systems.election;

/** Event that an {@link Elector} takes. The number of a connection is never used again. */
public sealed interface ElectionEvent {
    /** A program has connected. */
    record Connected(long connection, Peer peer) implements ElectionEvent {}

    /** A program has sent a line. Lines of a closed connection are ignored. */
    record Requested(long connection, ClientRequest request) implements ElectionEvent {}

    /** A connection has ended, for whatever reason. */
    record Disconnected(long connection) implements ElectionEvent {}

    /** The process of a closed connection has exited. It answers {@link ElectionWorld#awaitExit}. */
    record Exited(long connection) implements ElectionEvent {}

    /** A packet has arrived, which was sealed with a key of this cluster. */
    record Received(Packet packet) implements ElectionEvent {}

    /** The node has another state. These events and the answers come in the order in which the states were read. */
    record NodeChanged(NodeState state) implements ElectionEvent {}

    /** The answer to {@link ElectionWorld#askNode}. The state was read after that call. */
    record NodeAnswered(NodeState state) implements ElectionEvent {}

    /** The moment {@link Elector#wakeAt} has come. */
    record Ticked() implements ElectionEvent {}
}
