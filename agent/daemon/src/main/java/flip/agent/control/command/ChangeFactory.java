package flip.agent.control.command;

import static flip.agent.os.ShellQuoting.flip;

import flip.agent.api.AdminCommand;
import flip.agent.api.AdminCommand.AddData;
import flip.agent.api.AdminCommand.AddKey;
import flip.agent.api.AdminCommand.AddServer;
import flip.agent.api.AdminCommand.Apply;
import flip.agent.api.AdminCommand.Ban;
import flip.agent.api.AdminCommand.Drain;
import flip.agent.api.AdminCommand.Failback;
import flip.agent.api.AdminCommand.Pause;
import flip.agent.api.AdminCommand.RemoveData;
import flip.agent.api.AdminCommand.RemoveKey;
import flip.agent.api.AdminCommand.RemoveServer;
import flip.agent.api.AdminCommand.Resume;
import flip.agent.api.AdminCommand.Unban;
import flip.agent.api.AdminCommand.Undrain;
import flip.agent.api.AdminCommand.UseKey;
import flip.agent.api.BadRequestException;
import flip.agent.api.CommandRequest;
import flip.agent.api.Selection;
import flip.agent.config.AgreedSpecReader;
import flip.agent.config.ConfigDifferences;
import flip.agent.config.ConfigEdit;
import flip.agent.config.Durations;
import flip.agent.config.json.Json;
import flip.agent.config.json.Problems;
import flip.agent.config.json.SourcePosition;
import flip.agent.control.change.ClusterValidator;
import flip.agent.control.change.HostValidator;
import flip.agent.control.change.PlannedChange;
import flip.agent.control.file.LocalConfigFile;
import flip.agent.control.keys.ClusterKeys;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Constraint;
import flip.systems.catalog.Constraint.Kind;
import flip.systems.catalog.RefusedChangeException;
import flip.systems.catalog.SystemSpec;
import flip.systems.command.ConfigFilePolicy.ApplyDecision;
import flip.systems.command.RollingDrain;
import flip.systems.placement.DocumentDraft;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Turns one command into a change of the document in force. A wrong field is a {@link BadRequestException}. Any other
 * refusal is a {@link RefusedChangeException} with a sentence for the operator.
 */
final class ChangeFactory {
    private static final String SERVER = "server";
    private static final String DATA = "data";
    private static final String CONFIGURATION = "configuration";

    private final CommandRequest request;
    private final Agreed agreed;
    private final String author;
    private final HostValidator host;
    private final UndoFiles undoFiles;
    private final ClusterValidator validator;
    private final ClusterKeys keys;
    private final LocalConfigFile ownFile;
    private final DocumentDraft draft;

    ChangeFactory(
            CommandRequest request,
            Agreed agreed,
            String author,
            HostValidator host,
            ClusterValidator validator,
            ClusterKeys keys,
            LocalConfigFile ownFile) {
        this.request = request;
        this.agreed = agreed;
        this.author = author;
        this.host = host;
        undoFiles = new UndoFiles(host.settings().dataDir());
        this.validator = validator;
        this.keys = keys;
        this.ownFile = ownFile;
        draft = new DocumentDraft(agreed.clusterSpec(), agreed.view());
    }

    PlannedChange make() {
        AdminCommand command = request.command();
        if (command instanceof Drain it) {
            return drain(it);
        } else if (command instanceof Undrain it) {
            return undrain(server(it.server()));
        } else if (command instanceof AdminCommand.Move it) {
            return move(it);
        } else if (command instanceof Failback it) {
            return failback(it);
        } else if (command instanceof Ban it) {
            return ban(it);
        } else if (command instanceof Unban it) {
            return unban(it);
        } else if (command instanceof Pause it) {
            return pause(it);
        } else if (command instanceof Resume) {
            return resume();
        } else if (command instanceof Apply it) {
            return apply(it);
        } else if (command instanceof AddServer it) {
            return addServer(it);
        } else if (command instanceof RemoveServer it) {
            return removeServer(server(it.server()));
        } else if (command instanceof AddData it) {
            return data(it.system(), it.data(), true);
        } else if (command instanceof RemoveData it) {
            return data(it.system(), it.data(), false);
        } else if (command instanceof AddKey it) {
            return keys.add(it, request.dryRun(), agreed, draft);
        } else if (command instanceof UseKey it) {
            return keys.use(it, agreed, draft);
        } else if (command instanceof RemoveKey it) {
            return keys.remove(it, agreed, draft);
        }
        throw new AssertionError(request.name() + " is no single change");
    }

