package flip.agent.control.command;

import static flip.agent.os.ShellQuoting.flip;

import com.google.common.collect.ImmutableList;
import flip.agent.api.AdminCommand;
import flip.agent.api.AdminCommand.AddData;
import flip.agent.api.AdminCommand.AddKey;
import flip.agent.api.AdminCommand.AddServer;
import flip.agent.api.AdminCommand.Apply;
import flip.agent.api.AdminCommand.Drain;
import flip.agent.api.AdminCommand.Failback;
import flip.agent.api.AdminCommand.Pause;
import flip.agent.api.AdminCommand.RemoveData;
import flip.agent.api.AdminCommand.RemoveKey;
import flip.agent.api.AdminCommand.RemoveServer;
import flip.agent.api.AdminCommand.Resume;
import flip.agent.api.AdminCommand.Undrain;
import flip.agent.api.AdminCommand.UseKey;
import flip.agent.api.BadRequestException;
import flip.agent.api.CommandRequest;
import flip.agent.api.Resource;
import flip.agent.api.Selection;
import flip.agent.config.AgreedSpecReader;
import flip.agent.config.ConfigDifferences;
import flip.agent.config.ConfigEdit;
import flip.agent.config.Durations;
import flip.agent.config.HostAddress;
import flip.agent.config.WatchedAddresses;
import flip.agent.config.json.Json;
import flip.agent.config.json.Problems;
import flip.agent.config.json.SourcePosition;
import flip.agent.control.change.ConfigPlan;
import flip.agent.control.change.ConfigPlanner;
import flip.agent.control.change.HostBoot;
import flip.agent.control.change.HostValidator;
import flip.agent.control.change.PlannedChange;
import flip.agent.control.file.LocalConfigFile;
import flip.agent.control.keys.ClusterKeys;
import flip.agent.os.IpAddress;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Order;
import flip.systems.catalog.Order.Kind;
import flip.systems.catalog.RefusedChangeException;
import flip.systems.catalog.SystemSpec;
import flip.systems.command.ConfigPolicy.Trigger;
import flip.systems.command.Risk;
import flip.systems.command.RollingDrain;
import flip.systems.placement.Candidates;
import flip.systems.placement.DocumentDraft;
import flip.systems.placement.Obstacles;
import flip.systems.placement.Placement;
import flip.systems.placement.Primaries;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns one command into a change of the document in force. A wrong field is a {@link BadRequestException}. Any other
 * refusal is a {@link RefusedChangeException} with a sentence for the operator.
 */
final class ChangeFactory {
    private static final String SERVER = "server";
    private static final String DATA = "data";
    private static final String CONFIGURATION = "configuration";

    /** The field {@code for} of an order that lasts until it is undone. */
    private static final String NO_DURATION = "";

    private final CommandRequest request;
    private final Agreed agreed;
    private final String author;
    private final HostValidator host;

    private final ConfigPlanner planner;
    private final ClusterKeys keys;
    private final LocalConfigFile ownFile;
    private final DocumentDraft draft;

    ChangeFactory(
            CommandRequest request,
            Agreed agreed,
            String author,
            HostValidator host,
            ConfigPlanner planner,
            ClusterKeys keys,
            LocalConfigFile ownFile) {
        this.request = request;
        this.agreed = agreed;
        this.author = author;
        this.host = host;

        this.planner = planner;
        this.keys = keys;
        this.ownFile = ownFile;
        draft = new DocumentDraft(agreed.clusterSpec(), agreed.view());
    }

