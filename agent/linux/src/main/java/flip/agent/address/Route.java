package flip.agent.address;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * A route that comes with an IPv4 address, in the words of {@code ip route add}.
 *
 * @param text the route as it was written
 * @param device the interface, if the route names one
 * @param table unsigned
 * @param metric unsigned; 0 by default
 * @param onLink whether the gateway counts as a neighbour, even outside of the interface's subnets
 */
public record Route(
        String text,
        Subnet destination,
        Optional<InetAddress> gateway,
        Optional<String> device,
        int table,
        int metric,
        boolean onLink) {
    /** From {@code linux/rtnetlink.h}. */
    private static final int RT_TABLE_MAIN = 254;

    private static final Subnet DEFAULT = Subnet.parseIpv4("0.0.0.0/0").orElseThrow();

    /**
     * Reads routes with commas between them.
     *
     * @throws IllegalArgumentException naming the first one that is no route
     */
    public static List<Route> parseAll(String list) {
        return Words.items(list).stream().map(Route::parse).toList();
    }

    /** Returns whether {@link #parseAll} accepts a text. */
    public static boolean isList(String text) {
        return Words.accepts(Route::parseAll, text);
    }

    private static Route parse(String text) {
        Words words = new Words(text, "route");
        Subnet destination = words.skip("default") ? DEFAULT : words.nextSubnet();
        Optional<InetAddress> gateway = Optional.empty();
        Optional<String> device = Optional.empty();
        int table = RT_TABLE_MAIN;
        int metric = 0;
        boolean onLink = false;
        while (words.hasNext()) {
            switch (words.next()) {
                case "via" -> gateway = Optional.of(words.nextAddress());
                case "dev" -> device = Optional.of(words.nextInterface());
                case "table" -> table = words.nextUnsigned(1);
                case "metric" -> metric = words.nextUnsigned(0);
                case "onlink" -> onLink = true;
                default -> throw words.error();
            }
        }
        return new Route(text, destination, gateway, device, table, metric, onLink);
    }

    public boolean isInMainTable() {
        return table == RT_TABLE_MAIN;
    }
}
