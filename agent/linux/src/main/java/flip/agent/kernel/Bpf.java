package flip.agent.kernel;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * One instruction of a socket filter: {@code struct sock_filter} of linux/filter.h. Loads are big-endian. A jump says
 * how many instructions it skips.
 */
public record Bpf(int code, int jt, int jf, int k) {
    private static final int BPF_LD_ABS = 0x20;
    private static final int BPF_H = 0x08;
    private static final int BPF_B = 0x10;
    private static final int BPF_JMP = 0x05;
    private static final int BPF_JEQ = 0x10;
    private static final int BPF_JSET = 0x40;
    private static final int BPF_RET = 0x06;

    /** Keeps the whole packet. */
    public static final Bpf ACCEPT = new Bpf(BPF_RET, 0, 0, Integer.MAX_VALUE);

    /** Drops the packet. */
    public static final Bpf DROP = new Bpf(BPF_RET, 0, 0, 0);

    /** Loads PACKET_HOST, PACKET_BROADCAST and so on: SKF_AD_PKTTYPE. */
    public static final Bpf LOAD_PACKET_TYPE = new Bpf(BPF_LD_ABS, 0, 0, -0x1000 + 4);

    public static Bpf loadByte(int offset) {
        return new Bpf(BPF_LD_ABS | BPF_B, 0, 0, offset);
    }

    public static Bpf loadShort(int offset) {
        return new Bpf(BPF_LD_ABS | BPF_H, 0, 0, offset);
    }

    public static Bpf loadInt(int offset) {
        return new Bpf(BPF_LD_ABS, 0, 0, offset);
    }

    public static Bpf jumpIfEqual(int value, int ifTrue, int ifFalse) {
        return new Bpf(BPF_JMP | BPF_JEQ, ifTrue, ifFalse, value);
    }

    public static Bpf jumpIfAnySet(int bits, int ifTrue, int ifFalse) {
        return new Bpf(BPF_JMP | BPF_JSET, ifTrue, ifFalse, bits);
    }

    static byte[] encode(List<Bpf> program) {
        ByteBuffer bytes = Structs.allocate(8 * program.size());
        for (Bpf each : program) {
            bytes.putShort((short) each.code)
                    .put((byte) each.jt)
                    .put((byte) each.jf)
                    .putInt(each.k);
        }
        return bytes.array();
    }
}
