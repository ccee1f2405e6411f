package flip.agent.helper.driver;

import flip.agent.os.IpAddress;
import flip.agent.os.PercentEncoding;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * The arguments of a line {@code pass}.
 *
 * @param address the floating IP
 * @param nextHop the former owner's own IP on that link; empty if the packets are only to be held
 * @param duration time after which the passing stops by itself
 */
record PassOrder(InetAddress address, Optional<InetAddress> nextHop, Duration duration) {
    /**
     * Reads SYSTEM DATUM NEXT_HOP MILLISECONDS. Returns nothing unless NEXT_HOP is "none" or has the IP version of
     * DATUM.
     */
    static Optional<PassOrder> parse(String text) {
        String[] words = text.split(" ", -1);
        Duration duration = Duration.ofMillis(Long.parseLong(words[3]));
        Optional<InetAddress> nextHop = IpAddress.parse(words[2]).map(IpAddress::inetAddress);
        return IpAddress.ofDatum(PercentEncoding.decode(words[1]))
                .map(IpAddress::inetAddress)
                .filter(address -> nextHop.map(it -> it.getAddress().length == address.getAddress().length)
                        .orElse(words[2].equals("none")))
                .map(address -> new PassOrder(address, nextHop, duration));
    }
}
