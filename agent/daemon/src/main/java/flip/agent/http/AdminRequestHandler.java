package flip.agent.http;

import flip.agent.api.AdminService;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpChunkedInput;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.stream.ChunkedStream;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the HTTP requests of one connection, one after the other. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the connection.
final class AdminRequestHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    /** The JDK copies each write into direct memory, of which the agent has little. */
    private static final int CHUNK_BYTES = 16 * 1024;

    /** Most answers that a client may leave unread while it sends further requests. */
    private static final int MAX_UNREAD = 2;

    /** Most requests that come together and are answered. More would keep other clients waiting. */
    static final int MAX_PIPELINED = 4;

    private static final Logger log = LoggerFactory.getLogger(AdminRequestHandler.class);

    private final AdminService service;
    private final Router router;
    private final Connections connections;
    private Optional<Future<?>> deadline = Optional.empty();
    private int unread;
    private int pipelined;
    private boolean isLast;

    AdminRequestHandler(AdminService service, Router router, Connections connections) {
        this.service = service;
        this.router = router;
        this.connections = connections;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        awaitRequest(context);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        cancelDeadline();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (isLast || !context.channel().isActive()) {
            return; // The client is gone, or has sent another request after its last one.
        }
        if (unread >= MAX_UNREAD) {
            isLast = true;
            Connections.abort(context.channel());
            return;
        }
        if (request.decoderResult().isFailure()) {
            send(context, Response.error(400, "bad_request", "the request is not HTTP, or it is too long"), false);
            return;
        }
        Reply reply = router.route(context.channel(), request);
        if (reply instanceof Response response) {
            pipelined++;
            send(context, response, HttpUtil.isKeepAlive(request) && pipelined < MAX_PIPELINED);
        } else if (reply instanceof Reply.Deferred deferred) {
            hold(context);
            deferred.value()
                    .thenApplyAsync(Response::ok, context.executor())
                    .exceptionally(router::failure)
                    .thenAcceptAsync(response -> send(context, response, false), context.executor());
        } else if (reply instanceof Reply.Events events) {
            stream(context, request, events);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        pipelined = 0;
    }

    /** Receives the refusal of a {@link BodyAggregator}. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof Response refusal && !isLast) {
            send(context, refusal, false);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // This is no warning, because anybody can break off a connection or a handshake.
        log.debug("an HTTP connection failed: {}", cause.toString());
        Connections.abort(context.channel());
    }

    private void stream(ChannelHandlerContext context, FullHttpRequest request, Reply.Events events) {
        if (request.method().equals(HttpMethod.HEAD)) {
            send(context, EventStream.EMPTY, false);
        } else if (connections.hasRoomForStream(events.client())) {
            hold(context);
            HttpHeaders headers = request.headers();
            new EventStream(
                            service,
                            context.channel(),
                            events.afterId(),
                            () -> router.mayRead(context.channel(), headers))
                    .start(request.protocolVersion());
        } else {
            send(
                    context,
                    Response.error(503, "too_many_streams", "too many event streams are open; try again later")
                            .with("retry-after", "10"),
                    false);
        }
    }

    /** Reserves the connection for a long answer. It takes no further request, whose answer could overtake this one. */
    private void hold(ChannelHandlerContext context) {
        isLast = true;
        cancelDeadline();
        connections.markBusy(context.channel());
    }

    /** Starts the time for a whole request. Single bytes do not extend it. */
    private void awaitRequest(ChannelHandlerContext context) {
        cancelDeadline();
        deadline = Optional.of(context.executor()
                .schedule(
                        () -> Connections.abort(context.channel()),
                        Connections.IDLE_TIMEOUT.toSeconds(),
                        TimeUnit.SECONDS));
    }

    private void cancelDeadline() {
        deadline.ifPresent(timer -> timer.cancel(false));
    }

    private void send(ChannelHandlerContext context, Response response, boolean keepAlive) {
        if (!context.channel().isActive()) {
            return;
        }
        isLast = !keepAlive;
        awaitRequest(context);
        int length = response.body().remaining();
        HttpResponse head = response.head();
        HttpUtil.setContentLength(head, length);
        head.headers().set("connection", keepAlive ? "keep-alive" : "close");
        context.write(head);
        InputStream body = new ByteBufInputStream(Unpooled.wrappedBuffer(response.body()), true);
        ChannelFuture written = context.writeAndFlush(new HttpChunkedInput(new ChunkedStream(body, CHUNK_BYTES)));
        unread++;
        written.addListener(done -> unread--);
        written.addListener(keepAlive ? ChannelFutureListener.CLOSE_ON_FAILURE : ChannelFutureListener.CLOSE);
        connections.responded(written, length);
    }
}
