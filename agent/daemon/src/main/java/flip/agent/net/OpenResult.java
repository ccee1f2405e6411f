package flip.agent.net;

/** Result of opening a sealed datagram or frame. */
public sealed interface OpenResult {
    /** The packet was sealed with one of our keys; these are the bytes that were sealed. */
    @SuppressWarnings("ArrayRecordComponent") // Handed on at once; nobody compares it.
    record Payload(byte[] bytes) implements OpenResult {}

    /** The packet is dropped and counted, and never answered. */
    record Refused(NetworkEvent why) implements OpenResult {}
}