    PlannedChange make() {
        AdminCommand command = request.command();
        if (command instanceof Drain it) {
            return it.forReboot() ? drainForReboot(it) : it.isWhole() ? drain(it) : ban(it);
        } else if (command instanceof Undrain it) {
            return it.system().isEmpty() && it.datum().isEmpty() ? undrain(server(it.server())) : unban(it);
        } else if (command instanceof AdminCommand.Move it) {
            return move(it);
        } else if (command instanceof Failback it) {
            return failback(it);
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
            return addData(it);
        } else if (command instanceof RemoveData it) {
            return removeData(it);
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
        // A pipeline may try its file before it installs it.
        if (!request.dryRun()
                && edit().isManagedByFile()
                && !ownFile.has(file)
                && !ConfigDifferences.paths(agreed.text(), text).isEmpty()) {
            throw managedByFile();
        }
        ConfigPlan plan =
                planner.plan(agreed, file, "the file", command.force() ? Trigger.FORCE : Trigger.APPLY, Set.of());
        if (plan.differences().isEmpty()) {
            return PlannedChange.of(
                    plan, plan.isEmpty() ? "this configuration is already active" : "only the version is raised");
        }
        PlannedChange change = PlannedChange.of(plan, "the configuration is replaced");
        return new ConfigEdit(text).isManagedByFile() ? change : change.undoneByFormerConfiguration();
    }

    private RefusedChangeException managedByFile() {
        return new RefusedChangeException(
                "this cluster has \"managed_by_file\": true. Change the file at its source, install it as %s, and run `flip apply`"
                        .formatted(ownFile.path()));
    }

    private PlannedChange addServer(AddServer command) {
        String id = command.server();
        if (agreed.clusterSpec()
                .configuration()
                .roster()
                .find(inField(SERVER, () -> new ServerId(id)))
                .isPresent()) {
            throw new BadRequestException(
                    SERVER,
                    "there is already a server " + id
                            + ". To change it, edit flip.json and run `flip apply`, or remove the server first");
        }
        List<String> named = inField(
                "systems",
                () -> command.systems().stream()
                        .map(it -> Selection.system(agreed.clusterSpec(), it).name())
                        .toList());
        if (command.arbiter() && (!named.isEmpty() || command.noVote())) {
            throw new BadRequestException(
                    "arbiter", "an arbiter always votes, and cannot hold the addresses or jobs of any system");
        }
        boolean votes = command.arbiter() || (!command.noVote() && edit().hasRoomForVoter());
        List<String> systems = named.isEmpty() && !command.arbiter()
                ? agreed.clusterSpec().systems().keySet().asList()
                : named;
        ConfigPlan plan =
                configure(inField("address", () -> edit().addServer(id, command.address(), systems, votes)), Set.of());
        return PlannedChange.of(
                        plan,
                        id + " is added"
                                + (votes || command.noVote() ? "" : ", without a vote: the cluster has enough voters"))
                .undoneBy(flip(SERVER, "remove", id))
                .withHint("It joins once its agent is running. Run `flip config --save`, then copy this"
                        + " server's flip.json (without `id` and `bind`) and any key_file to it");
    }

    private PlannedChange removeServer(String id) {
        ConfigPlan plan = configure(edit().removeServer(id), Set.of(Risk.Kind.SERVER_REMOVED));
        PlannedChange change = PlannedChange.of(plan, id + " is removed")
                .undoneByFormerConfiguration()
                .withHint("Stop its agent if it is still running");
        change.draft().requireSuccessors(change.draft().build(author, change.summary()));
        return change;
    }

    private PlannedChange addData(AddData command) {
        List<String> data = requireData(command.data());
        SystemSpec spec =
                command.system().isEmpty() ? systemFor(data) : Selection.system(agreed.clusterSpec(), command.system());
        refuseSecondGroup(spec, data);
        String undo = flip(Stream.concat(Stream.of("data", "remove", spec.name()), data.stream())
                .toArray(String[]::new));
        ConfigPlan plan = configure(edit().addData(spec.name(), data), Set.of());
        ClusterSpec next = new AgreedSpecReader(host.self())
                .read(plan.draft().configuration().text());
        HostAddress.gatewayWarnings(agreed.clusterSpec(), next, host.self()).stream()
                .findFirst()
                .ifPresent(it -> {
                    throw new RefusedChangeException(
                            it + ". If it really is to move, add it to flip.json, and run `flip apply`");
                });
        PlannedChange change = PlannedChange.of(plan, subject(data) + "added to " + spec.name())
                .undoneBy(undo);
        // With flip's driver, the reader has refused a name that is no address. With scripts, it accepts any name.
        boolean mayFail = WatchedAddresses.isBuiltIn(spec) && !data.stream().allMatch(ChangeFactory::isAddress);
        return mayFail ? change.withHint("Note that flip's own ip_up accepts only IP addresses") : change;
    }

    /** The only system, or else the only one whose data are of the same kind as these. */
    private SystemSpec systemFor(List<String> data) {
        Map<String, SystemSpec> all = agreed.clusterSpec().systems();
        if (all.containsKey(data.get(0))) {
            throw new BadRequestException(DATA, data.get(0) + " is a system: name what to add after it");
        }
        boolean areAddresses = data.stream().allMatch(ChangeFactory::isAddress);
        List<SystemSpec> fitting = all.values().stream()
                .filter(it -> all.size() == 1 || (Resource.of(it) == Resource.ADDRESS) == areAddresses)
                .toList();
        if (fitting.size() != 1) {
            throw new BadRequestException(
                    "system",
                    all.isEmpty()
                            ? "there is no system yet: add one to flip.json, and run `flip apply`"
                            : "name the system first; the systems are " + all.keySet());
        }
        return fitting.get(0);
    }

    private PlannedChange removeData(RemoveData command) {
        List<String> names = requireData(command.data());
        SystemSpec spec = command.system().isEmpty()
                ? select("", names.get(0)).spec()
                : Selection.system(agreed.clusterSpec(), command.system());
        List<String> data = names.stream().map(it -> idOf(spec, it)).toList();
        ConfigPlan plan =
                configure(inField(DATA, () -> edit().removeData(spec.name(), data)), Set.of(Risk.Kind.DATUM_REMOVED));
        return PlannedChange.of(plan, subject(data) + "removed from " + spec.name())
                .undoneByFormerConfiguration();
    }

    /** Finds the id for a name, in which an operator may have left out the prefix length. */
    private static String idOf(SystemSpec spec, String name) {
        return spec.groups().stream()
                .flatMap(group -> group.data().stream())
                .map(it -> it.id())
                .filter(id -> Selection.matches(name, id))
                .findFirst()
                .orElse(name);
    }

    private static List<String> requireData(List<String> data) {
        if (data.isEmpty()) {
            throw new BadRequestException(DATA, "data must name at least one address or job");
        }
        return data;
    }

    private static boolean isAddress(String datum) {
        return IpAddress.ofDatum(datum).isPresent();
    }

    private static String subject(List<String> data) {
        return ConfigDifferences.sentence(data) + (data.size() == 1 ? " is " : " are ");
    }

    /** Steps that were written for one owner, such as a promotion, must not get two by surprise. */
    private static void refuseSecondGroup(SystemSpec spec, List<String> data) {
        int groups = spec.groups().size();
        long added = data.stream().filter(it -> spec.groupOf(it).isEmpty()).count();
        if (spec.kind() == SystemSpec.Kind.SHARD && spec.steps().size() > 1 && groups <= 1 && groups + added > 1) {
            throw new RefusedChangeException("system "
                    + spec.name()
                    + " would run its scripts or job on two servers at once. To keep its entries"
                    + " together, give it \"type\": \"singleton\", or put them into one \"group\". To"
                    + " spread them, list them in \"data\". Edit flip.json, and run `flip apply`");
        }
    }

    private ConfigEdit edit() {
        return new ConfigEdit(agreed.text());
    }

    /**
     * Plans a command that edits the configuration, such as {@code flip data add}. Such a command has no
     * {@code --force}, so a risk is only a warning.
     *
     * @param requested risks that are the purpose of the command, and need no warning
     */
    private ConfigPlan configure(ConfigEdit edit, Set<Risk.Kind> requested) {
        if (edit.isManagedByFile()) {
            throw managedByFile();
        }
        String name = "the new configuration";
        ClusterSpec next = checked(name, edit.version(agreed.fileVersion() + 1).text());
        return planner.plan(agreed, next, name, Trigger.FORCE, requested);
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
                            + (it.remedyCitesLine() ? "" : ". " + it.remedy()))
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
        return placeOrder(Order.drain(id, metadata(command.duration(), command.reason())), command.duration())
                .undoneBy(flip("undrain", id));
    }

