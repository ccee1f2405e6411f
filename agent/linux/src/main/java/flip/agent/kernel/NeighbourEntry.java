package flip.agent.kernel;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * An entry of the ARP or NDP cache: {@code struct ndmsg} of linux/neighbour.h.
 *
 * @param mac the neighbour's hardware address, such as 02:00:00:00:00:01
 */
public record NeighbourEntry(AddressKey key, String mac) {
    private static final int RTM_DELNEIGH = 29;
    private static final int RTM_GETNEIGH = 30;
    private static final int NDMSG_SIZE = 12;
    private static final int NDA_DST = 1;
    private static final int NDA_LLADDR = 2;
    private static final int NUD_NOARP = 0x40;
    private static final int NUD_PERMANENT = 0x80;
    private static final int NTF_EXT_LEARNED = 0x10;
    private static final int ETH_ALEN = 6;

    /** Lists the neighbours with a known MAC on these interfaces, up to a limit. */
    public static List<NeighbourEntry> list(Rtnetlink rtnetlink, Set<Integer> indexes, int limit) throws IOException {
        List<NeighbourEntry> entries = new ArrayList<>();
        rtnetlink
                .socket()
                .dump(NetlinkMessage.builder(RTM_GETNEIGH, 0).zeros(NDMSG_SIZE).build(), message -> {
                    decode(message)
                            .filter(it -> indexes.contains(it.key.index()))
                            .ifPresent(entries::add);
                    return entries.size() < limit;
                });
        return entries;
    }

    /** Deletes the MACs that the kernel has learned for addresses. Entries of an operator or a routing daemon stay. */
    public static void deleteLearned(Rtnetlink rtnetlink, Set<InetAddress> addresses) throws IOException {
        List<NetlinkMessage> deletions = new ArrayList<>();
        rtnetlink
                .socket()
                .dump(NetlinkMessage.builder(RTM_GETNEIGH, 0).zeros(NDMSG_SIZE).build(), message -> {
                    Optional<InetAddress> address =
                            decode(message).map(it -> it.key.address()).filter(addresses::contains);
                    if (address.isPresent()
                            && (message.u16(8) & NUD_PERMANENT) == 0
                            && (message.u8(10) & NTF_EXT_LEARNED) == 0) {
                        deletions.add(NetlinkMessage.builder(RTM_DELNEIGH, 0)
                                .bytes(message.bytes(0, NDMSG_SIZE))
                                .attribute(NDA_DST, address.get().getAddress())
                                .build());
                    }
                    return true;
                });
        for (int errno : rtnetlink.socket().request(deletions)) {
            if (errno != 0 && errno != ErrnoException.ENOENT && errno != ErrnoException.ENODEV) {
                throw new ErrnoException("the kernel keeps a neighbour", errno);
            }
        }
    }

    private static Optional<NeighbourEntry> decode(NetlinkMessage message) throws IOException {
        Attributes attributes = message.attributes(NDMSG_SIZE);
        byte[] mac = attributes.bytes(NDA_LLADDR).orElse(new byte[0]);
        int state = message.u16(8);
        if (mac.length != ETH_ALEN || (state & NUD_NOARP) != 0) {
            return Optional.empty();
        }
        AddressKey key = new AddressKey(message.u32(4), InetAddress.getByAddress(attributes.require(NDA_DST)));
        return Optional.of(new NeighbourEntry(key, HexFormat.ofDelimiter(":").formatHex(mac)));
    }
}
