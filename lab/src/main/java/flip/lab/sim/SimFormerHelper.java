package flip.lab.sim;

import flip.systems.catalog.DatumName;
import flip.systems.event.RunOutcome;
import flip.systems.scripts.ScriptRouter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The script helper of an agent that has ended, as the next agent on that host finds it. */
final class SimFormerHelper implements ScriptRouter.FormerItems {
    private final Optional<SimHelperProcess> process;
    private final Set<DatumName> items = new TreeSet<>();
    private final Map<DatumName, RunOutcome> outcomes = new TreeMap<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private boolean isTakingOver;
    private boolean isGone;

    /** Looks for the helper. One that hangs is killed at once, although a real agent gives it two seconds. */
    SimFormerHelper(Optional<SimHelperProcess> left) {
        left.filter(SimHelperProcess::hangs).ifPresent(SimHelperProcess::kill);
        process = left.filter(SimHelperProcess::works);
        process.ifPresent(it -> items.addAll(it.items().names()));
        poll();
    }

    /** Ends the helper when it only retries. Once it is gone, those go on who have waited for that. */
    void poll() {
        process.filter(it -> it.works() && !isTakingOver && it.items().hasMadeFirstAttempt())
                .ifPresent(it -> {
                    isTakingOver = true;
                    it.terminate();
                });
        if (isGone || process.filter(SimHelperProcess::works).isPresent()) {
            return;
        }
        isGone = true;
        process.ifPresent(it -> outcomes.putAll(it.items().outcomes()));
        waiting.forEach(Runnable::run);
    }

    void whenGone(Runnable task) {
        if (isGone) {
            task.run();
        } else {
            waiting.add(task);
        }
    }

    @Override
    public boolean awaitIfBusy(DatumName item, Runnable done) {
        boolean isBusy = !isGone && items.contains(item);
        if (isBusy) {
            waiting.add(done);
        }
        return isBusy;
    }

    @Override
    public Optional<RunOutcome> takeLateSuccess(DatumName item) {
        return Optional.ofNullable(outcomes.remove(item)).filter(RunOutcome.Succeeded.class::isInstance);
    }
}