    private PlannedChange drainForReboot(Drain command) {
        String id = server(command.server());
        if (!id.equals(host.self().value())) {
            throw new BadRequestException(
                    SERVER, "only %s itself can ask for its reboot: run the command there".formatted(id));
        }
        if (!command.isWhole() || !command.duration().isEmpty()) {
            throw new BadRequestException(
                    "for_reboot", "a drain for a reboot is for the whole server, and ends by itself");
        }
        return placeOrder(
                        Order.reboot(id, metadata(NO_DURATION, command.reason()).inBoot(HostBoot.id())), NO_DURATION)
                .undoneBy(flip("undrain", id));
    }

    private PlannedChange undrain(String id) {
        boolean wasDrained = draft.removeIf(it -> it.drains(id)).hasOtherOrdersOrKeys();
        String state = agreed.view().isUp(new ServerId(id))
                ? " is back in service"
                : " is no longer drained, but it is not up";
        // A drain of one system or address stays, because a colleague may have ordered it for another reason.
        String rest = agreed.clusterSpec().revision().orders().stream()
                .filter(it -> it.kind() == Kind.BAN && it.server().equals(id))
                .findFirst()
                .map(it -> select(it.system(), it.group()))
                .map(it -> "; its drain of " + it.label() + " stays until `"
                        + flip("undrain", id, it.systemName(), it.datum()) + "`")
                .orElse("");
        PlannedChange change = PlannedChange.of(
                        draft,
                        id
                                + (wasDrained
                                        ? state
                                        : rest.isEmpty() ? " is not drained" : " is not drained as a whole")
                                + rest)
                .undoneBy(flip("drain", id));
        // Data do return if their present owner is in worse health.
        Set<String> moving = draft.moves(draft.build(author, "")).stream()
                .map(it -> it.datum().system())
                .collect(Collectors.toSet());
        List<String> staying = agreed.clusterSpec().systems().values().stream()
                .filter(it -> wasDrained
                        && !moving.contains(it.name())
                        && it.servers().contains(new ServerId(id)))
                .flatMap(it -> whatStays(it, new ServerId(id)).stream())
                .toList();
        return staying.isEmpty()
                ? change
                : change.withHint(String.join(", and ", staying) + " until you run `flip failback`");
    }

