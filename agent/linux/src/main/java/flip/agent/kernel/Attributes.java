package flip.agent.kernel;

import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A sequence of {@code struct nlattr} (linux/netlink.h), read on demand. Damage causes a {@link ProtocolException}. */
public final class Attributes {
    static final int HEADER_SIZE = 4;
    private static final int NLA_TYPE_MASK = 0x3fff;
    private final ByteBuffer bytes;
    private final int start;
    private final int end;

    Attributes(ByteBuffer bytes, int start, int end) {
        this.bytes = bytes;
        this.start = start;
        this.end = end;
    }

    /** Returns the value of the first attribute of a type. */
    public Optional<byte[]> bytes(int type) throws ProtocolException {
        int at = find(type, start);
        if (at < 0) {
            return Optional.empty();
        }
        byte[] value = new byte[length(at) - HEADER_SIZE];
        bytes.get(at + HEADER_SIZE, value);
        return Optional.of(value);
    }

    /** Returns the value of an attribute that must be there. */
    public byte[] require(int type) throws ProtocolException {
        Optional<byte[]> value = bytes(type);
        if (value.isEmpty()) {
            throw NetlinkMessage.damaged();
        }
        return value.get();
    }

    /** Returns a text that must be there. */
    public String string(int type) throws ProtocolException {
        return Structs.text(require(type));
    }

    /** Returns a number in the host's byte order. */
    public int u32(int type, int ifAbsent) throws ProtocolException {
        int at = find(type, start);
        if (at >= 0 && length(at) != HEADER_SIZE + Integer.BYTES) {
            throw NetlinkMessage.damaged();
        }
        return at < 0 ? ifAbsent : bytes.getInt(at + HEADER_SIZE);
    }

    /** Returns the attributes within the first attribute of a type; none if that is missing. */
    public Attributes nested(int type) throws ProtocolException {
        int at = find(type, start);
        return at < 0 ? new Attributes(bytes, end, end) : within(at);
    }

    /** Returns the attributes within each attribute of a type. */
    public List<Attributes> allNested(int type) throws ProtocolException {
        List<Attributes> all = new ArrayList<>();
        for (int at = find(type, start); at >= 0; at = find(type, next(at))) {
            all.add(within(at));
        }
        return all;
    }

    private Attributes within(int at) throws ProtocolException {
        return new Attributes(bytes, at + HEADER_SIZE, at + length(at));
    }

    private int find(int type, int from) throws ProtocolException {
        for (int at = from; at + HEADER_SIZE <= end; at = next(at)) {
            if ((bytes.getShort(at + Short.BYTES) & NLA_TYPE_MASK) == type) {
                return at;
            }
        }
        return -1;
    }

    private int next(int at) throws ProtocolException {
        return at + NetlinkMessage.align(length(at));
    }

    private int length(int at) throws ProtocolException {
        int length = Short.toUnsignedInt(bytes.getShort(at));
        if (length < HEADER_SIZE || length > end - at) {
            throw NetlinkMessage.damaged();
        }
        return length;
    }
}
