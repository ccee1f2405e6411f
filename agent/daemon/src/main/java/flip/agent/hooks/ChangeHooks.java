package flip.agent.hooks;

import flip.membership.protocol.ServerId;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Runs {@code change} for each datum that got another owner, one at a time in each system. Changes that wait are
 * joined, so the last run always tells the present owner. Only on the event loop.
 */
final class ChangeHooks {
    /** For each system, the data that wait, each with the owners that the last run told. */
    private final Map<String, Map<DatumName, List<ServerId>>> waiting = new TreeMap<>();

    private final Set<String> running = new HashSet<>();
    private final HookContext context;
    private final Predicate<DatumName> isHeld;

    ChangeHooks(HookContext context, Predicate<DatumName> isHeld) {
        this.context = context;
        this.isHeld = isHeld;
    }

    void moved(DatumName name, List<ServerId> previous) {
        waiting.computeIfAbsent(name.system(), it -> new LinkedHashMap<>()).putIfAbsent(name, previous);
    }

    /** Starts the runs that are due. */
    void start() {
        if (waiting.isEmpty() || context.plan().revision().isPaused()) {
            return;
        }
        waiting.values().removeIf(Map::isEmpty);
        waiting.forEach(this::start);
    }

    private void start(String system, Map<DatumName, List<ServerId>> data) {
        Iterator<Map.Entry<DatumName, List<ServerId>>> all = data.entrySet().iterator();
        while (!running.contains(system) && all.hasNext()) {
            Map.Entry<DatumName, List<ServerId>> next = all.next();
            DatumName name = next.getKey();
            // The script may rely on the datum: this server first acquires or releases it.
            if (context.plan().owners(name).contains(context.self()) == isHeld.test(name)) {
                context.plan()
                        .configured(name)
                        .filter(it -> it.spec().supervision().hooks().change().isPresent())
                        .ifPresent(it -> run(it, next.getValue()));
                all.remove();
            }
        }
    }

    private void run(ConfiguredDatum datum, List<ServerId> previous) {
        SystemSpec spec = datum.spec();
        running.add(spec.name());
        context.then(
                context.run(
                        spec.supervision().hooks().change(),
                        Optional.empty(),
                        "change",
                        spec.name(),
                        datum.datum(),
                        previous,
                        spec.timeout()),
                outcome -> {
                    running.remove(spec.name());
                    start();
                });
    }
}
