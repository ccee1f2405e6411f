package flip.agent.address;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * A policy rule that comes with an IPv4 address, in the words of {@code ip rule add}.
 *
 * @param text the rule as it was written
 * @param table unsigned
 * @param priority unsigned
 */
public record Rule(String text, Optional<Subnet> from, Optional<Subnet> to, int table, int priority) {
    /** Without a priority, the kernel would take each rule for a new one. */
    private static final int DEFAULT_PRIORITY = 1000;

    /**
     * Reads rules with commas between them.
     *
     * @throws IllegalArgumentException naming the first one that is no rule
     */
    public static List<Rule> parseAll(String list) {
        return Words.items(list).stream().map(Rule::parse).toList();
    }

    /** Returns whether {@link #parseAll} accepts a text. */
    public static boolean isList(String text) {
        return Words.accepts(Rule::parseAll, text);
    }

    /** Returns the sources that the rule selects. A rule that names no network selects its address. */
    public Optional<Subnet> source(InetAddress address) {
        return from.isEmpty() && to.isEmpty() ? Optional.of(Subnet.of(address)) : from;
    }

    private static Rule parse(String text) {
        Words words = new Words(text, "rule");
        Optional<Subnet> from = Optional.empty();
        Optional<Subnet> to = Optional.empty();
        while (!words.skip("table")) {
            switch (words.next()) {
                case "from" -> from = Optional.of(words.nextSubnet());
                case "to" -> to = Optional.of(words.nextSubnet());
                default -> throw words.error();
            }
        }
        int table = words.nextUnsigned(1);
        int priority = words.skip("priority") ? words.nextUnsigned(0) : DEFAULT_PRIORITY;
        if (words.hasNext()) {
            throw words.error();
        }
        return new Rule(text, from, to, table, priority);
    }
}
