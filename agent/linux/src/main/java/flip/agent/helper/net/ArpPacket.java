package flip.agent.helper.net;

import flip.agent.kernel.Structs;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;

/** An ARP request or reply for IPv4 over Ethernet (RFC 826). */
record ArpPacket(int operation, String senderMac, InetAddress sender, String targetMac, InetAddress target) {
    // linux/if_arp.h
    static final int ARPOP_REQUEST = 1;
    static final int ARPOP_REPLY = 2;

    static final int OPERATION_OFFSET = 6;
    static final int SENDER_OFFSET = 14;
    private static final int SIZE = 28;
    private static final int ADDRESS_SIZE = 4;

    static ArpPacket request(String senderMac, InetAddress sender, InetAddress target) {
        return new ArpPacket(ARPOP_REQUEST, senderMac, sender, Ethernet.UNSPECIFIED, target);
    }

    static ArpPacket reply(String senderMac, InetAddress sender, String targetMac, InetAddress target) {
        return new ArpPacket(ARPOP_REPLY, senderMac, sender, targetMac, target);
    }

    /** Asks who has an address. A probe changes nobody's table of neighbours (RFC 5227). */
    static ArpPacket probe(String senderMac, InetAddress target) {
        return request(senderMac, Structs.addressAt(new byte[ADDRESS_SIZE], 0, ADDRESS_SIZE), target);
    }

    /** Reads a packet. Returns nothing if it is malformed, or of another kind. */
    static Optional<ArpPacket> decode(byte[] packet) {
        if (packet.length < SIZE) {
            return Optional.empty();
        }
        ByteBuffer header = ByteBuffer.wrap(packet);
        int hardware = header.getChar();
        int protocol = header.getChar();
        int macSize = header.get();
        int addressSize = header.get();
        int operation = header.getChar();
        // Linux believes both kinds of hardware.
        if ((hardware != Ethernet.ARPHRD_ETHER && hardware != Ethernet.ARPHRD_IEEE802)
                || protocol != Ethernet.ETH_P_IP
                || macSize != Ethernet.ETH_ALEN
                || addressSize != ADDRESS_SIZE
                || (operation != ARPOP_REQUEST && operation != ARPOP_REPLY)) {
            return Optional.empty();
        }
        return Optional.of(new ArpPacket(
                operation,
                Ethernet.macAt(packet, header.position()),
                Structs.addressAt(packet, SENDER_OFFSET, ADDRESS_SIZE),
                Ethernet.macAt(packet, SENDER_OFFSET + ADDRESS_SIZE),
                Structs.addressAt(packet, SIZE - ADDRESS_SIZE, ADDRESS_SIZE)));
    }

    byte[] encode() {
        return ByteBuffer.allocate(SIZE)
                .putShort((short) Ethernet.ARPHRD_ETHER)
                .putShort((short) Ethernet.ETH_P_IP)
                .put((byte) Ethernet.ETH_ALEN)
                .put((byte) ADDRESS_SIZE)
                .putShort((short) operation)
                .put(Ethernet.bytes(senderMac))
                .put(sender.getAddress())
                .put(Ethernet.bytes(targetMac))
                .put(target.getAddress())
                .array();
    }
}
