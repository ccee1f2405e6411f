package flip.lab.sim;

import flip.membership.protocol.ServerId;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Record of a run: a number that is the same for all runs of one seed and, on request, the story in words. */
final class Trace {
    private static final long PRIME = 0x9E3779B97F4A7C15L;

    private final Optional<Consumer<String>> listener;
    private final boolean detailed;
    private long hash = PRIME;

    /** Creates a trace that keeps only the number. */
    Trace() {
        listener = Optional.empty();
        detailed = false;
    }

    /** Creates a trace that tells each line and, on request, each message. */
    Trace(Consumer<String> listener, boolean detailed) {
        this.listener = Optional.of(listener);
        this.detailed = detailed;
    }

    /** Adds something to the number, without a line. */
    void count(long atNanos, long what) {
        hash = (Long.rotateLeft(hash, 23) ^ atNanos ^ (what * PRIME)) * PRIME;
    }

    /** Adds something that happened to a server, and tells it. */
    void log(long atNanos, ServerId server, Supplier<String> words) {
        log(atNanos, server.value(), words);
    }

    /** Adds something that happened to the world, and tells it. */
    void log(long atNanos, String who, Supplier<String> words) {
        listener.ifPresent(
                it -> it.accept(String.format(Locale.ROOT, "%12.6f %-4s %s", atNanos / 1e9, who, words.get())));
    }

    /** Adds something routine. It has a line only if all details are wanted. */
    void detail(long atNanos, ServerId server, Supplier<String> words) {
        if (detailed) {
            log(atNanos, server, words);
        }
    }

    /** Whether all details are wanted. */
    boolean isDetailed() {
        return detailed;
    }

    long hash() {
        return hash;
    }
}
