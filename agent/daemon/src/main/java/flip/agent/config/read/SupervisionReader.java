package flip.agent.config.read;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import flip.agent.config.json.Durations;
import flip.agent.config.json.Json;
import flip.agent.config.json.ProblemText;
import flip.agent.config.json.SecretMask;
import flip.agent.unit.UnitNames;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Program;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import flip.systems.election.ElectionLimits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Reads the supervision of one system, except for its health checks. */
final class SupervisionReader {

    static final Duration MIN_DURATION = Duration.ofMillis(10);

    private final JsonFields fields;

    SupervisionReader(JsonFields fields) {
        this.fields = fields;
    }

    Supervision read(SystemSpec.Kind kind, ImmutableList<HealthCheck> health) {
        if (kind == SystemSpec.Kind.REPLICATE && !failback().equals(FailbackPolicy.IMMEDIATE)) {
            fields.refuse(
                    "failback",
                    "failback does not apply to a replicated system, because nothing moves in it",
                    "Remove it.");
        }
        Supervision defaults = Supervision.NONE;
        ImmutableMap<String, String> restarts = Maps.toMap(List.of("always", "on-failure", "never"), it -> it);
        Optional<Json.ObjectNode> serviceCheck =
                fields.object().find("check").flatMap(it -> it.as(Json.ObjectNode.class));
        Supervision written = new Supervision(
                health,
                new Supervision.Ownership(
                        fields.choice("when_all_fail", ImmutableMap.of("keep", false, "release", true))
                                .orElse(false),
                        failback(),
                        Optional.empty()),
                new Supervision.Verification(
                        serviceCheck.isPresent() ? Program.NONE : checkProgram(),
                        serviceCheck.flatMap(new HealthCheckReader(fields)::readServiceCheck),
                        fields.duration("check_interval", MIN_DURATION)
                                .orElse(defaults.verification().interval()),
                        fields.flag("ping_check").orElse(defaults.verification().ping())),
                new Supervision.Job(
                        ProgramReader.read(fields, "run"),
                        fields.choice("restart", restarts).orElse(defaults.job().restart()),
                        unit()),
                new Supervision.Hooks(ProgramReader.read(fields, "change"), ProgramReader.read(fields, "notify")),
                new Supervision.Fencing(
                        fence(),
                        fields.duration("fence_timeout", MIN_DURATION)
                                .orElse(defaults.fence().timeout())),
                new Supervision.Execution(
                        scriptTimeout(),
                        ProgramReader.user(
                                fields,
                                serviceCheck.isPresent() ? List.of("alive", "run") : List.of("alive", "check", "run"))),
                fields.duration("linger", Duration.ZERO).orElse(defaults.linger()));
        return follow(kind).map(written::following).orElse(written);
    }

    /** Explains the forms of {@code health} and of {@code flip init --check}, which people also try here. */
    private Program checkProgram() {
        Optional<Json> value = fields.object().find("check");
        boolean isUrl = value.flatMap(Json::scalar)
                .filter(it -> it.matches("(?i)(https?|tcp)://.*"))
                .isPresent();
        if (isUrl || fields.object().items("check").stream().anyMatch(Json.ObjectNode.class::isInstance)) {
            fields.refuse(
                    "check",
                    "a check that asks the service must be one object"
                            + (isUrl ? "" : ", without the brackets of a list"),
                    "Write {\"http\": \"http://127.0.0.1:8080/health\"} or {\"tcp\": \"127.0.0.1:8080\"}.");
            return Program.NONE;
        }
        return ProgramReader.read(fields, "check");
    }

    private Optional<String> unit() {
        String remedy = "Write its full name, such as \"nginx.service\", or a template such as \"worker@.service\".";
        Optional<String> unit = fields.text("unit", remedy);
        if (unit.isEmpty()) {
            return unit;
        }
        if (!UnitNames.isSupported(unit.get())) {
            fields.refuse(
                    "unit",
                    "unit must be a service or a mount of systemd, not "
                            + ProblemText.quoted(SecretMask.inProgram(unit.get())),
                    remedy);
        }
        if (fields.has("run")) {
            fields.refuse(
                    "unit", "a system has one job, so it cannot have both \"unit\" and \"run\"", "Remove one of them.");
        } else if (fields.has("restart")) {
            fields.refuse("restart", "restart is only for \"run\"", "Remove it, and write Restart= into the unit.");
        }
        return unit.filter(UnitNames::isSupported);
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
        return ProgramReader.read(fields, "fence");
    }
}
