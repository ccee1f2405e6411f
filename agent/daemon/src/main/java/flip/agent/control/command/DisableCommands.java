package flip.agent.control.command;

import static flip.agent.os.ShellQuoting.flip;

import flip.agent.api.AdminCommand.Disable;
import flip.agent.api.AdminCommand.Enable;
import flip.agent.api.CommandResponse;
import flip.agent.api.Selection;
import flip.agent.control.change.OlderAgents;
import flip.agent.control.change.PlannedChange;
import flip.agent.runtime.ClusterAccess;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Order;
import flip.systems.command.Handover;
import java.util.Optional;

/** Sets one address or job aside, and brings it back. */
final class DisableCommands {
    private DisableCommands() {}

    static CommandResponse disable(Execution execution, Disable command, ClusterAccess cluster) {
        return execution.run(new CommandHandler() {
            @Override
            public PlannedChange plan(CommandDraft draft) {
                Selection what = draft.select(command.system(), command.datum());
                OlderAgents.requireNone(
                        draft.before().configuration().roster().ids(),
                        execution.self(),
                        cluster.versions(),
                        Order.DISABLE_LEVEL,
                        "while anything is disabled");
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