    // The configuration.

    private PlannedChange apply(Apply command) {
        ClusterSpec file = checked("the configuration", command.configuration());
        String text = file.configuration().text();
        ApplyDecision decision = ownFile.decideApply(file, agreed);
        List<String> warnings = new ArrayList<>();
        if (decision.isManualChange()) {
            if (request.dryRun()) { // A pipeline may try its file before it installs it.
                whyNoCommands().ifPresent(warnings::add);
            } else {
                requireCommandsAllowed();
            }
        }
        if (!decision.undone().isEmpty()) {
            String warning = "the file undoes changes that were made by command: "
                    + ConfigDifferences.sentence(decision.undone());
            if (!command.force()) {
                throw new RefusedChangeException(warning
                        + ". Add them to the file; `flip config --diff FILE` shows them. To undo them, add --force");
            }
            warnings.add(warning);
        }
        ClusterSpec next = validated(new ConfigEdit(text), file.configuration().version());
        return new PlannedChange(
                decision.applyTo(draft, next),
                decision.changed().isEmpty()
                        ? "the file has the changes that were made by command"
                        : "the configuration is replaced",
                decision.changed().isEmpty() || new ConfigEdit(text).isManagedByFile()
                        ? ""
                        : undoFiles.command(agreed.revision()),
                "",
                ConfigDifferences.lines(agreed.text(), text),
                warnings);
    }

    private Optional<String> whyNoCommands() {
        return edit().isManagedByFile()
                ? Optional.of(
                        "this cluster has \"managed_by_file\": true. Change the file at its source, install it as %s, and run `%s`"
                                .formatted(
                                        ownFile.path(),
                                        flip("apply", ownFile.path().toString())))
                : Optional.empty();
    }

    private void requireCommandsAllowed() {
        Optional<String> why = whyNoCommands();
        if (why.isPresent()) {
            throw new RefusedChangeException(why.get());
        }
    }

    private PlannedChange addServer(AddServer command) {
        String id = command.server();
        if (agreed.clusterSpec()
                .configuration()
                .roster()
                .find(inField(SERVER, () -> new ServerId(id)))
                .isPresent()) {
            throw new BadRequestException(SERVER, "there is a server " + id + " already");
        }
        List<String> named = inField(
                "systems",
                () -> command.systems().stream()
                        .map(it -> Selection.system(agreed.clusterSpec(), it).name())
                        .toList());
        boolean votes = !command.noVote();
        if (command.arbiter() && !(named.isEmpty() && votes)) {
            throw new BadRequestException("arbiter", "an arbiter votes, and carries no system");
        }
        List<String> systems = named.isEmpty() && !command.arbiter()
                ? agreed.clusterSpec().systems().keySet().asList()
                : named;
        String hint = "It joins when its agent runs: `flip config --save`, then copy this server's file"
                + (agreed.clusterSpec().revision().keyIds().isEmpty() ? "" : " and " + keys.file())
                + " to it, without an `id` or a `bind`";
        return configure(
                inField("address", () -> edit().addServer(id, command.address(), systems, votes)),
                id + " is added",
                flip(SERVER, "remove", id),
                hint);
    }

    private PlannedChange removeServer(String id) {
        PlannedChange change = configure(
                edit().removeServer(id),
                id + " is removed",
                undoFiles.command(agreed.revision()),
                "Stop its agent, if that runs");
        draft.requireSuccessors(draft.build(author, change.summary()));
        return change;
    }

    private PlannedChange data(String named, List<String> data, boolean adds) {
        SystemSpec spec = Selection.system(agreed.clusterSpec(), named);
        String system = spec.name();
        if (data.isEmpty()) {
            throw new BadRequestException(DATA, "data must name at least one datum");
        }
        if (adds) {
            refuseSecondGroup(spec, data);
        }
        String what = ConfigDifferences.sentence(data) + (data.size() == 1 ? " is " : " are ");
        String undo = flip(Stream.concat(Stream.of("data", "remove", system), data.stream())
                .toArray(String[]::new));
        return adds
                ? configure(edit().addData(system, data), what + "added to " + system, undo, "")
                : configure(
                        inField(DATA, () -> edit().removeData(system, data)),
                        what + "removed from " + system,
                        undoFiles.command(agreed.revision()),
                        "");
    }

