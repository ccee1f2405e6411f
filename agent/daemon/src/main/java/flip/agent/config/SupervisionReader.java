package flip.agent.config;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import flip.agent.config.json.Json;
import flip.agent.config.json.ProblemText;
import flip.agent.os.HostSyntax;
import flip.membership.protocol.Fitness;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.HealthCheck.Kind;
import flip.systems.catalog.Program;
import flip.systems.catalog.RunAs;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import flip.systems.election.ElectionLimits;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Reads the checks, the job and the hooks of one system. */
final class SupervisionReader {
    /** Most health checks of a system. Each takes up to three threads. */
    private static final int MAX_CHECKS = 32;

    private static final Duration MIN_DURATION = Duration.ofMillis(10);

    private final JsonFields fields;

    SupervisionReader(JsonFields fields) {
        this.fields = fields;
    }

    Supervision read(SystemSpec.Kind kind) {
        if (kind == SystemSpec.Kind.REPLICATE && !failback().equals(FailbackPolicy.IMMEDIATE)) {
            fields.refuse(
                    "failback",
                    "failback does not apply to a replicated system, because nothing moves in it",
                    "Remove it.");
        }
        Supervision defaults = Supervision.NONE;
        ImmutableMap<String, String> restarts = Maps.toMap(List.of("always", "on-failure", "never"), it -> it);
        Supervision written = new Supervision(
                health(),
                new Supervision.Ownership(
                        fields.choice("when_all_fail", ImmutableMap.of("keep", false, "release", true))
                                .orElse(false),
                        failback(),
                        Optional.empty()),
                new Supervision.Verification(
                        program(fields, "check"),
                        fields.duration("check_interval", MIN_DURATION)
                                .orElse(defaults.verification().interval()),
                        fields.flag("ping_check").orElse(defaults.verification().ping())),
                new Supervision.Job(
                        program(fields, "run"),
                        fields.choice("restart", restarts).orElse(defaults.job().restart())),
                new Supervision.Hooks(program(fields, "change"), program(fields, "notify")),
                new Supervision.Fencing(
                        fence(),
                        fields.duration("fence_timeout", MIN_DURATION)
                                .orElse(defaults.fence().timeout())),
                new Supervision.Execution(scriptTimeout(), user(fields, List.of("alive", "check", "run"))),
                fields.duration("linger", Duration.ZERO).orElse(defaults.linger()));
        return follow(kind).map(written::following).orElse(written);
    }

    private Optional<Duration> scriptTimeout() {
        if (fields.has("script_timeout") && !fields.has("alive")) {
            fields.problems()
                    .ineffective(
                            fields.position("script_timeout"),
                            "script_timeout is only for \"alive\" and \"down\"",
                            "Remove it, or write \"timeout\".");
        }
        return fields.duration("script_timeout", MIN_DURATION);
    }

    private Optional<String> follow(SystemSpec.Kind kind) {
        String remedy = "Write the path of an election, such as \"/db\".";
        Optional<String> path = fields.text("follow", remedy);
        if (path.isEmpty()) {
            return path;
        }
        if (!ElectionLimits.isPath(path.get())) {
            fields.refuse(
                    "follow",
                    "follow must have 1 to %d visible ASCII characters, unlike %s"
                            .formatted(ElectionLimits.MAX_PATH_LENGTH, ProblemText.quoted(path.get())),
                    remedy);
        }
        if (kind == SystemSpec.Kind.REPLICATE) {
            fields.refuse(
                    "follow",
                    "a replicated system is on every server, so it cannot follow a leader",
                    "Remove \"follow\" or \"type\".");
        }
        requireForFollow("no_quorum_policy", "stop", "a server without a lease has no leader");
        requireForFollow("when_all_fail", "release", "only a healthy leader holds the system");
        requireForFollow("failback", "auto", "the system goes to each new leader at once");
        return path;
    }

