package flip.agent.disk;

/** Result of reading a state file. */
public sealed interface StateFileContent {
    /** No file: a new server, or one whose disk was lost. */
    record Absent() implements StateFileContent {}

    /** The payload, exactly as it was stored. */
    @SuppressWarnings("ArrayRecordComponent") // Handed on at once; nobody compares it.
    record Payload(byte[] bytes) implements StateFileContent {}

    /** A file with other bytes than were written; the reason is a sentence for people. */
    record Damaged(String reason) implements StateFileContent {}

    /**
     * An undamaged file in a format that only a newer version of flip can read. Setting it aside would forget promises
     * that are still valid.
     */
    record TooNew(String reason) implements StateFileContent {}
}
