package flip.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ascii;
import com.google.common.base.CaseFormat;
import com.google.common.reflect.Reflection;
import com.google.gson.JsonObject;
import flip.agent.api.AdminService;
import flip.agent.api.ApiJson;
import flip.agent.api.CommandException;
import flip.agent.api.CommandResponse;
import flip.agent.api.EventRecord;
import flip.agent.api.IncidentReport;
import flip.agent.api.Reports;
import flip.agent.api.StatusReport;
import flip.agent.api.Tokens;
import flip.agent.http.OpenApi.Operation;
import flip.systems.placement.MoveCause;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds every route against the OpenAPI file, and against every kind of client. */
class RoutesTest {
    private static final Tokens TOKENS = new Tokens("admin", "read");
    private static final String ADMIN = "Authorization: Bearer admin";

    private final List<String> calls = new ArrayList<>();

    private final WrongTokens wrongTokens = new WrongTokens(System::nanoTime);

    /** Notes each call, and knows only its status. */
    private final AdminService service = Reflection.newProxy(AdminService.class, (proxy, method, arguments) -> {
        calls.add(method.getName());
        if (method.getName().equals("status")) {
            return Reports.of(StatusReport.Health.DEGRADED);
        }
        throw new CommandException(CommandException.REFUSED, "not now");
    });

    @Test
    void theFileHasExactlyTheRoutes() {
        List<String> served = new Routes(service, () -> TOKENS)
                .all().stream()
                        .map(it -> it.method() + " " + it.path() + " " + it.permission() + it.query())
                        .toList();

        assertThat(OpenApi.operations()).map(RoutesTest::signature).containsExactlyInAnyOrderElementsOf(served);
    }

    private static String signature(Operation operation) {
        List<String> query = operation.parameters("query").stream()
                .map(it -> it.get("name").getAsString())
                .toList();
        return operation.name() + " " + Ascii.toUpperCase(operation.permission()) + query;
    }

    /** Real answers leave many lists empty, and show few values of an enum. */
    @ParameterizedTest
    @ValueSource(classes = {StatusReport.class, EventRecord.class, IncidentReport.class, CommandResponse.class})
    void theFileHasEachMemberAndValue(Type type) {
        if (type instanceof ParameterizedType generic) {
            Stream.of(generic.getActualTypeArguments()).forEach(this::theFileHasEachMemberAndValue);
        } else if (type instanceof Class<?> named && named.isRecord()) {
            List<RecordComponent> members = List.of(named.getRecordComponents());
            assertThat(members)
                    .map(it -> CaseFormat.LOWER_CAMEL.to(CaseFormat.LOWER_UNDERSCORE, it.getName()))
                    .hasSameElementsAs(
                            schema(named).getAsJsonObject("properties").keySet());
            members.forEach(it -> theFileHasEachMemberAndValue(it.getGenericType()));
        } else if (type instanceof Class<?> named
                && named.isEnum()
                && !named.getName().endsWith("Code")) {
            assertThat(schema(named).get("enum").toString()).isEqualTo(ApiJson.writeLine(named.getEnumConstants()));
        }
    }