    private void requireForFollow(String key, String implied, String reason) {
        if (fields.object()
                .find(key)
                .flatMap(Json::scalar)
                .filter(it -> !it.equals(implied))
                .isPresent()) {
            fields.refuse(
                    key,
                    "with \"follow\", %s must be %s: %s".formatted(key, implied, reason),
                    "Remove \"" + key + "\".");
        }
    }

    private FailbackPolicy failback() {
        Optional<Json> value = fields.object().find("failback");
        String word = value.flatMap(Json::scalar).orElse("");
        if (value.isEmpty() || word.equals("auto")) {
            return FailbackPolicy.IMMEDIATE;
        }
        if (word.equals("manual")) {
            return FailbackPolicy.MANUAL;
        }
        Optional<Duration> wait = Durations.of(value.get());
        if (wait.isEmpty()) {
            fields.refuse(
                    "failback",
                    "failback must be auto, manual or a duration, not " + ProblemText.shown(value.get()),
                    "Write \"5 min\", for instance.");
        }
        if (value.get() instanceof Json.NumberNode && word.matches("[1-9]\\d{0,2}")) {
            fields.problems()
                    .warning(
                            value.get().position(),
                            "this failback is in milliseconds",
                            "Write \"" + word + " s\" for seconds.");
        }
        return new FailbackPolicy.Automatic(wait.orElse(Duration.ZERO));
    }

    private Program fence() {
        if (fields.has("fence") && !fields.has("fence_timeout")) {
            fields.refuse(
                    "fence",
                    "a fence needs a \"fence_timeout\", after which flip carries on even if fencing has"
                            + " not succeeded",
                    "Write \"fence_timeout\": \"60 s\". If a split brain is worse for you than"
                            + " downtime, write a longer time, up to \"30 d\".");
        }
        return program(fields, "fence");
    }

    private ImmutableList<HealthCheck> health() {
        ImmutableList<Json> items = fields.items("health", "Write [{\"tcp\": \"127.0.0.1:80\"}].");
        if (items.size() > MAX_CHECKS) {
            fields.refuse(
                    "health",
                    "a system can have at most " + MAX_CHECKS + " health checks",
                    "Combine some of them in one command.");
        }
        ImmutableList.Builder<HealthCheck> checks = ImmutableList.builder();
        for (Json item : items) {
            JsonFields.of(item, ConfigKeys.HEALTH_CHECK, fields.problems())
                    .flatMap(this::check)
                    .ifPresent(checks::add);
        }
        return checks.build();
    }

    private Optional<HealthCheck> check(JsonFields check) {
        List<Kind> kinds =
                Arrays.stream(Kind.values()).filter(it -> check.has(it.key())).toList();
        if (kinds.size() != 1) {
            check.problems()
                    .error(
                            check.object().position(),
                            "a health check needs exactly one kind, not " + kinds.size(),
                            "The kinds are "
                                    + ProblemText.list(Arrays.stream(Kind.values())
                                            .map(Kind::key)
                                            .toList())
                                    + ".");
            return Optional.empty();
        }
        Kind kind = kinds.get(0);
        Duration interval = check.duration("interval", MIN_DURATION).orElse(Duration.ofSeconds(1));
        Duration timeout = check.duration("timeout", MIN_DURATION).orElse(interval);
        if (check.has("exists") && kind != Kind.FILE) {
            check.refuse("exists", "\"exists\" applies only to a \"file\" check", "Remove it.");
        }
        return Optional.of(new HealthCheck(
                kind,
                kind == Kind.COMMAND ? program(check, "command").words() : ImmutableList.of(target(check, kind)),
                check.flag("exists").orElse(true),
                interval,
                timeout,
                check.integer("rise", 1, 1000).orElse(2L).intValue(),
                check.integer("fall", 1, 1000).orElse(3L).intValue(),
                failure(check),
                role(check),
                check.integer("penalty", 1, HealthCheck.MAX_PENALTY).orElse(0L).intValue(),
                HttpOptionsReader.read(check),
                user(check, List.of("command"))));
    }

