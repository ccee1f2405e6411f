package flip.agent.control.command;

import static flip.agent.os.ShellQuoting.flip;

import com.google.common.collect.Lists;
import flip.agent.api.AdminCommand.Disable;
import flip.agent.api.AdminCommand.Enable;
import flip.agent.api.CommandResponse;
import flip.agent.api.Selection;
import flip.agent.control.change.PlannedChange;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Order;
import flip.systems.command.Handover;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Sets addresses or jobs aside, and brings them back. */
final class DisableCommands {
    private DisableCommands() {}

    static CommandResponse disable(Execution execution, Disable command) {
        return execution.run(new CommandHandler() {
            @Override
            public PlannedChange plan(CommandDraft draft) {
                List<Selection> all = draft.selectAll(command.system(), command.datum());
                Order.Metadata note = draft.metadata(command.duration(), command.reason());
                List<Order> orders = all.stream()
                        .map(it -> Order.disable(it.systemName(), it.group(), note))
                        .toList();
                List<Selection> running =
                        all.stream().filter(it -> !isDisabled(it)).toList();
                return draft.placeOrders(orders, command.duration())
                        .undoneBy(commandLine("enable", running.isEmpty() ? all : running));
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
        List<Selection> all = draft.selectAll(command.system(), command.datum());
        List<Selection> disabled =
                all.stream().filter(DisableCommands::isDisabled).toList();
        List<Selection> running = all.stream().filter(it -> !isDisabled(it)).toList();
        String skipped = subject(running) + "not disabled";
        if (disabled.isEmpty()) {
            return PlannedChange.of(draft.document(), skipped);
        }
        for (Selection what : disabled) {
            DataGroup group = what.groups().getFirst();
            // A group has several such orders if a configuration has joined disabled groups.
            draft.document()
                    .removeIf(it ->
                            it.kind() == Order.Kind.DISABLE && group.orders().contains(it));
        }
        return PlannedChange.of(
                        draft.document(),
                        subject(disabled) + "enabled" + (running.isEmpty() ? "" : " (" + skipped + ")"))
                .undoneBy(commandLine("disable", disabled));
    }

    private static boolean isDisabled(Selection what) {
        return what.groups().getFirst().isDisabled();
    }

    private static String subject(List<Selection> items) {
        return CommandDraft.subject(Lists.transform(items, Selection::label));
    }

    private static String commandLine(String command, List<Selection> items) {
        String system = items.getFirst().systemName();
        if (!items.stream().allMatch(it -> it.systemName().equals(system))) {
            return flip(command, String.join(",", Lists.transform(items, Selection::label)));
        }
        return flip(Stream.concat(Stream.of(command, system), items.stream().map(Selection::datum))
                .toArray(String[]::new));
    }
}
