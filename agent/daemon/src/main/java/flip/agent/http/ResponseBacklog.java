package flip.agent.http;

import io.netty.channel.ChannelFuture;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Answers that clients have not read, of all connections. When they take too much memory, the connection with the
 * oldest one is closed. Only on the thread of their listener.
 */
final class ResponseBacklog {
    /**
     * Room for several status reports with thousands of addresses. One answer is always allowed, however long it is.
     */
    private static final int MAX_BYTES = 8 * 1024 * 1024;

    /** Memory of an answer without its body. */
    private static final int OVERHEAD_BYTES = 1024;

    private final Map<ChannelFuture, Integer> unread = new LinkedHashMap<>();
    private long bytes;

    /** Counts an answer until it is written. */
    @SuppressWarnings("FutureReturnValueIgnored") // Nothing depends on how a close ends.
    void add(ChannelFuture written, int bodyBytes) {
        unread.put(written, bodyBytes + OVERHEAD_BYTES);
        bytes += bodyBytes + OVERHEAD_BYTES;
        written.addListener(done -> remove(written));
        while (bytes > MAX_BYTES && unread.size() > 1) {
            ChannelFuture oldest = unread.keySet().iterator().next();
            remove(oldest);
            Connections.abort(oldest.channel());
        }
    }

    private void remove(ChannelFuture written) {
        bytes -= unread.getOrDefault(written, 0);
        unread.remove(written);
    }
}