    /** Reads "user", which needs one of the keys that name a program. */
    private static Optional<RunAs> user(JsonFields of, List<String> programKeys) {
        String remedy = "Write \"name\" or \"name:group\".";
        Optional<String> text = of.text("user", remedy);
        Optional<RunAs> user = text.flatMap(RunAs::parse);
        if (text.isPresent() && user.isEmpty()) {
            of.refuse("user", ProblemText.quoted(text.get()) + " is not a valid user name", remedy);
        } else if (user.isPresent() && programKeys.stream().noneMatch(of::has)) {
            of.refuse(
                    "user",
                    "nothing here would run as this user",
                    "Write it on a \"command\" check, or on a system with alive, check or run.");
        }
        return user;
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

    private static String target(JsonFields check, Kind kind) {
        String remedy = switch (kind) {
            case HTTP -> "Write a URL without a user, such as \"http://127.0.0.1/healthz\".";
            case TCP -> "Write a host and a port, such as \"127.0.0.1:443\" or \"[::1]:443\".";
            case PING -> "Write an address, such as \"10.0.0.1\".";
            case FILE -> "Write an absolute path.";
            case PROCESS, COMMAND, INTERFACE, PLUGIN -> "Write its name, without a directory.";
        };
        Optional<String> target = check.text(kind.key(), remedy);
        if (target.isPresent() && !isTarget(kind, target.get())) {
            check.refuse(
                    kind.key(),
                    ProblemText.quoted(HealthCheck.withoutSecrets(target.get())) + " cannot be checked by \""
                            + kind.key() + "\"",
                    remedy);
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

    /** Reads the program that a key names, and refuses one that cannot be run. */
    static Program program(JsonFields of, String key) {
        Optional<Json> value = of.object().find(key);
        if (value.isEmpty()) {
            return Program.NONE;
        }
        Program program = program(value.get());
        if (!program.isPresent()
                || program.name().isEmpty()
                || !ResourceAgentReader.isScript(program.name())
                || program.toString().contains("\0")) {
            of.refuse(
                    key,
                    key + " must begin with the name of a script or an absolute path",
                    "Write a string, or a list of strings.");
        } else if (CharMatcher.anyOf("\"'|&;<>$`")
                .matchesAnyOf(value.get().scalar().orElse(""))) {
            of.refuse(
                    key,
                    "flip does not use a shell to run " + key
                            + ", so quotes and | & ; < > $ would have no special meaning",
                    "Write a list of words, such as [\"/bin/sh\", \"-c\", \"...\"].");
        }
        return program;
    }

    /** Reads a list of words, or a text with blanks between them. Anything else has no words. */
    static Program program(Json value) {
        if (value instanceof Json.TextNode text) {
            return new Program(
                    ImmutableList.copyOf(Splitter.on(' ').omitEmptyStrings().split(text.value())));
        }
        return value instanceof Json.ArrayNode list && list.items().stream().allMatch(Json.TextNode.class::isInstance)
                ? new Program(list.items().stream()
                        .flatMap(it -> it.scalar().stream())
                        .collect(ImmutableList.toImmutableList()))
                : Program.NONE;
    }

    /** The values of a system that name programs. */
    static List<Json> programs(Json.ObjectNode system) {
        List<Json> values = checks(system, Kind.COMMAND);
        for (String key : List.of("check", "run", "change", "notify", "fence")) {
            system.find(key).ifPresent(values::add);
        }
        return values;
    }

    /** The targets of the health checks of one kind. */
    static List<Json> checks(Json.ObjectNode system, Kind kind) {
        return checkValues(system, kind.key());
    }

    /** The values of one key in all health checks. */
    static List<Json> checkValues(Json.ObjectNode system, String key) {
        List<Json> values = new ArrayList<>();
        for (Json check : system.items("health")) {
            check.as(Json.ObjectNode.class).flatMap(it -> it.find(key)).ifPresent(values::add);
        }
        return values;
    }
}
