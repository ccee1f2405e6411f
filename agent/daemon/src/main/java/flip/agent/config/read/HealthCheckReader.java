package flip.agent.config.read;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import flip.agent.config.json.Json;
import flip.agent.config.json.ProblemText;
import flip.agent.config.json.SecretMask;
import flip.agent.config.value.WrittenCluster.WrittenCheck;
import flip.agent.os.HostSyntax;
import flip.membership.protocol.Fitness;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.HealthCheck.Kind;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Reads {@code health} of one system, and a {@code check} that is written like a health check. */
final class HealthCheckReader {
    /** Most health checks of a system. Each takes up to three threads. */
    private static final int MAX_CHECKS = 32;

    /** One failure restarts the service, so it gets as long as a {@code check} that is a program does by default. */
    private static final Duration SERVICE_CHECK_TIMEOUT = Duration.ofSeconds(10);

    private final JsonFields fields;

    HealthCheckReader(JsonFields system) {
        this.fields = system;
    }

    ImmutableList<WrittenCheck> read() {
        ImmutableList<Json> items = fields.items("health", "Write [{\"tcp\": \"127.0.0.1:80\"}].");
        if (items.size() > MAX_CHECKS) {
            fields.refuse(
                    "health",
                    "a system can have at most " + MAX_CHECKS + " health checks",
                    "Combine some of them in one command.");
        }
        ImmutableList.Builder<WrittenCheck> checks = ImmutableList.builder();
        for (Json item : items) {
            JsonFields.of(item, ConfigKeys.HEALTH_CHECK, fields.problems())
                    .flatMap(check -> check(check).map(it -> new WrittenCheck(it, check.positions())))
                    .ifPresent(checks::add);
        }
        return checks.build();
    }

    /** Reads the object in {@code check}. It has no interval and no thresholds of its own. */
    Optional<HealthCheck> readServiceCheck(Json.ObjectNode object) {
        JsonFields check = JsonFields.of(object, ConfigKeys.SERVICE_CHECK, fields.problems())
                .orElseThrow();
        if (check.has("http") == check.has("tcp")) {
            fields.refuse(
                    "check",
                    "a check that is no program needs either \"http\" or \"tcp\"",
                    "Write {\"tcp\": \"127.0.0.1:80\"}, for instance.");
            return Optional.empty();
        }
        Kind kind = check.has("http") ? Kind.HTTP : Kind.TCP;
        Duration timeout =
                check.duration("timeout", SupervisionReader.MIN_DURATION).orElse(SERVICE_CHECK_TIMEOUT);
        return Optional.of(new HealthCheck(
                kind,
                ImmutableList.of(target(check, kind)),
                true,
                timeout,
                timeout,
                1,
                1,
                Fitness.UNFIT,
                false,
                false,
                0,
                HttpOptionsReader.read(check),
                Optional.empty()));
    }

    private Optional<HealthCheck> check(JsonFields check) {
        List<Kind> kinds =
                Arrays.stream(Kind.values()).filter(it -> check.has(it.key())).toList();
        if (kinds.size() != 1) {
            check.problems()
                    .error(
                            check.object().position(),
                            "a health check needs exactly one kind, not " + kinds.size(),
                            "The kinds are " + ProblemText.list(ConfigKeys.HEALTH_CHECK_KINDS) + ".");
            return Optional.empty();
        }
        Kind kind = kinds.get(0);
        Duration interval =
                check.duration("interval", SupervisionReader.MIN_DURATION).orElse(Duration.ofSeconds(1));
        Duration timeout =
                check.duration("timeout", SupervisionReader.MIN_DURATION).orElse(interval);
        if (check.has("exists") && kind != Kind.FILE) {
            check.refuse("exists", "\"exists\" applies only to a \"file\" check", "Remove it.");
        }
        return Optional.of(new HealthCheck(
                kind,
                kind == Kind.COMMAND
                        ? ProgramReader.read(check, "command").words()
                        : ImmutableList.of(target(check, kind)),
                check.flag("exists").orElse(true),
                interval,
                timeout,
                check.integer("rise", 1, 1000).orElse(2L).intValue(),
                check.integer("fall", 1, 1000).orElse(3L).intValue(),
                failure(check),
                role(check),
                authoritative(check),
                check.integer("penalty", 1, HealthCheck.MAX_PENALTY).orElse(0L).intValue(),
                HttpOptionsReader.read(check),
                ProgramReader.user(check, List.of("command"))));
    }

