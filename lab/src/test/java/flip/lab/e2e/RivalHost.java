package flip.lab.e2e;

import java.math.BigInteger;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.HexFormat;

/** A host that says that it has an address which is another's. */
record RivalHost(Host host) {
    private static final String ALL_NODES = "ff020000000000000000000000000001";

    String hardware() {
        return hardware(host);
    }

    static String hardware(Host of) {
        return of.namespace()
                .run("cat", "/sys/class/net/" + Host.INTERFACE + "/address")
                .strip();
    }

    /** Tells everybody, once, that the address is here. */
    void claims(InetAddress address) {
        claims(address, hardware());
    }

    /** Tells everybody, once, that the address is at that hardware address. */
    void claims(InetAddress address, String hardware) {
        try (NativeSocket cable = cable()) {
            cable.send(claim(address, hardware));
        }
    }

    /** Opens a socket that sends frames from this host. */
    NativeSocket cable() {
        return host.namespace().call(() -> NativeSocket.ethernet(Host.INTERFACE));
    }

    /** Frame that says that the address is at that hardware address. */
    static byte[] claim(InetAddress address, String hardware) {
        String ip = HexFormat.of().formatHex(address.getAddress());
        String mac = hardware.replace(":", "");
        return HexFormat.of().parseHex(address instanceof Inet4Address ? arpRequest(ip, mac) : advertisement(ip, mac));
    }

    /** Gratuitous request of RFC 5227, in hex. */
    private static String arpRequest(String ip, String mac) {
        String ethernet = "ffffffffffff" + mac + "0806";
        return ethernet + "0001080006040001" + mac + ip + "000000000000" + ip;
    }

    /** Neighbour advertisement of RFC 4861 with the flag Override, in hex. */
    private static String advertisement(String ip, String mac) {
        String ethernet = "333300000001" + mac + "86dd";
        String ipv6 = "6000000000203aff" + ip + ALL_NODES;
        String pseudoHeader = ip + ALL_NODES + "0020003a";
        String type = "8800";
        String body = "20000000" + ip + "0201" + mac;
        return ethernet + ipv6 + type + checksum(pseudoHeader + type + body) + body;
    }

    /** Checksum of RFC 1071: the sum of all words in ones' complement is a remainder. */
    private static String checksum(String hex) {
        int sum = new BigInteger(hex, 16).mod(BigInteger.valueOf(0xffff)).intValue();
        return HexFormat.of().toHexDigits((short) ~sum);
    }
}