    private static JsonObject schema(Class<?> type) {
        return OpenApi.at(
                OpenApi.FILE, "components", "schemas", type == MoveCause.class ? "Cause" : type.getSimpleName());
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
                    # from,    TLS,   token, header,                   a read,         a command
                    127.0.0.1, false, '',    Host: localhost:8000,     allowed,        token_required
                    ::1,       false, '',    Host: [::1]:2280,         allowed,        token_required
                    127.0.0.1, false, wrong, Host: localhost,          wrong_token,    wrong_token
                    127.0.0.1, false, read,  Host: localhost,          allowed,        read_only
                    127.0.0.1, false, admin, Origin: http://localhost, allowed,        allowed
                    127.0.0.1, false, '',    Host: 127.0.0.1.evil.org, token_required, token_required
                    127.0.0.1, false, '',    X-Forwarded-For: 1.2.3.4, token_required, token_required
                    127.0.0.1, false, admin, Host: proxy.example,      allowed,        allowed
                    192.0.2.1, false, '',    Host: localhost,          tls_required,   tls_required
                    192.0.2.1, false, admin, Host: web1,               tls_required,   tls_required
                    192.0.2.1, true,  '',    Host: localhost,          token_required, token_required
                    192.0.2.1, true,  '',    Cookie: token=admin,      token_required, token_required
                    192.0.2.1, true,  wrong, Host: web1,               wrong_token,    wrong_token
                    192.0.2.1, true,  read,  Host: web1,               allowed,        read_only
                    192.0.2.1, true,  admin, Host: web1,               allowed,        allowed
                    """)
    void eachRouteAdmitsOnlyItsClients(String ip, boolean tls, String token, String header, String read, String write) {
        Map<String, String> expected =
                Map.of("public", "allowed", "read", read, "write", write, "socket", "socket_only");
        String authorization = token.isEmpty() ? "Accept: */*" : "Authorization: Bearer " + token;

        for (Operation operation : OpenApi.operations()) {
            assertThat(outcome(operation, ip, tls, authorization, header))
                    .as(operation.name())
                    .isEqualTo(expected.get(operation.permission()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"https://evil.org", "http://localhost:8000", "null"})
    void noRouteAdmitsAForeignOrigin(String origin) {
        for (Operation operation : OpenApi.operations()) {
            assertThat(outcome(operation, "127.0.0.1", false, ADMIN, "Origin: " + origin))
                    .as(operation.name())
                    .isEqualTo("foreign_origin");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'apply', 'configuration': '{}'",
                "'server add', 'server': 'a', 'address': '10.0.0.9'",
                "'server remove', 'server': 'a'",
                "'data add', 'system': 'ip', 'data': ['a']",
                "'data remove', 'system': 'ip', 'data': ['a']",
                "'key add'",
                "'key use', 'key': 'a'",
                "'key remove', 'key': 'a'"
            })
    void theAdminTokenChangesNoConfigurationOrKey(String command) {
        String body = ("{'command': " + command + "}").replace('\'', '"');

        Exchange answer = send("127.0.0.1", false, Exchange.request("POST /v1/orders", body, ADMIN));

        assertThat(answer.member("code")).isEqualTo("socket_only");
        assertThat(calls).isEmpty();
    }

    @Test
    void strangersLearnOnlyTheVerdict() {
        assertThat(send("192.0.2.1", false, Exchange.request("GET /health", "")).body())
                .isEqualToIgnoringWhitespace("{\"health\": \"degraded\"}");
        assertThat(send("192.0.2.1", false, Exchange.request("GET /health/ip/192.168.0.1", ""))
                        .body())
                .isEqualToIgnoringWhitespace("{\"here\": \"failed\"}");
    }

    @ParameterizedTest
    @CsvSource({
        "/v1/whoami, wrong, 1",
        "/health, wrong, 1",
        "/v1/whoami, '', 0",
        "/v1/config, read, 0",
        "/health, admin, 0"
    })
    void onlyAWrongTokenIsCounted(String path, String token, long count) {
        send("192.0.2.1", true, Exchange.request("GET " + path, "", "Authorization: Bearer " + token));

        assertThat(wrongTokens.count()).isEqualTo(count);
    }

    private String outcome(Operation operation, String ip, boolean tls, String... headers) {
        calls.clear();
        Exchange answer = send(ip, tls, Exchange.request(operation.exampleLine(), operation.exampleBody(), headers));
        operation.assertDescribes(answer);
        if (answer.status() != 401 && answer.status() != 403) {
            return "allowed";
        }
        assertThat(calls).as(operation.name()).isEmpty();
        return answer.member("code");
    }

    private Exchange send(String ip, boolean tls, String request) {
        return Exchange.parse(
                new FakeConnection(Connections.ofTcp(service, () -> TOKENS, tls, wrongTokens), ip).send(request));
    }
}