    /** Steps that were written for one owner, such as a promotion, must not get two by surprise. */
    private static void refuseSecondGroup(SystemSpec spec, List<String> data) {
        int groups = spec.groups().size();
        long added = data.stream().filter(it -> spec.groupOf(it).isEmpty()).count();
        if (spec.kind() == SystemSpec.Kind.SHARD && spec.steps().size() > 1 && groups <= 1 && groups + added > 1) {
            throw new RefusedChangeException("system "
                    + spec.name()
                    + " would run its scripts or job on two servers at once."
                    + " To keep its data together, give it \"type\": \"singleton\", or put them into one \"group\"."
                    + " To spread them, list them in \"data\". Edit the file, and run `flip apply`");
        }
    }

    private ConfigEdit edit() {
        return new ConfigEdit(agreed.text());
    }

    private PlannedChange configure(ConfigEdit edit, String summary, String undo, String hint) {
        requireCommandsAllowed();
        ClusterSpec next = validated(edit, 0);
        String text = next.configuration().text();
        return new PlannedChange(
                draft.configureManually(next, ConfigDifferences.paths(agreed.text(), text)),
                summary,
                undo,
                hint,
                ConfigDifferences.lines(agreed.text(), text));
    }

    /** Gives a configuration its version, and has all servers check it. */
    private ClusterSpec validated(ConfigEdit edit, long leastVersion) {
        long version = Math.max(agreed.fileVersion() + 1, leastVersion);
        ClusterSpec next =
                checked("the new configuration", edit.version(version).text());
        validator.validate(agreed, next).ifPresent(why -> {
            throw new RefusedChangeException("the new configuration " + why);
        });
        return next;
    }

    /** Checks a text that the operator has not seen, so an error names no line. */
    private ClusterSpec checked(String name, String text) {
        Problems problems = new Problems(name, text, false);
        try {
            return new AgreedSpecReader(host.self()).check(problems);
        } catch (IllegalArgumentException e) {
            List<String> errors = problems.all().stream()
                    .filter(it -> it.isError())
                    .map(it -> it.what()
                            + " ("
                            + it.position().path()
                            + ")"
                            + (it.remedy().contains(" line ") ? "" : ". " + it.remedy()))
                    .toList();
            throw new BadRequestException(
                    fieldOf(problems), ConfigDifferences.sentence(errors).strip());
        }
    }

    /** Field of the request that has caused these problems of the configuration. */
    private String fieldOf(Problems problems) {
        AdminCommand command = request.command();
        if (command instanceof Apply) {
            return CONFIGURATION;
        }
        if (command instanceof AddData || command instanceof RemoveData) {
            return DATA;
        }
        return problems.all().stream()
                        .anyMatch(it -> it.isError() && it.position().path().matches(".*\\.(ip|port)\\b.*"))
                ? "address"
                : SERVER;
    }

    // The orders.

    private PlannedChange drain(Drain command) {
        String id = server(command.server());
        RollingDrain.withoutSteps(draft, id);
        return give(
                new Constraint(Kind.DRAIN, id, "", "", note(command.duration(), command.reason())),
                command.duration(),
                flip("undrain", id));
    }

    private PlannedChange undrain(String id) {
        boolean wasDrained = draft.removeIf(it -> it.drains(id)).hasOtherConstraintsOrKeys();
        String state = agreed.view().isUp(new ServerId(id))
                ? " is back in service"
                : " is no longer drained, but it is not up";
        return new PlannedChange(draft, id + (wasDrained ? state : " is not drained"), flip("drain", id));
    }

    private PlannedChange move(AdminCommand.Move command) {
        String id = server(command.server());
        Selection what = select(command.system(), command.datum());
        return give(
                new Constraint(
                        Kind.MOVE, id, what.systemName(), what.group(), note(command.duration(), command.reason())),
                command.duration(),
                moveInForce(what).orElse(flip("failback", what.systemName(), what.datum())));
    }

    /** The command that repeats the operator's present move of a group. */
    private Optional<String> moveInForce(Selection what) {
        return what.groups().get(0).constraints().stream()
                .filter(it -> it.kind() == Kind.MOVE)
                .map(it -> flip("move", what.systemName(), what.datum(), it.server()))
                .findFirst();
    }

    private PlannedChange failback(Failback command) {
        if (command.system().isEmpty() && command.datum().isEmpty()) {
            return failbackSystem("");
        }
        Selection what = select(command.system(), command.datum());
        return what.group().isEmpty() ? failbackSystem(what.systemName()) : failbackGroup(what);
    }

    private PlannedChange failbackSystem(String system) {
        return give(new Constraint(Kind.FAILBACK, "", system, "", note("", "")), "", "");
    }

