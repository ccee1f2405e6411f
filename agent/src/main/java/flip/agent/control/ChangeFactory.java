package flip.agent.control;

import static flip.agent.os.ShellQuoting.flip;

import flip.agent.api.CommandRequest;
import flip.agent.api.Explanation;
import flip.agent.config.AgreedSpecReader;
import flip.agent.config.ConfigDifferences;
import flip.agent.config.ConfigEdit;
import flip.agent.config.Durations;
import flip.agent.config.json.Json;
import flip.agent.config.json.Problems;
import flip.agent.config.json.SourcePosition;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Constraint;
import flip.systems.catalog.Constraint.Kind;
import flip.systems.placement.DocumentDraft;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Turns one command into a change of the document in force. A refusal is an {@link
 * IllegalArgumentException} with a sentence for the operator.
 */
final class ChangeFactory {
    private static final String SERVER = "server";
    private static final String SYSTEM = "system";
    private static final String DATUM = "datum";
    private static final String FOR = "for";
    private static final String REASON = "reason";

    private final CommandRequest request;
    private final Agreed agreed;
    private final String author;
    private final HostValidator host;
    private final ClusterValidator validator;
    private final ClusterKeys keys;
    private final DocumentDraft draft;

    ChangeFactory(
            CommandRequest request,
            Agreed agreed,
            String author,
            HostValidator host,
            ClusterValidator validator,
            ClusterKeys keys) {
        this.request = request;
        this.agreed = agreed;
        this.author = author;
        this.host = host;
        this.validator = validator;
        this.keys = keys;
        draft = new DocumentDraft(agreed.clusterSpec(), agreed.view());
    }

    PlannedChange make() {
        String command = request.text("command");
        return switch (command) {
            case "apply" -> apply();
            case "server add" -> addServer();
            case "server remove" -> removeServer();
            case "data add", "data remove" -> data(command.equals("data add"));
            case "drain" -> drain();
            case "undrain" -> undrain();
            case "move" -> move();
            case "failback" -> failback();
            case "ban" -> ban();
            case "unban" -> unban();
            case "pause" -> pause();
            case "resume" -> resume();
            case "key add" -> keys.add(request, agreed, draft);
            case "key use" -> keys.use(request, agreed, draft);
            case "key remove" -> keys.remove(request, agreed, draft);
            default ->
                    throw new IllegalArgumentException(
                            "there is no command "
                                    + command
                                    + "; docs/guides/changes.md lists them");
        };
    }

    // The configuration.

    private PlannedChange apply() {
        request.takes("configuration");
        ClusterSpec file = checked("the configuration", request.text("configuration"));
        ConfigEdit edit = new ConfigEdit(file.configuration().text());
        return configure(
                edit,
                file.configuration().version(),
                "the configuration is replaced",
                host.undoByFile(agreed.revision()),
                "");
    }

    private PlannedChange addServer() {
        request.takes(SERVER, "address", "systems", "arbiter", "no_vote");
        String id = request.text(SERVER);
        List<String> named = request.list("systems");
        boolean votes = !request.flag("no_vote");
        if (request.flag("arbiter") && !(named.isEmpty() && votes)) {
            throw new IllegalArgumentException("an arbiter votes, and carries no system");
        }
        List<String> systems =
                named.isEmpty() && !request.flag("arbiter")
                        ? agreed.clusterSpec().systems().keySet().asList()
                        : named;
        String hint =
                "It joins when its agent runs: `flip config --save`, then copy this server's file"
                        + (agreed.clusterSpec().revision().keyIds().isEmpty()
                                ? ""
                                : " and " + keys.file())
                        + " to it, without an `id` or a `bind`";
        return configure(
                edit().addServer(id, request.text("address"), systems, votes),
                0,
                id + " is added",
                flip(SERVER, "remove", id),
                hint);
    }

    private PlannedChange removeServer() {
        request.takes(SERVER);
        String id = request.text(SERVER);
        PlannedChange change =
                configure(
                        edit().removeServer(id),
                        0,
                        id + " is removed",
                        host.undoByFile(agreed.revision()),
                        "Stop its agent, if that runs");
        draft.requireSuccessors(draft.build(author, change.summary()));
        return change;
    }