    private static Fitness failure(JsonFields check) {
        Fitness failure = check.choice("then", ImmutableMap.of("release", Fitness.UNFIT, "avoid", Fitness.AVOIDED))
                .orElse(check.has("penalty") ? Fitness.AVOIDED : Fitness.UNFIT);
        if (check.has("penalty") && failure == Fitness.UNFIT) {
            check.refuse(
                    "then",
                    "a check with a penalty only deprioritizes a server, and cannot make it unhealthy",
                    "Remove \"then\" or \"penalty\".");
        }
        return failure;
    }

    private boolean role(JsonFields check) {
        if (!check.flag("role").orElse(false)) {
            return false;
        }
        for (String key : List.of("then", "penalty")) {
            if (check.has(key)) {
                check.refuse(
                        key,
                        "a server whose role check fails is a replica, which holds nothing and is not" + " unhealthy",
                        "Remove \"" + key + "\" or \"role\".");
            }
        }
        if (fields.has("follow")) {
            check.refuse(
                    "role",
                    "a system cannot follow both an election and a role check",
                    "Remove \"follow\" or \"role\".");
        }
        return true;
    }

    private static boolean authoritative(JsonFields check) {
        boolean authoritative = check.flag("authoritative").orElse(false);
        if (authoritative && !check.flag("role").orElse(false)) {
            check.refuse(
                    "authoritative", "only a role check can be authoritative", "Add \"role\": true, or remove it.");
        }
        return authoritative;
    }

    private static String target(JsonFields check, Kind kind) {
        String remedy = switch (kind) {
            case HTTP ->
                "Write a URL that begins with http:// or https:// and has no user, such as \"http://127.0.0.1/healthz\".";
            case TCP -> "Write a host and a port, such as \"127.0.0.1:443\" or \"[::1]:443\".";
            case PING -> "Write an address, such as \"10.0.0.1\".";
            case FILE -> "Write an absolute path.";
            case PROCESS, COMMAND, INTERFACE, PLUGIN -> "Write its name, without a directory.";
        };
        Optional<String> target = check.text(kind.key(), remedy);
        if (target.isPresent() && !isTarget(kind, target.get())) {
            String shown =
                    kind == Kind.PROCESS || kind == Kind.PLUGIN ? SecretMask.inProgram(target.get()) : target.get();
            check.refuse(
                    kind.key(), ProblemText.quoted(shown) + " cannot be checked by \"" + kind.key() + "\"", remedy);
        }
        return target.orElse("");
    }

    private static boolean isTarget(Kind kind, String text) {
        return switch (kind) {
            case HTTP -> text.matches("https?://.*") && isUrl(text);
            case TCP -> text.matches("[^/?#]+:\\d+") && isUrl("tcp://" + text);
            case PING -> HostSyntax.fault(text).isEmpty();
            case FILE -> text.matches("/\\P{Cntrl}+");
            case PROCESS, COMMAND, INTERFACE, PLUGIN -> text.matches("[^/\\p{Cntrl}]+");
        };
    }

    private static boolean isUrl(String text) {
        try {
            URI url = new URI(text);
            return url.getHost() != null && url.getUserInfo() == null && url.getPort() != 0 && url.getPort() <= 65_535;
        } catch (URISyntaxException e) {
            return false;
        }
    }
}
