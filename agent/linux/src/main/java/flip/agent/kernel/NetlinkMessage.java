package flip.agent.kernel;

import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/**
 * One message of netlink (linux/netlink.h, RFC 3549). Its payload is a fixed structure, and then attributes. Offsets
 * count from the start of the payload. Damage causes a {@link ProtocolException}.
 */
public final class NetlinkMessage {
    public static final int NLM_F_REQUEST = 0x1;
    public static final int NLM_F_ACK = 0x4;
    public static final int NLM_F_DUMP_INTR = 0x10;
    public static final int NLM_F_REPLACE = 0x100;
    public static final int NLM_F_EXCL = 0x200;
    public static final int NLM_F_DUMP = 0x300;
    public static final int NLM_F_CREATE = 0x400;
    public static final int NLMSG_ERROR = 2;
    public static final int NLMSG_DONE = 3;
    public static final int NLA_F_NESTED = 0x8000;

    /** Size of {@code struct nlmsghdr}. */
    public static final int HEADER_SIZE = 16;

    private final int type;
    private final int flags;
    private final int sequence;
    private final ByteBuffer payload;

    private NetlinkMessage(int type, int flags, int sequence, byte[] payload) {
        this.type = type;
        this.flags = flags;
        this.sequence = sequence;
        this.payload = Structs.wrap(payload);
    }

    public static Builder builder(int type, int flags) {
        return new Builder(type, flags);
    }

    /** Splits a datagram into its messages. */
    public static List<NetlinkMessage> decode(byte[] datagram) throws ProtocolException {
        ByteBuffer bytes = Structs.wrap(datagram);
        List<NetlinkMessage> messages = new ArrayList<>();
        int at = 0;
        while (at < datagram.length) {
            int left = datagram.length - at;
            int length = left < HEADER_SIZE ? 0 : bytes.getInt(at);
            if (length < HEADER_SIZE || length > left) {
                throw damaged();
            }
            messages.add(new NetlinkMessage(
                    bytes.getChar(at + 4),
                    bytes.getChar(at + 6),
                    bytes.getInt(at + 8),
                    Arrays.copyOfRange(datagram, at + HEADER_SIZE, at + length)));
            at += align(length);
        }
        return messages;
    }

    /** Joins messages to a datagram. */
    public static byte[] encode(List<NetlinkMessage> messages) {
        int size = 0;
        for (NetlinkMessage each : messages) {
            size += align(HEADER_SIZE + each.size());
        }
        ByteBuffer bytes = Structs.allocate(size);
        for (NetlinkMessage each : messages) {
            bytes.putInt(HEADER_SIZE + each.size())
                    .putShort((short) each.type)
                    .putShort((short) each.flags)
                    .putInt(each.sequence)
                    .putInt(0)
                    .put(each.payload.array());
            bytes.position(align(bytes.position()));
        }
        return bytes.array();
    }

    /** Returns this message with a sequence number and more flags. */
    public NetlinkMessage numbered(int number, int moreFlags) {
        return new NetlinkMessage(type, flags | moreFlags, number, payload.array());
    }

    public int type() {
        return type;
    }

    public int flags() {
        return flags;
    }

    public int sequence() {
        return sequence;
    }

    /** Returns the size of the payload in bytes. */
    public int size() {
        return payload.capacity();
    }

    public int u8(int offset) throws ProtocolException {
        require(offset + 1);
        return Byte.toUnsignedInt(payload.get(offset));
    }

    public int u16(int offset) throws ProtocolException {
        require(offset + Short.BYTES);
        return payload.getChar(offset);
    }

    public int u32(int offset) throws ProtocolException {
        require(offset + Integer.BYTES);
        return payload.getInt(offset);
    }

    public byte[] bytes(int offset, int length) throws ProtocolException {
        if (length < 0) {
            throw damaged();
        }
        require(offset + length);
        return Arrays.copyOfRange(payload.array(), offset, offset + length);
    }

    /** Returns the attributes behind a fixed structure of this size. */
    public Attributes attributes(int structSize) throws ProtocolException {
        require(structSize);
        return new Attributes(payload, structSize, size());
    }

    private void require(int length) throws ProtocolException {
        if (length > size()) {
            throw damaged();
        }
    }

    static ProtocolException damaged() {
        return new ProtocolException("an answer of the kernel is damaged");
    }

    static int align(int length) {
        return (length + 3) & ~3;
    }

    /** Writes a payload from its start to its end. Numbers get the host's byte order. */
    public static final class Builder {
        private final int type;
        private final int flags;

        /** Offsets of the nested attributes that are not ended yet. */
        private final Deque<Integer> open = new ArrayDeque<>(0);

        private ByteBuffer payload = Structs.allocate(64);

        private Builder(int type, int flags) {
            this.type = type;
            this.flags = flags;
        }

        public Builder u8(int value) {
            reserve(1).put((byte) value);
            return this;
        }

        public Builder u16(int value) {
            reserve(Short.BYTES).putShort((short) value);
            return this;
        }

        public Builder u32(int value) {
            reserve(Integer.BYTES).putInt(value);
            return this;
        }

        public Builder bytes(byte[] value) {
            reserve(value.length).put(value);
            return this;
        }

        public Builder zeros(int count) {
            reserve(count).position(payload.position() + count);
            return this;
        }

        public Builder attribute(int attribute, byte[] value) {
            return u16(checked(Attributes.HEADER_SIZE + value.length))
                    .u16(attribute)
                    .bytes(value)
                    .zeros(align(value.length) - value.length);
        }

        public Builder attribute(int attribute, String value) {
            return attribute(attribute, Structs.cString(value));
        }

        public Builder attribute(int attribute, int value) {
            return u16(Attributes.HEADER_SIZE + Integer.BYTES).u16(attribute).u32(value);
        }

        /** Begins an attribute that holds all attributes up to the matching {@link #endNested}. */
        public Builder beginNested(int attribute) {
            open.push(payload.position());
            return u16(0).u16(attribute | NLA_F_NESTED);
        }

        public Builder endNested() {
            int start = open.pop();
            payload.putShort(start, (short) checked(payload.position() - start));
            return this;
        }

        public NetlinkMessage build() {
            return new NetlinkMessage(type, flags, 0, Arrays.copyOf(payload.array(), payload.position()));
        }

        private static int checked(int length) {
            if (length > Character.MAX_VALUE) {
                throw new IllegalArgumentException("an attribute has " + length + " bytes, and 65535 fit");
            }
            return length;
        }

        private ByteBuffer reserve(int count) {
            if (payload.remaining() < count) {
                payload = Structs.allocate(2 * payload.capacity() + count).put(payload.flip());
            }
            return payload;
        }
    }
}
