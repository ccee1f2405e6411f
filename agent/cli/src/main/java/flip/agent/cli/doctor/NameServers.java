package flip.agent.cli.doctor;

import com.google.common.base.Splitter;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;

/** Asks one chosen name server (RFC 1035, section 4.1). Java's own resolver does not tell which one has answered. */
final class NameServers {
    private static final int TYPE_A = 1;
    private static final int TYPE_AAAA = 28;
    private static final int CLASS_INTERNET = 1;
    private static final int RECURSION_DESIRED = 0x100;
    private static final int ERROR_CODE_MASK = 0xf;
    private static final int MAX_PACKET_BYTES = 512;
    private static final int TIMEOUT_MILLIS = 2000;

    private NameServers() {}

    /** Returns whether the server has an address for a full name. A server that does not answer has none. */
    static boolean resolves(InetSocketAddress server, String name) {
        return hasRecord(server, name, TYPE_A) || hasRecord(server, name, TYPE_AAAA);
    }

    private static boolean hasRecord(InetSocketAddress server, String name, int type) {
        short id = (short) new SecureRandom().nextInt();
        byte[] query = query(id, name, type);
        ByteBuffer answer = ByteBuffer.allocate(MAX_PACKET_BYTES);
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(server);
            socket.send(new DatagramPacket(query, query.length));
            socket.receive(new DatagramPacket(answer.array(), MAX_PACKET_BYTES));
        } catch (IOException noAnswer) {
            return false;
        }
        // The header has the id, the flags, and the numbers of questions and of answers.
        return answer.getShort(0) == id && (answer.getShort(2) & ERROR_CODE_MASK) == 0 && answer.getShort(6) != 0;
    }

    private static byte[] query(short id, String name, int type) {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        for (int field : new int[] {id, RECURSION_DESIRED, 1, 0, 0, 0}) {
            out.writeShort(field);
        }
        for (String label : Splitter.on('.').omitEmptyStrings().split(name)) {
            out.writeByte(label.length());
            out.write(label.getBytes(StandardCharsets.US_ASCII));
        }
        out.writeByte(0);
        out.writeShort(type);
        out.writeShort(CLASS_INTERNET);
        return out.toByteArray();
    }
}
