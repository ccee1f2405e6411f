package flip.agent.control.command;

import flip.agent.api.AdminCommand.AddKey;
import flip.agent.api.AdminCommand.KeyChange;
import flip.agent.api.AdminCommand.RemoveKey;
import flip.agent.api.AdminCommand.UseKey;
import flip.agent.api.CommandResponse;
import flip.agent.control.change.PlannedChange;
import flip.agent.control.keys.ClusterKeys;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.systems.catalog.ClusterSpec;
import java.util.Optional;
import java.util.function.Function;

/** The steps of a key rotation. {@link ClusterKeys} plans them, because it alone has the secrets. */
record KeyCommands(ClusterKeys keys) {
    CommandResponse add(Execution execution, AddKey command) {
        boolean dryRun = execution.request().dryRun();
        return run(execution, command, draft -> keys.add(command, dryRun, draft.agreed(), draft.document()));
    }

    CommandResponse use(Execution execution, UseKey command) {
        return run(execution, command, draft -> keys.use(command, draft.agreed(), draft.document()));
    }

    CommandResponse remove(Execution execution, RemoveKey command) {
        return run(execution, command, draft -> keys.remove(command, draft.agreed(), draft.document()));
    }

    private CommandResponse run(Execution execution, KeyChange command, Function<CommandDraft, PlannedChange> plan) {
        return execution.run(new CommandHandler() {
            @Override
            public PlannedChange plan(CommandDraft draft) {
                return plan.apply(draft);
            }

            @Override
            public Optional<String> await(Rollout rollout) {
                ClusterSpec next = rollout.handover().document();
                if (next.revision().keyIds().isEmpty()) {
                    return rollout.await(true);
                }
                Agreed agreed = new Agreed(rollout.before().view(), next, true);
                return Optional.of(String.join(", ", keys.awaitSpread(command, agreed)))
                        .filter(it -> !it.isEmpty());
            }
        });
    }
}
