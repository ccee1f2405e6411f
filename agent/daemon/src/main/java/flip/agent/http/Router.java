package flip.agent.http;

import com.google.common.base.Strings;
import flip.agent.api.AgentUnavailableException;
import flip.agent.api.BadRequestException;
import flip.agent.api.CommandException;
import flip.agent.os.Threads;
import flip.membership.protocol.Moment;
import flip.membership.protocol.RateLimit;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the route of a request, checks the permission, and turns failures into responses. */
final class Router {
    private static final Logger log = LoggerFactory.getLogger(Router.class);

    private final List<Route> routes;
    private final Authenticator authenticator;

    /** One line in ten seconds, because anybody can repeat a request that fails. */
    private final RateLimit warnings = new RateLimit(Duration.ofSeconds(10), 1);

    Router(Routes routes, Authenticator authenticator) {
        this.routes = routes.all();
        this.authenticator = authenticator;
    }

    Reply route(Channel channel, FullHttpRequest request) {
        try {
            return dispatch(channel, request);
        } catch (RuntimeException e) {
            return failure(e);
        }
    }

    /** Checks an accepted request again, against the present tokens. */
    boolean mayRead(Channel channel, HttpHeaders headers) {
        return authenticator
                .authenticate(channel, headers, Permission.PUBLIC)
                .permission()
                .includes(Permission.READ);
    }

    private Reply dispatch(Channel channel, FullHttpRequest request) {
        QueryStringDecoder uri = new QueryStringDecoder(request.uri());
        String path = decoded(uri::path);
        HttpMethod method = request.method().equals(HttpMethod.HEAD) ? HttpMethod.GET : request.method();
        List<Route> ofPath =
                routes.stream().filter(it -> it.match(path).isPresent()).toList();
        if (ofPath.isEmpty()) {
            return Response.error(404, "not_found", "there is no such path; /openapi.json lists the paths");
        }
        Optional<Route> found =
                ofPath.stream().filter(it -> it.method().equals(method)).findFirst();
        if (found.isEmpty()) {
            String allowed = ofPath.stream().map(it -> it.method().name()).collect(Collectors.joining(", "));
            return Response.error(405, "method_not_allowed", "this path takes " + allowed + ", not " + request.method())
                    .with("allow", allowed.replace("GET", "GET, HEAD"));
        }
        Route route = found.get();
        Client client = authenticator.authenticate(channel, request.headers(), route.permission());
        return route.handler()
                .apply(new Request(
                        client,
                        parameters(route, uri),
                        request.headers(),
                        request.content().toString(StandardCharsets.UTF_8)));
    }

    private static <T> T decoded(Supplier<T> partOfUri) {
        try {
            return partOfUri.get();
        } catch (IllegalArgumentException e) { // Half an escape, for instance.
            throw new BadRequestException("", String.valueOf(e.getMessage()));
        }
    }

    private static Map<String, List<String>> parameters(Route route, QueryStringDecoder uri) {
        Map<String, List<String>> all = new HashMap<>(route.match(uri.path()).orElseThrow());
        if (route.permission() == Permission.PUBLIC) {
            return all; // Browsers and monitors add queries of their own.
        }
        for (String name : decoded(uri::parameters).keySet()) {
            if (!route.query().contains(name)) {
                String known = route.query().isEmpty() ? "none" : String.join(" and ", route.query());
                throw new BadRequestException(name, "there is no parameter " + name + "; this path takes " + known);
            }
        }
        all.putAll(uri.parameters());
        return all;
    }

    Response failure(Throwable e) {
        if (e instanceof CompletionException && e.getCause() != null) {
            return failure(e.getCause());
        }
        if (e instanceof HttpException refused) {
            return refused.toResponse();
        }
        String message = String.valueOf(e.getMessage());
        if (e instanceof CommandException failed) {
            return Response.error(failed.code().equals(CommandException.UNKNOWN) ? 504 : 409, failed.code(), message);
        }
        if (e instanceof BadRequestException bad) {
            return Response.error(400, "bad_argument", message, Strings.emptyToNull(bad.field()));
        }
        if (e instanceof RuntimeException && !(e instanceof AgentUnavailableException)) {
            Threads.report(e);
        } else if (mayWarn()) {
            log.warn("an HTTP request failed: {}", e.toString());
        }
        return Response.error(
                500, "failed", "the agent could not answer: " + (e instanceof AgentUnavailableException ? message : e));
    }

    private synchronized boolean mayWarn() {
        return warnings.tryAcquire(new Moment(System.nanoTime()));
    }
}
