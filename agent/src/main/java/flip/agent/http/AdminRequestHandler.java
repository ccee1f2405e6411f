package flip.agent.http;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import flip.agent.api.AdminService;
import flip.agent.api.ApiJson;
import flip.agent.api.Caller;
import flip.agent.api.CommandException;
import flip.agent.api.CommandRequest;
import flip.agent.api.RecoveryReport;
import flip.agent.api.StatusReport;
import flip.agent.api.StatusReport.DatumReport;
import flip.agent.os.TextSanitizer;
import flip.membership.protocol.RecoveryOrder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.timeout.ReadTimeoutException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the HTTP requests of one connection, one after the other. */
final class AdminRequestHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger log = LoggerFactory.getLogger(AdminRequestHandler.class);
    private static final Gson GSON =
            new GsonBuilder().disableHtmlEscaping().setPrettyPrinting().create();

    private static final String RECOVER = "/v1/recover";
    private static final String ORDERS = "/v1/orders";
    private static final String HEALTH_OF = "/health/";

    private final AdminService source;

    private final ResponseBacklog unread;
    private boolean isLast;

    AdminRequestHandler(AdminService source, ResponseBacklog unread) {
        this.unread = unread;
        this.source = source;
    }

    /**
     * Error, as it is sent.
     *
     * @param code a word for programs
     * @param message a sentence for people
     * @param path the field or resource in question
     */
    private record Failure(String code, String message, String path) {}

    /** Body of a request to recover. */
    private record RecoverRequest(@Nullable List<String> lost, long above) {}

    private record Response(HttpResponseStatus status, String type, ByteBuf body) {
        static Response json(HttpResponseStatus status, String json) {
            return new Response(
                    status,
                    "application/json; charset=utf-8",
                    Unpooled.wrappedBuffer(
                            (TextSanitizer.printableJson(json) + "\n")
                                    .getBytes(StandardCharsets.UTF_8)));
        }

        static Response ok(Object value) {
            return json(HttpResponseStatus.OK, ApiJson.write(value));
        }

        static Response failure(
                HttpResponseStatus status, String code, String message, String path) {
            return json(status, GSON.toJson(new Failure(code, message, path)));
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (isLast || !context.channel().isActive()) {
            return; // The client is gone, or has sent another request after its last one.
        }
        if (request.decoderResult().isSuccess()) {
            CompletableFuture<Response> answer = answer(request);
            if (answer.isDone()) {
                send(context, answer.join(), HttpUtil.isKeepAlive(request));
            } else {
                // The connection ends with this answer. So no later one can overtake it.
                isLast = true;
                Future<?> unused =
                        answer.thenAcceptAsync(it -> send(context, it, false), context.executor());
            }
            return;
        }
        String why = "the request is not HTTP, or it is too long";
        send(
                context,
                Response.failure(HttpResponseStatus.BAD_REQUEST, "bad_request", why, ""),
                false);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // Nothing depends on how a close ends.
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        boolean gone =
                cause instanceof ReadTimeoutException
                        || cause instanceof PrematureChannelClosureException
                        || cause instanceof IOException;
        if (!gone) {
            log.warn("a request on the management socket failed: {}", cause.toString());
        }
        context.close();
    }

    private CompletableFuture<Response> answer(FullHttpRequest request) {
        QueryStringDecoder uri = new QueryStringDecoder(request.uri());
        try {
            return slowAnswer(request, uri)
                    .map(slow -> slow.thenApply(Response::ok))
                    .orElseGet(() -> CompletableFuture.completedFuture(answer(request, uri)))
                    .exceptionally(
                            e -> failure(e.getCause() == null ? e : e.getCause(), uri.rawPath()));
        } catch (RuntimeException e) {
            return CompletableFuture.completedFuture(failure(e, uri.rawPath()));
        }
    }

    /** Answers that other servers take part in. Other requests do not wait for them. */
    private Optional<CompletableFuture<?>> slowAnswer(
            FullHttpRequest request, QueryStringDecoder uri) {
        if (uri.path().equals(ORDERS) && request.method().equals(HttpMethod.POST)) {
            String body = request.content().toString(StandardCharsets.UTF_8);
            return Optional.of(
                    source.execute(
                            CommandRequest.of(body), new Caller(System.getProperty("user.name"))));
        }
        return uri.path().equals("/v1/keys") && request.method().equals(HttpMethod.GET)
                ? Optional.of(source.keys())
                : Optional.empty();
    }

    private static Response failure(Throwable e, String path) {
        String message = String.valueOf(e.getMessage());
        if (e instanceof CommandException failed) {
            boolean unknown = failed.code().equals(CommandException.UNKNOWN);
            return Response.failure(
                    unknown ? HttpResponseStatus.GATEWAY_TIMEOUT : HttpResponseStatus.CONFLICT,
                    failed.code(),
                    message,
                    path);
        }
        if (e
                instanceof
                IllegalArgumentException) { // No such server, or half an escape, such as %2.
            return Response.failure(HttpResponseStatus.BAD_REQUEST, "bad_argument", message, path);
        }
        log.warn("the request for {} failed: {}", path, e.toString());
        return Response.failure(
                HttpResponseStatus.INTERNAL_SERVER_ERROR,
                "failed",
                "the agent could not answer: " + e,
                path);
    }

    private static String parameter(QueryStringDecoder uri, String name) {
        return Optional.ofNullable(uri.parameters().get(name))
                .orElseThrow(
                        () -> new IllegalArgumentException("the parameter " + name + " is missing"))
                .get(0);
    }

    private Response answer(FullHttpRequest request, QueryStringDecoder uri) {
        HttpMethod method = request.method();
        if (uri.path().equals(RECOVER) && method.equals(HttpMethod.POST)) {
            return recover(request.content().toString(StandardCharsets.UTF_8));
        }
        if (!method.equals(HttpMethod.GET) && !method.equals(HttpMethod.HEAD)) {
            return Response.failure(
                    HttpResponseStatus.METHOD_NOT_ALLOWED,
                    "method_not_allowed",
                    "this path takes GET, not " + method,
                    uri.path());
        }
        return switch (uri.path()) {
            case "/v1/status" -> Response.json(HttpResponseStatus.OK, source.status().toJson());
            case "/v1/plan" -> {
                Map<String, List<String>> parameters = uri.parameters();
                List<String> down = parameters.getOrDefault("down", List.of());
                List<String> up = parameters.getOrDefault("up", List.of());
                yield Response.json(HttpResponseStatus.OK, source.plan(down, up));
            }
            case "/v1/events" -> {
                String after = uri.parameters().getOrDefault("after", List.of("0")).get(0);
                yield Response.json(
                        HttpResponseStatus.OK, GSON.toJson(source.events(Long.parseLong(after))));
            }
            case "/v1/debug/dump" ->
                    new Response(
                            HttpResponseStatus.OK,
                            "application/gzip",
                            Unpooled.wrappedBuffer(source.dump()));
            case RECOVER -> Response.json(HttpResponseStatus.OK, source.recovery().toJson());
            case "/v1/config" -> Response.ok(source.config());
            case "/v1/explain" ->
                    Response.ok(source.explain(parameter(uri, "system"), parameter(uri, "datum")));
            case ORDERS ->
                    Response.failure(
                            HttpResponseStatus.METHOD_NOT_ALLOWED,
                            "method_not_allowed",
                            "this path takes POST; /v1/config has the orders in force",
                            ORDERS);
            case "/health" -> health(source.status());
            default ->
                    uri.path().startsWith(HEALTH_OF)
                            ? healthOf(uri.path())
                            : Response.failure(
                                    HttpResponseStatus.NOT_FOUND,
                                    "not_found",
                                    "there is no such path; the paths are /v1/status, /v1/plan,"
                                            + " /v1/events, /v1/config, /v1/explain, /v1/orders, /v1/keys, /v1/recover, /v1/debug/dump, /health and"
                                            + " /health/SYSTEM/DATUM",
                                    uri.path());
        };
    }

    private static Response health(StatusReport report) {
        // Not by the verdict: for one missing datum, a load balancer would drop every server.
        boolean hasQuorum = report.epoch() > 0 && report.quorum().have() >= report.quorum().need();
        return Response.json(
                okIf(hasQuorum),
                GSON.toJson(
                        Map.of(
                                "health",
                                report.health(),
                                "outages",
                                report.outages(),
                                "problems",
                                report.problems())));
    }

    private static HttpResponseStatus okIf(boolean well) {
        return well ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE;
    }

    /** Tells whether this server has one datum: {@code /health/SYSTEM/DATUM}. */
    private Response healthOf(String path) {
        String[] names = path.substring(HEALTH_OF.length()).split("/", 2);
        Optional<DatumReport> datum =
                Optional.ofNullable(source.status().systems().get(names[0]))
                        .filter(system -> names.length == 2)
                        .flatMap(system -> Optional.ofNullable(system.data().get(names[1])));
        return datum.map(it -> Response.json(okIf(it.here().equals("alive")), GSON.toJson(it)))
                .orElseGet(
                        () ->
                                Response.failure(
                                        HttpResponseStatus.NOT_FOUND,
                                        "not_found",
                                        "no such datum is configured; write /health/SYSTEM/DATUM",
                                        path));
    }

    /** Needs no check of its own: only the owner of the agent may open this socket. */
    private Response recover(String body) {
        List<String> lost = lost(body);
        long above = GSON.fromJson(body, RecoverRequest.class).above();
        if (above < 0 || above > RecoveryOrder.MAX_FLOOR) {
            throw new IllegalArgumentException(
                    "above must be an epoch from 0 to "
                            + RecoveryOrder.MAX_FLOOR
                            + ", not "
                            + above);
        }
        RecoveryReport report = source.recover(lost, above);
        return report.state().equals(RecoveryReport.REFUSED)
                ? Response.failure(HttpResponseStatus.CONFLICT, "refused", report.detail(), RECOVER)
                : Response.json(HttpResponseStatus.ACCEPTED, report.toJson());
    }

    private static List<String> lost(String body) {
        Optional<List<String>> lost = Optional.empty();
        try {
            lost =
                    Optional.ofNullable(GSON.fromJson(body, RecoverRequest.class))
                            .flatMap(order -> Optional.ofNullable(order.lost()))
                            .filter(ids -> ids.stream().allMatch(Objects::nonNull));
        } catch (JsonParseException e) {
            log.debug("the body of a request is not JSON: {}", e.getMessage());
        }
        return lost.orElseThrow(
                () -> new IllegalArgumentException("the body must be {\"lost\": [\"ID\", ...]}"));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The listener closes; a failed write closes too.
    private void send(ChannelHandlerContext context, Response answer, boolean keepAlive) {
        int length = answer.body().readableBytes();
        FullHttpResponse response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, answer.status(), answer.body());
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, answer.type())
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                .setInt(HttpHeaderNames.CONTENT_LENGTH, length);
        HttpUtil.setKeepAlive(response, keepAlive);
        var written = context.writeAndFlush(response);
        unread.add(written, length);
        if (!keepAlive) {
            written.addListener(ChannelFutureListener.CLOSE);
        }
    }
}