    private PlannedChange data(boolean adds) {
        request.takes(SYSTEM, "data");
        String system = request.text(SYSTEM);
        List<String> data = request.list("data");
        if (data.isEmpty()) {
            throw new IllegalArgumentException("data must name at least one datum");
        }
        String what = ConfigDifferences.sentence(data) + (data.size() == 1 ? " is " : " are ");
        String undo =
                flip(
                        Stream.concat(Stream.of("data", "remove", system), data.stream())
                                .toArray(String[]::new));
        return adds
                ? configure(edit().addData(system, data), 0, what + "added to " + system, undo, "")
                : configure(
                        edit().removeData(system, data),
                        0,
                        what + "removed from " + system,
                        host.undoByFile(agreed.revision()),
                        "");
    }

    private ConfigEdit edit() {
        return new ConfigEdit(agreed.text());
    }

    private PlannedChange configure(
            ConfigEdit edit, long leastVersion, String summary, String undo, String hint) {
        long version = Math.max(agreed.fileVersion() + 1, leastVersion);
        ClusterSpec next = checked("the new configuration", edit.version(version).text());
        validator
                .validate(agreed, next)
                .ifPresent(
                        why -> {
                            throw new IllegalArgumentException("the new configuration " + why);
                        });
        List<String> differences =
                ConfigDifferences.lines(agreed.text(), next.configuration().text());
        return new PlannedChange(draft.configure(next), summary, undo, hint, differences);
    }

    /** Checks a text that the operator has not seen, so an error names no line. */
    private ClusterSpec checked(String name, String text) {
        Problems problems = new Problems(name, text, false);
        try {
            return new AgreedSpecReader(host.self()).check(problems);
        } catch (IllegalArgumentException e) {
            List<String> errors =
                    problems.all().stream()
                            .filter(it -> it.isError())
                            .map(
                                    it ->
                                            it.what()
                                                    + " ("
                                                    + it.position().path()
                                                    + ")"
                                                    + (it.remedy().contains(" line ")
                                                            ? ""
                                                            : ". " + it.remedy()))
                            .toList();
            throw new IllegalArgumentException(ConfigDifferences.sentence(errors).strip(), e);
        }
    }

    // The orders.

    private PlannedChange drain() {
        request.takes(SERVER, FOR, REASON);
        String id = request.text(SERVER);
        draft.removeIf(
                it ->
                        it.server().equals(id)
                                && it.note().reason().equals(CommandRequest.DRAIN_STEP));
        return give(Kind.DRAIN, id, "", "", flip("undrain", id));
    }

    private PlannedChange undrain() {
        request.takes(SERVER);
        String id = server();
        draft.removeIf(
                it ->
                        it.server().equals(id)
                                && (it.kind() == Kind.DRAIN
                                        || it.note().reason().equals(CommandRequest.DRAIN_STEP)));
        return new PlannedChange(draft, id + " is not drained", flip("drain", id));
    }

    private PlannedChange move() {
        request.takes(SYSTEM, DATUM, SERVER, FOR, REASON);
        String system = request.text(SYSTEM);
        String group = group(system, request.text(DATUM));
        String undo =
                agreed.clusterSpec().revision().constraints().stream()
                        .filter(it -> it.kind() == Kind.MOVE && it.concerns(system, group))
                        .map(it -> flip("move", system, group, it.server()))
                        .findFirst()
                        .orElse(flip("failback", system, group));
        return give(Kind.MOVE, request.text(SERVER), system, group, undo);
    }

    private PlannedChange failback() {
        request.takes(SYSTEM, DATUM);
        if (request.optional(DATUM).isEmpty()) {
            return give(Kind.FAILBACK, "", request.optional(SYSTEM).orElse(""), "", "");
        }
        String system = request.text(SYSTEM);
        String group = group(system, request.text(DATUM));
        Optional<ServerId> home =
                Explanation.group(Explanation.system(agreed.clusterSpec(), system), group)
                        .preferenceList()
                        .stream()
                        .findFirst();
        if (home.filter(
                        it ->
                                agreed.view().fitness(it, system) == Fitness.WAITING
                                        || agreed.view().isStandby(it, system)
                                        || agreed.view().isExcluded(it, system, group))
                .isPresent()) {
            throw new IllegalArgumentException(
                    "its home "
                            + home.get()
                            + " takes nothing of "
                            + system
                            + " singly now: `"
                            + flip("explain", system, group)
                            + "` says why");
        }
        Optional<Constraint> move =
                agreed.clusterSpec().revision().constraints().stream()
                        .filter(it -> it.kind() == Kind.MOVE && it.concerns(system, group))
                        .findFirst();
        move.ifPresent(it -> draft.removeIf(it::equals));
        return new PlannedChange(
                draft,
                move.isPresent()
                        ? "the move of " + system + "/" + group + " has ended"
                        : system + "/" + group + " is not moved by hand",
                move.map(it -> flip("move", system, group, it.server())).orElse(""));
    }

