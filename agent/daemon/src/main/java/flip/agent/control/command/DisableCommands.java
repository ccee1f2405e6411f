package flip.agent.control.command;

import static flip.agent.os.ShellQuoting.flip;

import flip.agent.api.AdminCommand.Disable;
import flip.agent.api.AdminCommand.Enable;
import flip.agent.api.CommandResponse;
import flip.agent.api.Selection;
import flip.agent.config.edit.ConfigDifferences;
import flip.agent.control.change.PlannedChange;
import flip.agent.runtime.ClusterAccess;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Order;
import flip.systems.catalog.RefusedChangeException;
import flip.systems.command.Handover;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Sets one address or job aside, and brings it back. */
final class DisableCommands {
    private DisableCommands() {}

    static CommandResponse disable(Execution execution, Disable command, ClusterAccess cluster) {
        return execution.run(new CommandHandler() {
            @Override
            public PlannedChange plan(CommandDraft draft) {
                Selection what = draft.select(command.system(), command.datum());
                requireNewAgents(draft.before(), execution.self(), cluster.versions());
                Order order = Order.disable(
                        what.systemName(), what.group(), draft.metadata(command.duration(), command.reason()));
                return draft.placeOrder(order, command.duration())
                        .undoneBy(flip("enable", what.systemName(), what.datum()));
            }

            // No next owner waits for the release, so the command gives the owner the time for its `down`.
            @Override
            public Optional<String> await(Rollout rollout) {
                return rollout.awaitOwners(
                                true, Handover.longestRun(rollout.handover().document()))
                        .map(Rollout::seeStatus);
            }
        });
    }

    /**
     * An older agent cannot read a document with this order, so it would release everything that it holds. One that is
     * away now could not join again until the order has ended.
     */
    private static void requireNewAgents(ClusterSpec document, ServerId self, Map<ServerId, AgentVersion> versions) {
        List<String> older = new ArrayList<>();
        List<String> unheard = new ArrayList<>();
        for (ServerId id : document.configuration().roster().ids()) {
            AgentVersion version = versions.getOrDefault(id, AgentVersion.UNKNOWN);
            if (!id.equals(self) && version.level() < Order.DISABLE_LEVEL) {
                (version.equals(AgentVersion.UNKNOWN) ? unheard : older).add(id.value());
            }
        }
        if (!older.isEmpty()) {
            throw new RefusedChangeException(
                    CommandDraft.subject(older) + "on an older version of flip: first finish the upgrade");
        }
        if (!unheard.isEmpty()) {
            throw new RefusedChangeException(("since its start, this agent has not heard from %s, and an older version"
                            + " of flip there could not join while anything is disabled. Start flip there, or run this"
                            + " command on a server whose agent has been running for longer")
                    .formatted(ConfigDifferences.sentence(unheard)));
        }
    }

    static PlannedChange enable(CommandDraft draft, Enable command) {
        Selection what = draft.select(command.system(), command.datum());
        DataGroup group = what.groups().get(0);
        // A group has several such orders if a configuration has joined disabled groups.
        return PlannedChange.of(
                        draft.document()
                                .removeIf(it -> it.kind() == Order.Kind.DISABLE
                                        && group.orders().contains(it)),
                        what.label() + (group.isDisabled() ? " is enabled" : " is not disabled"))
                .undoneBy(flip("disable", what.systemName(), what.datum()));
    }
}
