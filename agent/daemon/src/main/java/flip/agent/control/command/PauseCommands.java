package flip.agent.control.command;

import static flip.agent.os.ShellQuoting.flip;

import flip.agent.api.AdminCommand.Pause;
import flip.agent.api.CommandResponse;
import flip.agent.control.change.PlannedChange;
import flip.systems.catalog.Order;
import flip.systems.catalog.Order.Kind;
import flip.systems.command.Handover;
import java.time.Duration;
import java.util.Optional;

/** Pauses all scripts and failovers, and resumes them. */
final class PauseCommands {
    private PauseCommands() {}

    static PlannedChange pause(CommandDraft draft, Pause command) {
        Order order = Order.pause(draft.metadata(command.duration(), command.reason()));
        return draft.placeOrder(order, command.duration(), "Nothing fails over during the pause")
                .undoneBy(flip("resume"));
    }

    static CommandResponse resume(Execution execution) {
        return execution.run(new ResumeHandler(execution.monitor()));
    }

    private record ResumeHandler(HandoverMonitor monitor) implements CommandHandler {
        @Override
        public PlannedChange plan(CommandDraft draft) {
            return PlannedChange.of(
                            draft.document().removeIf(it -> it.kind() == Kind.PAUSE),
                            draft.before().revision().isPaused() ? "the pause has ended" : "flip is not paused")
                    .undoneBy(flip("pause"));
        }

        /** Waits for all data, because changes during the pause have planned moves and restarts that begin only now. */
        @Override
        public Optional<String> await(Rollout rollout) {
            Duration extra = Handover.longestRun(rollout.handover().document());
            return rollout.awaitOwners(true, extra)
                    .or(rollout::awaitLeaders)
                    .or(() -> monitor.awaitAllAsConfigured(rollout.before().view(), extra, rollout.progress()))
                    .map(Rollout::seeStatus);
        }
    }
}