    private PlannedChange ban() {
        request.takes(SERVER, SYSTEM, DATUM, FOR, REASON);
        String id = request.text(SERVER);
        String system = request.text(SYSTEM);
        String group = request.optional(DATUM).map(it -> group(system, it)).orElse("");
        return give(Kind.BAN, id, system, group, flip("unban", id, system, group));
    }

    /** Without a datum, all bans of the server from that system end. */
    private PlannedChange unban() {
        request.takes(SERVER, SYSTEM, DATUM);
        String id = server();
        String system = Explanation.system(agreed.clusterSpec(), request.text(SYSTEM)).name();
        String group = request.optional(DATUM).map(it -> group(system, it)).orElse("");
        List<Constraint> bans =
                agreed.clusterSpec().revision().constraints().stream()
                        .filter(
                                it ->
                                        it.kind() == Kind.BAN
                                                && it.server().equals(id)
                                                && it.system().equals(system))
                        .toList();
        if (!group.isEmpty() && bans.stream().anyMatch(it -> it.group().isEmpty())) {
            throw new IllegalArgumentException(
                    id
                            + " is banned from all of "
                            + system
                            + ": `"
                            + flip("unban", id, system)
                            + "` ends that");
        }
        draft.removeIf(it -> bans.contains(it) && (group.isEmpty() || it.group().equals(group)));
        return new PlannedChange(
                draft,
                id + " is not banned from " + system + (group.isEmpty() ? "" : "/" + group),
                flip("ban", id, system, group));
    }

    private PlannedChange pause() {
        request.takes(FOR, REASON);
        PlannedChange change = give(Kind.PAUSE, "", "", "", flip("resume"));
        return new PlannedChange(
                draft, change.summary(), change.undo(), "Nothing fails over meanwhile", List.of());
    }

    private PlannedChange resume() {
        request.takes();
        return new PlannedChange(
                draft.removeIf(it -> it.kind() == Kind.PAUSE), "flip is not paused", flip("pause"));
    }

    private PlannedChange give(Kind kind, String server, String system, String group, String undo) {
        long now = System.currentTimeMillis();
        Optional<String> length = request.optional(FOR);
        String reason = request.optional(REASON).orElse("");
        long until = length.map(it -> now + duration(it).toMillis()).orElse(0L);
        Constraint order =
                new Constraint(
                        kind,
                        server,
                        system,
                        group,
                        new Constraint.Metadata(author, now, until, reason));
        String summary =
                order.sentence()
                        + length.map(it -> " for " + it).orElse("")
                        + (reason.isEmpty() ? "" : " (" + reason + ")");
        return new PlannedChange(draft.add(order), summary, undo);
    }

    private static Duration duration(String written) {
        return Durations.of(new Json.TextNode(SourcePosition.WHOLE, written))
                .filter(it -> !it.isZero())
                .orElseThrow(
                        () ->
                                new IllegalArgumentException(
                                        written
                                                + " is no duration of up to 30 days: write 30s, 10m, 2h or 7d"));
    }

    private String server() {
        String id = request.text(SERVER);
        if (agreed.clusterSpec().configuration().roster().find(new ServerId(id)).isEmpty()) {
            throw new IllegalArgumentException(
                    "there is no server "
                            + id
                            + "; the servers are "
                            + agreed.clusterSpec().configuration().roster().ids());
        }
        return id;
    }

    private String group(String system, String datum) {
        return Explanation.group(Explanation.system(agreed.clusterSpec(), system), datum).name();
    }
}
