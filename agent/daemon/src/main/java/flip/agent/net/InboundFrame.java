package flip.agent.net;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/**
 * One frame as it arrives: four bytes with its length, then the content. Memory is reserved for what has arrived, not
 * for what was announced.
 */
final class InboundFrame {
    static final int LENGTH_BYTES = 4;

    private static final int FIRST_CAPACITY_BYTES = 4096;

    /** State of the frame. */
    enum Progress {
        INCOMPLETE,
        COMPLETE,
        TOO_SHORT,
        TOO_LONG
    }

    private long announced;
    private int lengthBytesSeen;
    private byte[] bytes = {};
    private int filled;

    /** Takes the bytes that the frame still needs. */
    Progress take(ByteBuf from) {
        while (lengthBytesSeen < LENGTH_BYTES && from.isReadable()) {
            announced = announced << 8 | from.readUnsignedByte();
            lengthBytesSeen++;
        }
        if (lengthBytesSeen < LENGTH_BYTES) {
            return Progress.INCOMPLETE;
        }
        if (announced < Sealer.OVERHEAD_BYTES) {
            return Progress.TOO_SHORT;
        }
        if (announced > Sealer.MAX_FRAME_BYTES) {
            return Progress.TOO_LONG;
        }
        int part = (int) Math.min(announced - filled, from.readableBytes());
        reserve(filled + part);
        from.readBytes(bytes, filled, part);
        filled += part;
        return filled == announced ? Progress.COMPLETE : Progress.INCOMPLETE;
    }

    /** Number of bytes reserved now. */
    int heldBytes() {
        return bytes.length;
    }

    /** The content, once the frame is complete. */
    byte[] sealed() {
        return bytes.length == filled ? bytes : Arrays.copyOf(bytes, filled);
    }

    private void reserve(int needed) {
        if (needed > bytes.length) {
            int doubled = Math.max(FIRST_CAPACITY_BYTES, bytes.length * 2);
            bytes = Arrays.copyOf(bytes, (int) Math.min(announced, Math.max(needed, doubled)));
        }
    }
}
