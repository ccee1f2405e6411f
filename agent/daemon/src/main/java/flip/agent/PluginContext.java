package flip.agent;

import flip.agent.api.AdminService;
import flip.agent.api.AgentUnavailableException;
import flip.agent.api.ApiJson;
import flip.agent.api.CommandException;
import flip.plugin.Plugin;
import java.util.Optional;
import java.util.function.Supplier;

/** Lets plugins read what the management API answers. */
record PluginContext(AdminService service) implements Plugin.Context {
    @Override
    public Optional<String> status() {
        return ifKnown(() -> service.status().toJson());
    }

    @Override
    public Optional<String> configuration() {
        return ifKnown(() -> ApiJson.write(service.config().configuration()));
    }

    private static Optional<String> ifKnown(Supplier<String> answer) {
        try {
            return Optional.of(answer.get());
        } catch (AgentUnavailableException | CommandException e) {
            return Optional.empty(); // The node does not run yet, or is in no cluster.
        }
    }
}