    /** Says what would return to an undrained server if the system did not have {@code "failback": "manual"}. */
    private Optional<String> whatStays(SystemSpec spec, ServerId server) {
        if (!spec.supervision().failback().isManual()
                || spec.followsRole()
                || spec.kind() == SystemSpec.Kind.REPLICATE) {
            return Optional.empty();
        }
        if (spec.groups().size() != 1) {
            return Optional.of("The entries of system " + spec.name() + " stay where they are");
        }
        return Obstacles.standInFor(spec, agreed.view(), server)
                .map(it -> spec.groups().get(0).name() + " stays on " + it);
    }

    private PlannedChange move(AdminCommand.Move command) {
        String id = server(command.server());
        Selection what = select(command.system(), command.datum());
        String undo = moveInForce(what)
                .filter(it -> !it.equals(flip("move", what.systemName(), what.datum(), id)))
                .orElse(flip("failback", what.systemName(), what.datum()));
        Order order = new Order(
                Kind.MOVE, id, what.systemName(), what.group(), metadata(command.duration(), command.reason()));
        return placeOrder(order, command.duration()).undoneBy(undo);
    }

    /** The command that repeats the operator's present move of a group. */
    private Optional<String> moveInForce(Selection what) {
        return what.groups().get(0).orders().stream()
                .filter(it -> it.kind() == Kind.MOVE)
                .map(it -> flip("move", what.systemName(), what.datum(), it.server()))
                .findFirst();
    }

    private PlannedChange failback(Failback command) {
        if (command.system().isEmpty() && command.datum().isEmpty()) {
            return placeOrder(Order.failbackOfAll(metadata()), NO_DURATION);
        }
        Selection what = select(command.system(), command.datum());
        return what.group().isEmpty() ? placeFailback(what) : failbackGroup(what);
    }

    private PlannedChange placeFailback(Selection what) {
        return placeOrder(Order.failback(what.systemName(), what.group(), metadata()), NO_DURATION);
    }

    private PlannedChange failbackGroup(Selection what) {
        String system = what.systemName();
        View view = agreed.view();
        DataGroup group = what.groups().get(0);
        Optional<ServerId> home = group.preferenceList().stream().findFirst();
        if (!what.spec().isFollower()
                && home.filter(it -> !view.health(it, system).ready()
                                || !Candidates.health(what.spec(), view, it)
                                        .worst()
                                        .isOk()
                                || Primaries.lacksRole(what.spec(), view, it)
                                || Primaries.stale(what.spec(), view).contains(it)
                                || view.isExcluded(it, system, what.group())
                                || (group.movedTo().isEmpty()
                                        && (!view.isAvailable(it)
                                                || group.blockingOrder(it).isPresent())))
                        .isPresent()) {
            throw new RefusedChangeException("the preferred server %s cannot take %s back now: `%s` says why"
                    .formatted(home.get(), what.label(), flip("why", system, what.datum())));
        }
        List<ServerId> owners = Placement.of(what.spec(), view).getOrDefault(what.group(), ImmutableList.of());
        if (!what.spec().isFollower()
                && group.movedTo().isEmpty()
                && home.filter(it -> !owners.contains(it)).isPresent()) {
            return placeFailback(what);
        }
        draft.removeIf(it -> it.isMove() && it.concerns(system, what.group()));
        PlannedChange change = PlannedChange.of(
                draft,
                draft.hasOtherOrdersOrKeys()
                        ? "the move of " + what.label() + " has ended"
                        : what.label() + " has not been moved with `flip move`");
        return moveInForce(what).map(change::undoneBy).orElse(change);
    }