    private PlannedChange failbackGroup(Selection what) {
        String system = what.systemName();
        View view = agreed.view();
        Optional<ServerId> home = what.groups().get(0).preferenceList().stream().findFirst();
        if (!what.spec().isFollower()
                && home.filter(it -> view.fitness(it, system) == Fitness.WAITING
                                || view.isStandby(it, system)
                                || view.isExcluded(it, system, what.group()))
                        .isPresent()) {
            throw new RefusedChangeException("its home %s cannot take %s back now: `%s` says why"
                    .formatted(home.get(), what.label(), flip("explain", system, what.datum())));
        }
        draft.removeIf(it -> it.isMove() && it.concerns(system, what.group()));
        return new PlannedChange(
                draft,
                draft.hasOtherConstraintsOrKeys()
                        ? "the move of " + what.label() + " has ended"
                        : what.label() + " is not moved by hand",
                moveInForce(what).orElse(""));
    }

    private PlannedChange ban(Ban command) {
        String id = server(command.server());
        Selection what = select(command.system(), command.datum());
        return give(
                new Constraint(
                        Kind.BAN, id, what.systemName(), what.group(), note(command.duration(), command.reason())),
                command.duration(),
                flip("unban", id, what.systemName(), what.datum()));
    }

    private PlannedChange unban(Unban command) {
        String id = server(command.server());
        Selection what = select(command.system(), command.datum());
        String system = what.systemName();
        String group = what.group();
        List<Constraint> bans = agreed.clusterSpec().revision().constraints().stream()
                .filter(it -> it.kind() == Kind.BAN
                        && it.server().equals(id)
                        && it.system().equals(system))
                .toList();
        if (!group.isEmpty() && bans.stream().anyMatch(it -> it.group().isEmpty())) {
            throw new RefusedChangeException(
                    "%s is banned from all of %s: `%s` ends that".formatted(id, system, flip("unban", id, system)));
        }
        draft.removeIf(it -> bans.contains(it) && (group.isEmpty() || it.group().equals(group)));
        return new PlannedChange(
                draft,
                draft.hasOtherConstraintsOrKeys()
                        ? id + " may hold " + what.label() + " again"
                        : id + " is not banned from " + what.label(),
                flip("ban", id, system, what.datum()));
    }

    private PlannedChange pause(Pause command) {
        PlannedChange change = give(
                new Constraint(Kind.PAUSE, "", "", "", note(command.duration(), command.reason())),
                command.duration(),
                flip("resume"));
        return new PlannedChange(draft, change.summary(), change.undo(), "Nothing fails over meanwhile", List.of());
    }

    private PlannedChange resume() {
        return new PlannedChange(
                draft.removeIf(it -> it.kind() == Kind.PAUSE),
                agreed.clusterSpec().revision().isPaused() ? "the pause has ended" : "flip is not paused",
                flip("pause"));
    }

    private PlannedChange give(Constraint order, String duration, String undo) {
        String reason = order.note().reason();
        String summary = order.sentence(agreed.clusterSpec().systems().values())
                + (duration.isEmpty() ? "" : " for " + duration)
                + (reason.isEmpty() ? "" : " (" + reason + ")");
        return new PlannedChange(draft.add(order), summary, undo);
    }

    // The fields.

    private Constraint.Metadata note(String duration, String reason) {
        long now = System.currentTimeMillis();
        long until = duration.isEmpty() ? 0 : now + duration(duration).toMillis();
        return inField("reason", () -> new Constraint.Metadata(author, now, until, reason));
    }

    private static Duration duration(String written) {
        String error = written + " is no duration of up to 30 days: write 30s, 10m, 2h or 7d";
        return Durations.of(new Json.TextNode(SourcePosition.WHOLE, written))
                .filter(it -> !it.isZero())
                .orElseThrow(() -> new BadRequestException("for", error));
    }

    private String server(String id) {
        Set<ServerId> all = agreed.clusterSpec().configuration().roster().ids();
        if (all.stream().noneMatch(it -> it.value().equals(id))) {
            throw new BadRequestException(SERVER, "there is no server " + id + "; the servers are " + all);
        }
        return id;
    }

    private Selection select(String system, String datum) {
        return Selection.of(agreed.clusterSpec(), system, datum);
    }

    /** Blames a field for a value that is refused. */
    private static <T> T inField(String field, Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw new BadRequestException(field, String.valueOf(e.getMessage()));
        }
    }
}
