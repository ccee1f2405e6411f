package flip.membership.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Utf8;
import flip.membership.protocol.ServerId;
import java.time.Duration;
import java.util.Arrays;

/** Writes values into a growing array of bytes. The values come from this process, so a wrong one is a bug. */
public final class WireWriter {
    private byte[] bytes = new byte[256];
    private int size;

    public byte[] toBytes() {
        return Arrays.copyOf(bytes, size);
    }

    public long hash() {
        return StableHash.of(bytes, size);
    }

    public void octet(int value) {
        room(1);
        bytes[size++] = (byte) value;
    }

    public void flag(boolean value) {
        octet(value ? 1 : 0);
    }

    /** Writes eight bytes, for numbers that are random or start at a random one. */
    public void fixed(long value) {
        room(8);
        for (int shift = 56; shift >= 0; shift -= 8) {
            bytes[size++] = (byte) (value >>> shift);
        }
    }

    /** Writes one byte for each seven bits, the lowest first, for numbers that are usually small. */
    public void number(long value) {
        room(WireReader.MAX_NUMBER_LENGTH);
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            bytes[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[size++] = (byte) rest;
    }

    /** Writes a number so that -1 is as short as other small numbers. */
    public void signed(long value) {
        number((value << 1) ^ (value >> 63));
    }

    void duration(Duration value) {
        if (value.isNegative()) {
            throw new IllegalArgumentException("a duration in a message must not be negative, unlike " + value);
        }
        number(value.toNanos());
    }

    /** Writes a part with its length, so that later versions can write more into it. */
    void part(WireWriter part) {
        number(part.size);
        room(part.size);
        System.arraycopy(part.bytes, 0, bytes, size, part.size);
        size += part.size;
    }

    /** Writes the number of elements that follow. */
    public void count(int value, int max, String what) {
        if (value < 0 || value > max) {
            throw new IllegalArgumentException("a message has at most " + max + " " + what + ", not " + value);
        }
        number(value);
    }

    public void id(ServerId id) {
        text(id.value(), ServerId.MAX_BYTES);
    }

    /** Writes the length of a text, and the text. */
    public void text(String value, int longest) {
        int length = Utf8.encodedLength(value); // Refuses a text that is no Unicode.
        if (length > longest) {
            throw new IllegalArgumentException(
                    "this text of a message has at most " + longest + " bytes, not " + length);
        }
        number(length);
        room(length);
        System.arraycopy(value.getBytes(UTF_8), 0, bytes, size, length);
        size += length;
    }

    private void room(int more) {
        if (bytes.length - size < more) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, size + more));
        }
    }
}
