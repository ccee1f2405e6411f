package flip.agent.api;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import flip.agent.api.AdminCommand.AddData;
import flip.agent.api.AdminCommand.AddKey;
import flip.agent.api.AdminCommand.AddServer;
import flip.agent.api.AdminCommand.Apply;
import flip.agent.api.AdminCommand.ConfirmStopped;
import flip.agent.api.AdminCommand.Disable;
import flip.agent.api.AdminCommand.Drain;
import flip.agent.api.AdminCommand.Drill;
import flip.agent.api.AdminCommand.Enable;
import flip.agent.api.AdminCommand.Failback;
import flip.agent.api.AdminCommand.Move;
import flip.agent.api.AdminCommand.Pause;
import flip.agent.api.AdminCommand.Reload;
import flip.agent.api.AdminCommand.RemoveData;
import flip.agent.api.AdminCommand.RemoveKey;
import flip.agent.api.AdminCommand.RemoveServer;
import flip.agent.api.AdminCommand.Resume;
import flip.agent.api.AdminCommand.Undrain;
import flip.agent.api.AdminCommand.UseKey;
import java.util.Optional;
import java.util.function.Function;

/**
 * Body of {@code POST /v1/orders} (docs/reference/api.md, "Commands").
 *
 * @param remark the field {@code author}: a name that nobody has checked; may be empty
 * @param revision that the operator has seen. The command is refused if another one is in force
 */
public record CommandRequest(AdminCommand command, String remark, Optional<Long> revision, boolean dryRun) {
    private record Syntax<T extends AdminCommand>(String name, Class<T> type, Function<RequestFields, T> reader) {}

    /** The values of missing fields. */
    private static final ImmutableList<JsonElement> DEFAULTS =
            ImmutableList.of(new JsonPrimitive(""), new JsonPrimitive(false), new JsonArray(), JsonNull.INSTANCE);

    private static final ImmutableList<Syntax<?>> COMMANDS = ImmutableList.of(
            new Syntax<>(
                    "drain",
                    Drain.class,
                    it -> new Drain(
                            it.text("server"),
                            it.optional("system"),
                            it.optional("datum"),
                            it.flag("at_once"),
                            it.flag("for_reboot"),
                            it.optional("for"),
                            it.optional("reason"))),
            new Syntax<>(
                    "undrain",
                    Undrain.class,
                    it -> new Undrain(it.text("server"), it.optional("system"), it.optional("datum"))),
            new Syntax<>(
                    "move",
                    Move.class,
                    it -> new Move(
                            it.optional("system"),
                            it.text("datum"),
                            it.text("server"),
                            it.optional("for"),
                            it.optional("reason"))),
            new Syntax<>("failback", Failback.class, it -> new Failback(it.optional("system"), it.optional("datum"))),
            new Syntax<>(
                    "disable",
                    Disable.class,
                    it -> new Disable(
                            it.optional("system"), it.text("datum"), it.optional("for"), it.optional("reason"))),
            new Syntax<>("enable", Enable.class, it -> new Enable(it.optional("system"), it.text("datum"))),
            new Syntax<>("pause", Pause.class, it -> new Pause(it.optional("for"), it.optional("reason"))),
            new Syntax<>("resume", Resume.class, it -> new Resume()),
            new Syntax<>("drill", Drill.class, it -> new Drill(it.optional("system"), it.optional("datum"))),
            new Syntax<>("apply", Apply.class, it -> new Apply(it.text("configuration"), it.flag("force"))),
            new Syntax<>("reload", Reload.class, it -> new Reload()),
            new Syntax<>("release", ConfirmStopped.class, it -> new ConfirmStopped(it.list("data"))),
            new Syntax<>(
                    "server add",
                    AddServer.class,
                    it -> new AddServer(
                            it.text("server"),
                            it.text("address"),
                            it.list("systems"),
                            it.flag("arbiter"),
                            it.flag("no_vote"),
                            it.number("weight").orElse(null))),
            new Syntax<>("server remove", RemoveServer.class, it -> new RemoveServer(it.text("server"))),
            new Syntax<>("data add", AddData.class, it -> new AddData(it.optional("system"), it.list("data"))),
            new Syntax<>("data remove", RemoveData.class, it -> new RemoveData(it.optional("system"), it.list("data"))),
            new Syntax<>("key add", AddKey.class, it -> new AddKey(it.optional("secret"))),
            new Syntax<>("key use", UseKey.class, it -> new UseKey(it.text("key"), it.list("without"))),
            new Syntax<>("key remove", RemoveKey.class, it -> new RemoveKey(it.text("key"), it.list("without"))));

    /**
     * Reads a body.
     *
     * @throws BadRequestException when a field is missing, unknown, or of the wrong type
     */
    public static CommandRequest of(String body) {
        RequestFields fields = new RequestFields(body);
        CommandRequest request = new CommandRequest(
                syntax(fields.text("command")).reader().apply(fields),
                fields.optional("author"),
                fields.number("revision"),
                fields.flag("dry_run"));
        fields.requireNoOthers();
        return request;
    }

    private static Syntax<?> syntax(String name) {
        for (Syntax<?> syntax : COMMANDS) {
            if (syntax.name().equals(name)) {
                return syntax;
            }
        }
        throw new BadRequestException(
                "command",
                "there is no command " + name + "; the commands are " + Lists.transform(COMMANDS, Syntax::name));
    }

    /** Name of the command, such as "server add". */
    public String name() {
        return COMMANDS.stream()
                .filter(it -> it.type().isInstance(command))
                .findFirst()
                .orElseThrow()
                .name();
    }

    /** Whether only the management socket takes this command. */
    public boolean isSocketOnly() {
        return !(command instanceof AdminCommand.Order);
    }

    /** The body that {@link #of} reads. It lacks the unused fields, which an older agent may not know. */
    public String toJson() {
        JsonObject json = JsonParser.parseString(ApiJson.write(command)).getAsJsonObject();
        json.addProperty("command", name());
        json.addProperty("author", remark);
        revision.ifPresent(it -> json.addProperty("revision", it));
        json.addProperty("dry_run", dryRun);
        json.entrySet().removeIf(it -> DEFAULTS.contains(it.getValue()));
        return ApiJson.write(json);
    }
}