    private PlannedChange ban(Drain command) {
        String id = server(command.server());
        Selection what = select(command.system(), command.datum());
        Order order = new Order(
                Kind.BAN, id, what.systemName(), what.group(), metadata(command.duration(), command.reason()));
        return placeOrder(order, command.duration()).undoneBy(flip("undrain", id, what.systemName(), what.datum()));
    }

    private PlannedChange unban(Undrain command) {
        String id = server(command.server());
        Selection what = select(command.system(), command.datum());
        String system = what.systemName();
        String group = what.group();
        List<Order> bans = agreed.clusterSpec().revision().orders().stream()
                .filter(it -> it.kind() == Kind.BAN
                        && it.server().equals(id)
                        && it.system().equals(system))
                .toList();
        if (!group.isEmpty() && bans.stream().anyMatch(it -> it.group().isEmpty())) {
            throw new RefusedChangeException(
                    "%s is drained of all of %s: `%s` ends that".formatted(id, system, flip("undrain", id, system)));
        }
        draft.removeIf(it -> bans.contains(it) && (group.isEmpty() || it.group().equals(group)));
        return PlannedChange.of(
                        draft,
                        draft.hasOtherOrdersOrKeys()
                                ? id + " may hold " + what.label() + " again"
                                : id + " is not drained of " + what.label())
                .undoneBy(flip("drain", id, system, what.datum()));
    }

    private PlannedChange pause(Pause command) {
        Order order = Order.pause(metadata(command.duration(), command.reason()));
        return placeOrder(order, command.duration(), "Nothing fails over during the pause")
                .undoneBy(flip("resume"));
    }

    private PlannedChange resume() {
        return PlannedChange.of(
                        draft.removeIf(it -> it.kind() == Kind.PAUSE),
                        agreed.clusterSpec().revision().isPaused() ? "the pause has ended" : "flip is not paused")
                .undoneBy(flip("pause"));
    }

    /**
     * Adds an order to the draft.
     *
     * @param duration as the operator wrote it, or {@link #NO_DURATION}
     */
    private PlannedChange placeOrder(Order order, String duration, String... hints) {
        String reason = order.note().reason();
        String summary = order.sentence(agreed.clusterSpec().systems().values())
                + (duration.isEmpty() ? "" : " for " + duration)
                + (reason.isEmpty() ? "" : " (" + reason + ")");
        boolean losesEnd = duration.isEmpty()
                && agreed.clusterSpec().revision().orders().stream()
                        .anyMatch(it -> order.replaces(it) && it.note().untilMillis() > 0);
        PlannedChange change = PlannedChange.of(draft.add(order), summary);
        for (String hint : hints) {
            change = change.withHint(hint);
        }
        return losesEnd ? change.withHint("It no longer ends by itself: add --for if it should") : change;
    }

    // The fields.

    /** Metadata of an order without an end or a reason. */
    private Order.Metadata metadata() {
        return metadata(NO_DURATION, "");
    }

    private Order.Metadata metadata(String duration, String reason) {
        long now = System.currentTimeMillis();
        long until = duration.isEmpty() ? 0 : now + duration(duration).toMillis();
        return inField("reason", () -> new Order.Metadata(author, now, until, reason));
    }

    private static Duration duration(String written) {
        String error = written + " is not a duration of up to 30 days: write 30s, 10m, 2h or 7d";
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

    /** Computes a value, and reports an {@link IllegalArgumentException} as a mistake in that field. */
    private static <T> T inField(String field, Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw new BadRequestException(field, String.valueOf(e.getMessage()));
        }
    }
}
