package flip.agent.address;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import flip.agent.os.IpAddress;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The words of a route or rule, read from left to right. */
final class Words {
    private static final long MAX_UNSIGNED = 0xffff_ffffL;

    private final Deque<String> rest;
    private final String error;

    /**
     * Splits a text at its blanks.
     *
     * @param kind what the text should be, for the {@link IllegalArgumentException} of a wrong word
     */
    Words(String text, String kind) {
        this.rest = new ArrayDeque<>(Splitter.on(' ').omitEmptyStrings().splitToList(text));
        this.error = "\"" + text + "\" is not a " + kind;
    }

    /** Splits a list at its commas. */
    static List<String> items(String list) {
        return Splitter.on(',').trimResults(CharMatcher.is(' ')).splitToList(list);
    }

    static boolean accepts(Function<String, List<?>> parser, String list) {
        try {
            return !parser.apply(list).isEmpty();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Reads a decimal number. Leading zeros are refused, because {@code ip} takes them for octal. */
    static Optional<Integer> number(String word, long min, long max) {
        Long number = Longs.tryParse(word);
        return number != null
                        && number >= min
                        && number <= max
                        && number.toString().equals(word)
                ? Optional.of(number.intValue())
                : Optional.empty();
    }

    static Optional<InetAddress> ipv4(String word) {
        return IpAddress.parseVirtual(word).map(IpAddress::inetAddress).filter(Inet4Address.class::isInstance);
    }

    boolean hasNext() {
        return !rest.isEmpty();
    }

    /** Skips the next word if it is this keyword. */
    boolean skip(String keyword) {
        return keyword.equals(rest.peek()) && rest.remove(keyword);
    }

    String next() {
        if (rest.isEmpty()) {
            throw error();
        }
        return rest.remove();
    }

    InetAddress nextAddress() {
        return ipv4(next()).orElseThrow(this::error);
    }

    String nextInterface() {
        return Optional.of(next()).filter(AddressOptions::isInterfaceName).orElseThrow(this::error);
    }

    Subnet nextSubnet() {
        return Subnet.parseIpv4(next()).orElseThrow(this::error);
    }

    /** Reads an unsigned number of 32 bits. */
    int nextUnsigned(int min) {
        return number(next(), min, MAX_UNSIGNED).orElseThrow(this::error);
    }

    IllegalArgumentException error() {
        return new IllegalArgumentException(error);
    }
}
