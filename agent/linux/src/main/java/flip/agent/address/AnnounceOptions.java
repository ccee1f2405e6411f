package flip.agent.address;

import flip.agent.os.DurationSyntax;
import flip.agent.os.IpAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The key {@code announce} in the config of an address.
 *
 * @param pace the pause between two announcements on one interface
 * @param refresh the pause between the regular announcements of the address, if one is written
 * @param to the neighbours that also get an announcement of their own
 */
public record AnnounceOptions(Duration pace, Optional<Duration> refresh, List<Target> to) {
    public static final int MAX_PER_SECOND = 1000;

    private static final int DEFAULT_PER_SECOND = 50;

    /** A network of this size takes 20 s at the default pace. */
    private static final int MIN_TARGET_PREFIX = 22;

    /** An item of {@code to}. */
    public sealed interface Target {
        /** The neighbours that the servers know. */
        record ArpCache() implements Target {}

        /** One address, or the hosts of a small IPv4 network. */
        record Hosts(Subnet subnet) implements Target {}

        /** Reads a target. The result is empty for any other text. */
        static Optional<Target> parse(String text) {
            if (text.equals("arp-cache")) {
                return Optional.of(new ArpCache());
            }
            return IpAddress.parse(text)
                    .map(it -> Subnet.of(it.inetAddress()))
                    .or(() -> Subnet.parseIpv4(text))
                    .filter(it -> it.prefix() >= MIN_TARGET_PREFIX)
                    .map(Hosts::new);
        }
    }

    public AnnounceOptions {
        to = List.copyOf(to);
    }

    static AnnounceOptions of(ConfigValues announce) {
        int perSecond =
                Words.number(announce.text("per_second"), 1, MAX_PER_SECOND).orElse(DEFAULT_PER_SECOND);
        List<Target> to = new ArrayList<>();
        for (String item : announce.texts("to")) {
            Target.parse(item).ifPresent(to::add);
        }
        return new AnnounceOptions(
                Duration.ofNanos(Duration.ofSeconds(1).toNanos() / perSecond), refresh(announce.text("refresh")), to);
    }

    private static Optional<Duration> refresh(String text) {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        return DurationSyntax.parse(text)
                .or(() -> DurationSyntax.parse(text + "ms"))
                .filter(it -> !it.isZero());
    }
}
