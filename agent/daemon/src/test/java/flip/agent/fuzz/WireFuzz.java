package flip.agent.fuzz;

import flip.membership.protocol.Message;
import flip.membership.protocol.PersistentState;
import flip.membership.wire.Wire;
import flip.membership.wire.WireException;

/** Fuzz test: any bytes are refused, or mean something that can be written and read again. */
public final class WireFuzz {
    /** A dozen bytes of a view become several objects. */
    private static final int BYTES_EACH = 200;

    private WireFuzz() {}

    /** Entry point of the fuzzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        Limits.hold(input, BYTES_EACH, () -> message(input));
        Limits.hold(input, BYTES_EACH, () -> promise(input));
    }

    private static void message(byte[] input) {
        Message message;
        try {
            message = Wire.decode(input);
        } catch (WireException e) {
            return;
        }
        Limits.tell(message);
        try {
            same(Wire.decode(Wire.encode(message)), message);
        } catch (WireException e) {
            throw new AssertionError("accepted once, then refused: " + message, e);
        }
    }

    private static void promise(byte[] input) {
        PersistentState persistentState;
        try {
            persistentState = Wire.decodeState(input);
        } catch (WireException e) {
            return;
        }
        try {
            same(Wire.decodeState(Wire.encodeState(persistentState)), persistentState);
        } catch (WireException e) {
            throw new AssertionError("accepted once, then refused: " + persistentState, e);
        }
    }

    private static void same(Object again, Object meant) {
        if (!again.equals(meant)) {
            throw new AssertionError(meant + " became " + again);
        }
    }
}
