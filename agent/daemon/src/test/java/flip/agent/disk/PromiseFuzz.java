package flip.agent.disk;

import flip.agent.fuzz.Limits;
import flip.membership.wire.Wire;
import flip.membership.wire.WireException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Fuzz test: any content of a state file gets a verdict. */
public final class PromiseFuzz {
    private static final int BYTES_EACH = 200;

    private PromiseFuzz() {}

    /** Entry point of the fuzzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        Limits.hold(input, BYTES_EACH, () -> content(input));
        // The right checksum, which no fuzzer guesses.
        CRC32C checksum = new CRC32C();
        checksum.update(input);
        byte[] checked = ByteBuffer.allocate(input.length + StateFileFormat.CHECKSUM_BYTES)
                .put(input)
                .putInt((int) checksum.getValue())
                .array();
        Limits.hold(input, BYTES_EACH, () -> content(checked));
        Limits.hold(input, BYTES_EACH, () -> content(StateFileFormat.encode(input)));
    }

    private static void content(byte[] content) {
        StateFileContent stateFileContent = StateFileFormat.decode(content);
        if (stateFileContent instanceof StateFileContent.Payload payload) {
            if (!Arrays.equals(StateFileFormat.encode(payload.bytes()), content)) {
                throw new AssertionError("the bytes differ from those that would be written");
            }
            promise(payload.bytes());
        } else if (stateFileContent instanceof StateFileContent.Absent) {
            throw new AssertionError("the file counts as absent");
        }
    }

    private static void promise(byte[] payload) {
        try {
            Limits.tell(Wire.decodeState(payload));
        } catch (WireException e) {
            if (e.getMessage() == null) {
                throw new AssertionError("refused without a reason", e);
            }
        }
    }
}
