package flip.agent.helper.net;

import flip.agent.kernel.Structs;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * What a packet says: the host with this MAC has this address. Anybody on the network can forge one. Malformed packets
 * claim nothing, nor do questions whether an address is free.
 */
public record Claim(InetAddress address, String mac) {
    // The header of IPv6 (RFC 8200, section 3)
    private static final int PAYLOAD_LENGTH_OFFSET = 4;
    static final int NEXT_HEADER_OFFSET = 6;
    private static final int HOP_LIMIT_OFFSET = 7;
    private static final int SOURCE_OFFSET = 8;
    static final int IPV6_HEADER_SIZE = 40;

    /** An ARP packet claims its sender. */
    static Optional<Claim> inArp(byte[] packet) {
        return ArpPacket.decode(packet).flatMap(arp -> of(arp.sender(), arp.senderMac()));
    }

    /** A neighbour advertisement claims its target, and a solicitation its source. */
    static Optional<Claim> inIpv6(byte[] packet, String frameSource) {
        if (packet.length < IPV6_HEADER_SIZE) {
            return Optional.empty();
        }
        int version = packet[0] >> 4;
        int end = IPV6_HEADER_SIZE + ByteBuffer.wrap(packet).getChar(PAYLOAD_LENGTH_OFFSET);
        if (version != 6
                || end > packet.length
                || packet[NEXT_HEADER_OFFSET] != NdpMessage.IPPROTO_ICMPV6
                || Byte.toUnsignedInt(packet[HOP_LIMIT_OFFSET]) != NdpMessage.HOP_LIMIT) {
            return Optional.empty();
        }
        InetAddress source = Structs.addressAt(packet, SOURCE_OFFSET, NdpMessage.ADDRESS_SIZE);
        return NdpMessage.decode(Arrays.copyOfRange(packet, IPV6_HEADER_SIZE, end), frameSource)
                .flatMap(message -> in(message, source));
    }

    private static Optional<Claim> in(NdpMessage message, InetAddress source) {
        InetAddress address = message.type() == NdpMessage.ND_NEIGHBOR_ADVERT ? message.target() : source;
        // Java reads ::ffff:10.0.0.1 as 10.0.0.1, but no neighbour does.
        return address instanceof Inet6Address ? of(address, message.mac()) : Optional.empty();
    }

    private static Optional<Claim> of(InetAddress address, String mac) {
        return address.isAnyLocalAddress() || address.isMulticastAddress() || !Ethernet.isUnicast(mac)
                ? Optional.empty()
                : Optional.of(new Claim(address, mac));
    }
}
