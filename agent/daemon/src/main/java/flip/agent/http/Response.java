package flip.agent.http;

import flip.agent.api.ApiJson;
import flip.agent.os.TextSanitizer;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A complete HTTP response. */
record Response(int status, Map<String, String> headers, ByteBuffer body) implements Reply {
    /** The page loads only from this agent, runs no inline script, and stands in no frame. */
    private static final String CONTENT_SECURITY_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
                    + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /** An error as in RFC 9457. {@code field} names the wrong parameter or member of the body. */
    private record ProblemDetails(
            String type,
            String title,
            int status,
            String detail,
            String code,
            @Nullable String field) {}

    static Response of(int status, String type, ByteBuffer body) {
        return new Response(status, Map.of("content-type", type), body);
    }

    static Response ok(Object value) {
        return json(200, ApiJson.write(value));
    }

    static Response json(int status, String json) {
        return of(
                status,
                "application/json; charset=utf-8",
                ByteBuffer.wrap((TextSanitizer.printableJson(json) + "\n").getBytes(StandardCharsets.UTF_8)));
    }

    static Response error(int status, String code, String detail) {
        return error(status, code, detail, null);
    }

    static Response error(int status, String code, String detail, @Nullable String field) {
        String title = HttpResponseStatus.valueOf(status).reasonPhrase();
        ProblemDetails details = new ProblemDetails("about:blank", title, status, detail, code, field);
        Response response = json(status, ApiJson.write(details)).with("content-type", "application/problem+json");
        return status == 401 ? response.with("www-authenticate", "Bearer realm=\"flip\"") : response;
    }

    Response with(String header, String value) {
        Map<String, String> all = new TreeMap<>(headers);
        all.put(header, value);
        return new Response(status, all, body);
    }

    /** Status line and headers, without the length of the body. */
    HttpResponse head() {
        HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
        headers.forEach(head.headers()::set);
        head.headers()
                .set("cache-control", "no-store")
                .set("content-security-policy", CONTENT_SECURITY_POLICY)
                .set("x-content-type-options", "nosniff")
                .set("cross-origin-resource-policy", "same-origin")
                .set("referrer-policy", "same-origin");
        return head;
    }
}
