package flip.agent.helper.watch;

import com.google.common.net.InetAddresses;
import flip.agent.kernel.Structs;
import flip.agent.os.IpAddress;
import java.net.InetAddress;
import java.util.HexFormat;
import java.util.Optional;

/** Somebody whom the next owner of an address should tell. */
sealed interface Contact {
    /** Returns the word in a line {@code contacts}. */
    String encode();

    /**
     * A host on the same network.
     *
     * @param mac such as 02:00:00:00:00:01; empty if it is unknown
     */
    record Neighbour(InetAddress address, String mac) implements Contact {
        @Override
        public String encode() {
            return InetAddresses.toAddrString(address) + "," + mac.replace(":", "");
        }
    }

    /** A TCP connection to a virtual address. */
    record Client(InetAddress local, int localPort, InetAddress remote, int remotePort) implements Contact {
        @Override
        public String encode() {
            return InetAddresses.toAddrString(local)
                    + ","
                    + localPort
                    + ","
                    + InetAddresses.toAddrString(remote)
                    + ","
                    + remotePort;
        }
    }

    /** Undoes {@link #encode}. Returns nothing for any other word. */
    static Optional<Contact> decode(String word) {
        String[] parts = word.split(",", -1);
        Optional<InetAddress> first = address(parts[0]);
        if (parts.length == 2 && parts[1].matches("[0-9a-f]{12}")) {
            String mac = HexFormat.ofDelimiter(":").formatHex(HexFormat.of().parseHex(parts[1]));
            return first.map(it -> new Neighbour(it, mac));
        }
        if (first.isEmpty() || parts.length != 4 || !isPort(parts[1]) || !isPort(parts[3])) {
            return Optional.empty();
        }
        return address(parts[2])
                .filter(it -> Structs.family(it) == Structs.family(first.get()))
                .map(it -> new Client(first.get(), Integer.parseInt(parts[1]), it, Integer.parseInt(parts[3])));
    }

    private static Optional<InetAddress> address(String text) {
        return IpAddress.parseVirtual(text).map(IpAddress::inetAddress);
    }

    private static boolean isPort(String text) {
        return text.matches("\\d{1,5}") && Integer.parseInt(text) <= Character.MAX_VALUE;
    }
}
