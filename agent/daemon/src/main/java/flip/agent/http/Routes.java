package flip.agent.http;

import static flip.agent.http.Permission.PUBLIC;
import static flip.agent.http.Permission.READ;
import static flip.agent.http.Permission.SOCKET;
import static flip.agent.http.Permission.WRITE;

import com.google.common.collect.ImmutableMap;
import com.google.common.primitives.Longs;
import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import flip.agent.api.AdminService;
import flip.agent.api.ApiJson;
import flip.agent.api.BadRequestException;
import flip.agent.api.Caller;
import flip.agent.api.CommandRequest;
import flip.agent.api.IncidentReport;
import flip.agent.api.MetricsResponse;
import flip.agent.api.RecoveryReport;
import flip.agent.api.StatusReport;
import flip.agent.api.Tokens;
import flip.membership.protocol.RecoveryOrder;
import io.netty.handler.codec.http.HttpMethod;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** All operations of the API. {@code openapi.json} describes them, and a test compares the two. */
final class Routes {
    private final AdminService service;
    private final Supplier<Tokens> tokens;

    Routes(AdminService service, Supplier<Tokens> tokens) {
        this.service = service;
        this.tokens = tokens;
    }

    List<Route> all() {
        return List.of(
                get("/", PUBLIC, request -> StaticFiles.get("ui/index.html")),
                get("/ui/{name}", PUBLIC, request -> StaticFiles.get("ui/" + request.text("name"))),
                get("/openapi.json", PUBLIC, request -> StaticFiles.get("http/openapi.json")),
                get("/health", PUBLIC, this::health),
                get("/health/{system}/{datum}", PUBLIC, this::healthOfDatum),
                get("/metrics", PUBLIC, this::metrics),
                get("/v1/whoami", READ, Routes::whoami),
                get(
                        "/v1/status",
                        READ,
                        request -> Response.json(200, service.status().toJson())),
                get("/v1/events", READ, this::events, "after"),
                get("/v1/elections", READ, this::elections, "after"),
                get("/v1/failovers", READ, request -> Response.ok(service.failovers())),
                get("/v1/incidents", READ, request -> Response.ok(IncidentReport.all(service.failovers()))),
                get("/v1/timelines", READ, request -> Response.ok(service.timelines())),
                get("/v1/plan", READ, this::plan, "down", "up"),
                get("/v1/explain", READ, this::explain, "system", "datum"),
                post("/v1/orders", WRITE, this::execute),
                get("/v1/operations/{id}", WRITE, request -> Response.ok(service.operation(request.text("id")))),
                get("/v1/config", SOCKET, request -> Response.ok(service.config())),
                get("/v1/keys", SOCKET, request -> new Reply.Deferred(service.keys())),
                get("/v1/tokens", SOCKET, request -> Response.ok(tokens.get())),
                get(
                        "/v1/recover",
                        SOCKET,
                        request -> Response.json(200, service.recovery().toJson())),
                post("/v1/recover", SOCKET, this::recover),
                get(
                        "/v1/debug/dump",
                        SOCKET,
                        request -> Response.of(200, "application/gzip", ByteBuffer.wrap(service.dump()))));
    }

    private static Route get(String path, Permission permission, Function<Request, Reply> handler, String... query) {
        return new Route(HttpMethod.GET, path, permission, handler, List.of(query));
    }

    private static Route post(String path, Permission permission, Function<Request, Reply> handler) {
        return new Route(HttpMethod.POST, path, permission, handler, List.of());
    }

    private Response health(Request request) {
        StatusReport report = service.status();
        // Only the quorum counts. By the verdict, one missing address would make a load balancer drop every server.
        boolean hasQuorum =
                report.epoch() > 0 && report.quorum().have() >= report.quorum().need();
        return verdict(
                request,
                hasQuorum,
                Map.of("health", report.health()),
                ImmutableMap.of("health", report.health(), "outages", report.outages(), "problems", report.problems()));
    }

    private Response healthOfDatum(Request request) {
        StatusReport report = service.status();
        StatusReport.DatumReport datum = Optional.ofNullable(report.systems().get(request.text("system")))
                .flatMap(system -> Optional.ofNullable(system.data().get(request.text("datum"))))
                .orElseThrow(() -> new HttpException(
                        404, "not_found", "no such address or job is configured; write /health/SYSTEM/DATUM"));
        boolean serves = report.serves(request.text("system"), request.text("datum"));
        return verdict(request, serves, Map.of("here", datum.here()), datum);
    }

    private static Response verdict(Request request, boolean isUp, Object summary, Object details) {
        boolean mayRead = request.client().permission().includes(READ);
        return Response.json(isUp ? 200 : 503, ApiJson.write(mayRead ? details : summary));
    }

    private Response elections(Request request) {
        return Response.ok(service.elections().page(request.optional("after").orElse("")));
    }

    private Response metrics(Request request) {
        MetricsResponse metrics = service.metrics(request.headers().get("accept", ""));
        return Response.of(200, metrics.contentType(), metrics.body());
    }

    private static Response whoami(Request request) {
        return Response.ok(ImmutableMap.of(
                "name", request.client().name(), "role", request.client().role().label()));
    }

    private Reply events(Request request) {
        // The header comes first: a browser that reconnects repeats its old query.
        Optional<Long> after = Optional.ofNullable(request.headers().get("last-event-id"))
                .filter(id -> !id.isEmpty())
                .map(id -> eventId("Last-Event-ID", id))
                .or(() -> request.optional("after").map(id -> eventId("after", id)));
        return request.headers().get("accept", "").contains(EventStream.CONTENT_TYPE)
                ? new Reply.Events(request.client(), after)
                : Response.ok(service.events(after.orElse(0L)));
    }

    private static long eventId(String field, String text) {
        if (!text.matches("\\d{1,18}")) {
            throw new BadRequestException(field, field + " must be 0 or the id of an event");
        }
        return Long.parseLong(text);
    }

    private Response plan(Request request) {
        return Response.json(200, service.plan(request.list("down"), request.list("up")));
    }

    private Response explain(Request request) {
        return Response.ok(service.explain(request.optional("system").orElse(""), request.text("datum")));
    }

    private Reply execute(Request request) {
        CommandRequest command = CommandRequest.of(request.body());
        if (!request.client().permission().includes(SOCKET) && command.isSocketOnly()) {
            throw HttpException.socketOnly();
        }
        return new Reply.Deferred(
                service.execute(command, new Caller(request.client().name())));
    }

    /** Body of a request to recover. */
    private record RecoverRequest(
            @Nullable List<String> lost, @Nullable String above) {}

    private Response recover(Request request) {
        String example = "the body must be {\"lost\": [\"ID\", ...]}";
        RecoverRequest body;
        try {
            body = new Gson().fromJson(request.body(), RecoverRequest.class);
        } catch (JsonParseException e) {
            throw new BadRequestException("", example);
        }
        if (body == null || body.lost() == null || body.lost().contains(null)) {
            throw new BadRequestException("lost", example);
        }
        Long above = Longs.tryParse(Objects.requireNonNullElse(body.above(), "0"));
        if (above == null || above < 0 || above > RecoveryOrder.MAX_FLOOR) {
            throw new BadRequestException(
                    "above", "above must be an epoch from 0 to " + RecoveryOrder.MAX_FLOOR + ", not " + body.above());
        }
        RecoveryReport report = service.recover(body.lost(), above);
        return report.state().equals(RecoveryReport.REFUSED)
                ? Response.error(409, "refused", report.detail())
                : Response.json(202, report.toJson());
    }
}
