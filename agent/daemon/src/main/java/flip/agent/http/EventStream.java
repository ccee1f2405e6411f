package flip.agent.http;

import flip.agent.api.AdminService;
import flip.agent.api.ApiJson;
import flip.agent.api.EventRecord;
import flip.agent.api.Subscription;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Sends events to one client, as server-sent events.
 *
 * <p>The stream has no queue. It keeps the id of the last event sent, and reads on in the journal while the client
 * takes more. So a slow client costs one write buffer.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the connection.
final class EventStream extends ChannelInboundHandlerAdapter {
    static final String CONTENT_TYPE = "text/event-stream";

    /** The header keeps nginx from holding events back. */
    static final Response EMPTY =
            Response.of(200, CONTENT_TYPE, ByteBuffer.allocate(0)).with("x-accel-buffering", "no");

    /** Keeps proxies from closing the stream. A stream whose buffer stays full for this time is closed. */
    static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(15);

    /** Time for which events are collected. They come in bursts, just when a failover needs the processor. */
    static final Duration BATCH_DELAY = Duration.ofMillis(100);

    private static final long NO_EVENT_YET = -1;

    private final AdminService service;
    private final Channel channel;
    private final BooleanSupplier isAuthorized;
    private final AtomicLong lastId;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private boolean isStalled;

    EventStream(AdminService service, Channel channel, Optional<Long> afterId, BooleanSupplier isAuthorized) {
        this.isAuthorized = isAuthorized;
        this.service = service;
        this.channel = channel;
        this.lastId = new AtomicLong(afterId.orElse(NO_EVENT_YET));
    }

    void start(HttpVersion version) {
        channel.pipeline().addLast(this);
        Subscription subscription = service.subscribe(event -> {
            lastId.compareAndSet(NO_EVENT_YET, event.id() - 1);
            schedule();
        });
        long seconds = HEARTBEAT_INTERVAL.toSeconds();
        Future<?> heartbeats =
                channel.eventLoop().scheduleWithFixedDelay(this::heartbeat, seconds, seconds, TimeUnit.SECONDS);
        channel.closeFuture().addListener(closed -> {
            subscription.close();
            heartbeats.cancel(false);
        });
        HttpResponse head = EMPTY.head();
        HttpUtil.setKeepAlive(head, false);
        HttpUtil.setTransferEncodingChunked(head, !version.equals(HttpVersion.HTTP_1_0));
        channel.write(head);
        write("retry: 1000\n\n");
        sendEvents();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) {
            schedule();
        }
    }

    /** Any thread may call this. Does not block. */
    private void schedule() {
        if (isScheduled.compareAndSet(false, true)) {
            channel.eventLoop().schedule(this::sendEvents, BATCH_DELAY.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void sendEvents() {
        isScheduled.set(false);
        if (channel.isActive() && !isAuthorized.getAsBoolean()) {
            Connections.abort(channel); // The client's token was revoked.
            return;
        }
        if (lastId.get() == NO_EVENT_YET || !channel.isWritable()) {
            return;
        }
        for (EventRecord event : service.events(lastId.get())) {
            if (!channel.isWritable()) {
                return;
            }
            lastId.set(event.id());
            write("id: " + event.id() + "\ndata: " + ApiJson.writeLine(event) + "\n\n");
            schedule(); // The journal may have another page.
        }
    }

    private void heartbeat() {
        if (channel.isWritable()) {
            write(":\n\n");
        } else if (isStalled) {
            Connections.abort(channel);
        } else {
            isStalled = true;
        }
    }

    private void write(String text) {
        isStalled = false;
        channel.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8))));
    }
}
