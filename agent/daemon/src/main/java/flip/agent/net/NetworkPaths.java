package flip.agent.net;

import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.net.InetAddresses;
import flip.membership.protocol.ServerId;
import java.math.BigInteger;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Paths between servers with several addresses. Each datagram is sent on all paths, so a path is lost when its copies
 * stay away while others arrive. That only informs the status, and orders the attempts over TCP. Only on the event
 * loop.
 */
public final class NetworkPaths {
    /** A path is lost when only other paths have brought datagrams for so long. */
    static final Duration LOSS_TIMEOUT = Duration.ofSeconds(3);

    /** When a server is silent on all paths for so long, nothing is known about any of them. */
    static final Duration RETENTION = Duration.ofSeconds(30);

    /** A path may be so many datagrams behind, because the copies arrive one after another. */
    private static final int MAX_LAG = 3;

    private static final Logger log = LoggerFactory.getLogger(NetworkPaths.class);

    /** Address of a server from which nothing arrives, although the server is heard. */
    public record LostPath(ServerId server, InetAddress from) {

        /** Text for the status and the log. */
        public String sentence() {
            return "a network path is lost: nothing arrives from " + InetAddresses.toAddrString(from) + " of " + server;
        }
    }

    /** Datagrams that came only on other paths: how many, and when the first and the last came. */
    private record Gap(long missed, long firstNanos, long lastNanos) {
        boolean isLoss() {
            return missed > MAX_LAG && lastNanos - firstNanos >= LOSS_TIMEOUT.toNanos();
        }
    }

    private final LongSupplier nanoTime;
    private final Map<LostPath, Gap> gaps = new LinkedHashMap<>();
    private ImmutableSetMultimap<ServerId, InetAddress> expected = ImmutableSetMultimap.of();

    NetworkPaths(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Chooses the sender's address for one address of a receiver. Lists of equal length are paired by position, unless
     * an address is in the same /24 or /64. Otherwise the longest common prefix wins. Routes play no part, so the
     * receiver can compute the same.
     */
    static InetAddress source(List<InetAddress> sender, List<InetAddress> receiver, InetAddress to) {
        InetAddress closest = Collections.max(sender, Comparator.comparingInt(it -> commonPrefixBits(it, to)));
        boolean sameNetwork = commonPrefixBits(closest, to) >= (to instanceof Inet4Address ? 24 : 64);
        return sameNetwork || sender.size() != receiver.size() ? closest : sender.get(receiver.indexOf(to));
    }

    private static int commonPrefixBits(InetAddress one, InetAddress other) {
        BigInteger difference = InetAddresses.toBigInteger(one).xor(InetAddresses.toBigInteger(other));
        return one.getAddress().length * Byte.SIZE - difference.bitLength();
    }

    /** Sets the addresses from which each server sends to this one. */
    void expect(ImmutableSetMultimap<ServerId, InetAddress> sources) {
        expected = sources;
        gaps.keySet().removeIf(path -> !sources.containsEntry(path.server(), path.from()));
    }

    /** Notes a datagram with a valid seal. */
    void received(ServerId server, InetAddress from) {
        if (!expected.containsEntry(server, from)) {
            return;
        }
        for (InetAddress address : expected.get(server)) {
            LostPath path = new LostPath(server, address);
            long now = nanoTime.getAsLong();
            Gap before = gaps.getOrDefault(path, new Gap(0, now, now));
            if (address.equals(from)) {
                gaps.remove(path);
                if (before.isLoss()) {
                    log.info("the network path from {} of {} works again", InetAddresses.toAddrString(from), server);
                }
            } else {
                // The first datagrams may be late copies of those that this path has brought.
                Gap gap = new Gap(before.missed() + 1, before.missed() <= MAX_LAG ? now : before.firstNanos(), now);
                gaps.put(path, gap);
                if (gap.isLoss() && !before.isLoss()) {
                    log.warn("{}", path.sentence());
                }
            }
        }
    }

    /** Returns whether the latest datagrams of a server came only from its other addresses. */
    boolean isBehind(ServerId server, InetAddress address) {
        Gap gap = gaps.get(new LostPath(server, address));
        return !expected.containsEntry(server, address) || (gap != null && gap.missed() > MAX_LAG);
    }

    List<LostPath> lost() {
        long now = nanoTime.getAsLong();
        return gaps.entrySet().stream()
                .filter(it -> it.getValue().isLoss() && now - it.getValue().lastNanos() < RETENTION.toNanos())
                .map(Map.Entry::getKey)
                .toList();
    }
}
