package flip.agent.disk;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import flip.membership.wire.Wire;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Bytes of a state file: magic, format version, length of the payload, the payload, and a checksum of all that. Further
 * bytes are reserved room, and mean nothing.
 */
final class StateFileFormat {
    static final int VERSION = 1;

    /** Length of the longest payload. */
    static final int MAX_PAYLOAD_BYTES = Wire.MAX_STATE_BYTES;

    static final int HEADER_BYTES = 16;
    static final int CHECKSUM_BYTES = 4;
    static final int MAX_FILE_BYTES = HEADER_BYTES + MAX_PAYLOAD_BYTES + CHECKSUM_BYTES;

    private static final byte[] MAGIC = "FLIPPROM".getBytes(StandardCharsets.US_ASCII);

    private StateFileFormat() {}

    static byte[] encode(byte[] payload) {
        if (payload.length > MAX_PAYLOAD_BYTES) {
            throw new IllegalArgumentException(
                    "the state has at most " + MAX_PAYLOAD_BYTES + " bytes, not " + payload.length);
        }
        ByteBuffer file = ByteBuffer.allocate(HEADER_BYTES + payload.length + CHECKSUM_BYTES);
        file.put(MAGIC).putInt(VERSION).putInt(payload.length).put(payload);
        file.putInt(checksum(file.array(), file.position()));
        return file.array();
    }

    /** Reads a file without its reserved room. */
    static StateFileContent read(InputStream file) throws IOException {
        byte[] header = file.readNBytes(HEADER_BYTES);
        int length = header.length < HEADER_BYTES ? 0 : ByteBuffer.wrap(header).getInt(HEADER_BYTES - Integer.BYTES);
        return decode(Bytes.concat(
                header, file.readNBytes(Ints.constrainToRange(length, 0, MAX_PAYLOAD_BYTES) + CHECKSUM_BYTES)));
    }

    static StateFileContent decode(byte[] content) {
        if (content.length < HEADER_BYTES + CHECKSUM_BYTES) {
            return new StateFileContent.Damaged("it is cut off: it has only " + content.length + " bytes");
        }
        ByteBuffer file = ByteBuffer.wrap(content);
        byte[] magic = new byte[MAGIC.length];
        file.get(magic);
        if (!Arrays.equals(magic, MAGIC)) {
            return new StateFileContent.Damaged("it does not begin like a state file");
        }
        int version = file.getInt();
        int length = file.getInt();
        int checked = content.length - CHECKSUM_BYTES;
        // The checksum comes before the version, because a newer format has the same length and
        // checksum.
        if (file.getInt(checked) != checksum(content, checked)) {
            return new StateFileContent.Damaged("its checksum is wrong: it was changed or cut off");
        }
        if (version > VERSION) {
            return new StateFileContent.TooNew(
                    "it has format " + version + ", but this version of flip reads only up to " + VERSION);
        }
        if (version != VERSION || length != checked - HEADER_BYTES) {
            return new StateFileContent.Damaged("its header is wrong: format " + version + ", length " + length);
        }
        return new StateFileContent.Payload(Arrays.copyOfRange(content, HEADER_BYTES, checked));
    }

    private static int checksum(byte[] content, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(content, 0, length);
        return (int) checksum.getValue();
    }
}
