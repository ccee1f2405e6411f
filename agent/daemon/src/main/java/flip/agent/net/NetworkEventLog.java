package flip.agent.net;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Counts network events, and logs the unusual ones. The first is logged at once, then there is at most one line a
 * minute for each kind of event. Memory is limited by the number of kinds, whatever arrives. Only the event loop
 * counts. Any thread may take a snapshot.
 */
final class NetworkEventLog {
    static final Duration PERIOD = Duration.ofMinutes(1);

    /** Most addresses in a line. A flood of forged ones must not fill the log. */
    static final int MAX_NAMED = 3;

    private final LongSupplier nanoTime;
    private final Consumer<String> log;
    private final Map<NetworkEvent, Unlogged> byKind = new EnumMap<>(NetworkEvent.class);
    private final Map<NetworkEvent, AtomicLong> counts = new EnumMap<>(NetworkEvent.class);

    NetworkEventLog(LongSupplier nanoTime, Consumer<String> log) {
        this.nanoTime = nanoTime;
        this.log = log;
        for (NetworkEvent kind : NetworkEvent.values()) {
            counts.put(kind, new AtomicLong());
        }
    }

    /** Counts a usual event. */
    void count(NetworkEvent kind) {
        Objects.requireNonNull(counts.get(kind)).incrementAndGet();
    }

    /** Counts an unusual event, and logs it now or with the next line about this kind. */
    void count(NetworkEvent kind, InetSocketAddress peer) {
        count(kind);
        Unlogged unlogged = byKind.computeIfAbsent(kind, first -> new Unlogged());
        unlogged.add(peer, nanoTime.getAsLong());
        logIfDue(kind, unlogged);
    }

    /** Returns the number of events of each kind since the start. */
    Map<NetworkEvent, Long> snapshot() {
        Map<NetworkEvent, Long> snapshot = new EnumMap<>(NetworkEvent.class);
        counts.forEach((kind, count) -> snapshot.put(kind, count.get()));
        return snapshot;
    }

    /** Called once a period, so that the last events of a burst are logged, too. */
    void flush() {
        byKind.forEach(this::logIfDue);
    }

    private void logIfDue(NetworkEvent kind, Unlogged unlogged) {
        long now = nanoTime.getAsLong();
        if (unlogged.count > 0 && (!unlogged.everLogged || now - unlogged.loggedAt >= PERIOD.toNanos())) {
            long seconds = (now - unlogged.firstAt) / 1_000_000_000;
            String since = seconds < 2 ? "" : ", in the last " + seconds + " s";
            kind.logText(unlogged.count, unlogged.peers()).ifPresent(text -> log.accept(text + since));
            unlogged.logged(now);
        }
    }

    /** Events of one kind that are not logged yet. */
    private static final class Unlogged {
        private final Set<String> named = new LinkedHashSet<>();
        private boolean others;
        private long count;
        private long firstAt;
        private boolean everLogged;
        private long loggedAt;

        void add(InetSocketAddress peer, long now) {
            firstAt = count == 0 ? now : firstAt;
            count++;
            if (named.size() < MAX_NAMED) {
                named.add(name(peer));
            } else if (!others) {
                others = !named.contains(name(peer));
            }
        }

        void logged(long now) {
            everLogged = true;
            loggedAt = now;
            count = 0;
            named.clear();
            others = false;
        }

        String peers() {
            return named.stream().collect(Collectors.joining(", ")) + (others ? " and others" : "");
        }

        /** Address without the port. Each TCP connection has a new port. */
        private static String name(InetSocketAddress peer) {
            InetAddress address = peer.getAddress();
            return address == null ? peer.getHostString() : address.getHostAddress();
        }
    }
}
