package flip.agent.net;

import flip.agent.fuzz.Limits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * Fuzz test: a packet that was not sealed with the right key is refused, whether it is whole or changed, a datagram or
 * a frame in pieces of any length.
 */
public final class SealedFuzz {
    private static final KeyRing OURS = KeyRing.of(List.of("a key of ours", "the one before"));
    private static final int BYTES_EACH = 200;

    private SealedFuzz() {}

    /** Entry point of the fuzzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        Limits.hold(input, BYTES_EACH, () -> notOurs(input));
        Limits.hold(input, BYTES_EACH, () -> changed(input));
        Limits.hold(input, BYTES_EACH, () -> inPieces(input));
    }

    private static void notOurs(byte[] input) {
        Opener opener = new Opener(OURS);
        refused(opener.open(input, Sealer.MAX_DATAGRAM_BYTES));
        refused(opener.open(input, Sealer.MAX_FRAME_BYTES));
        if (opener.subKeys.size() != 0) {
            throw new AssertionError("who has no key is remembered");
        }
    }

    private static void refused(OpenResult openResult) {
        if (!(openResult instanceof OpenResult.Refused)) {
            throw new AssertionError("forged: " + openResult);
        }
    }

    /** Seals a payload, and changes the result. The first byte of the input selects the change. */
    private static void changed(byte[] input) {
        if (input.length < 2) {
            return;
        }
        byte[] payload = Arrays.copyOfRange(input, 2, input.length);
        byte[] sealed = new Sealer(OURS, new byte[Envelope.SALT_BYTES], new Random(0)).seal(payload);
        int place = (input[1] & 0xff) * sealed.length / 256;
        byte[] sent = switch (input[0] & 3) {
            case 0 -> sealed;
            case 1 -> Arrays.copyOf(sealed, place);
            case 2 -> Arrays.copyOf(sealed, sealed.length + 1 + place);
            default -> flipped(sealed, place, 1 << (input[0] >> 2 & 7));
        };
        OpenResult openResult = new Opener(OURS).open(sent, Sealer.MAX_FRAME_BYTES);
        if (!Arrays.equals(sent, sealed)) {
            refused(openResult);
        } else if (!(openResult instanceof OpenResult.Payload same) || !Arrays.equals(same.bytes(), payload)) {
            throw new AssertionError("what was sealed does not come out: " + openResult);
        }
    }

    private static byte[] flipped(byte[] sealed, int place, int bits) {
        byte[] other = sealed.clone();
        other[place] ^= (byte) bits;
        return other;
    }

    private static void inPieces(byte[] input) {
        InboundFrame frame = new InboundFrame();
        InboundFrame.Progress progress = InboundFrame.Progress.INCOMPLETE;
        ByteBuf rest = Unpooled.wrappedBuffer(input);
        int taken = 0;
        while (rest.isReadable() && progress == InboundFrame.Progress.INCOMPLETE) {
            int piece = Math.min(rest.readableBytes(), 1 + (rest.getByte(rest.readerIndex()) & 63));
            progress = frame.take(rest.readSlice(piece));
            taken += piece;
            if (frame.heldBytes() > 4096 + 2 * taken) {
                throw new AssertionError(frame.heldBytes() + " bytes are held for " + taken + " that came");
            }
        }
        if (progress == InboundFrame.Progress.COMPLETE) {
            refused(new Opener(OURS).open(frame.sealed(), Sealer.MAX_FRAME_BYTES));
        }
    }
}
