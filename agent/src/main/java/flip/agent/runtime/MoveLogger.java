package flip.agent.runtime;

import com.google.common.collect.Maps;
import flip.membership.protocol.ServerId;
import flip.systems.Node;
import flip.systems.catalog.DatumName;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs when another server really has the data that a plan gave it. Only on the event loop. */
final class MoveLogger {
    private static final Logger log = LoggerFactory.getLogger("flip.moves");

    /** One moved datum for each system and its new owners. */
    private final Map<String, DatumName> awaited = new TreeMap<>();

    private volatile Plan plan;
    private final Node node;
    private final ServerId self;

    MoveLogger(Node node, ServerId self) {
        this.node = node;
        this.self = self;
        plan = node.plan();
    }

    /** Plan after the last step. Any thread may call this. */
    Plan plan() {
        return plan;
    }

    void stepped() {
        if (plan != node.plan()) {
            planned(plan, node.plan());
            plan = node.plan();
        }
    }

    private void planned(Plan before, Plan after) {
        awaited.values().removeIf(name -> !before.owners(name).equals(after.owners(name)));
        for (PlacedGroup placed : after.groups().values()) {
            DatumName name = new DatumName(placed.spec().name(), placed.group().data().get(0).id());
            if (placed.owners().size() == 1
                    && !placed.owners().contains(self)
                    && !placed.owners().equals(before.owners(name))) {
                awaited.putIfAbsent(
                        placed.owners().get(0)
                                + " confirms that it holds its data of "
                                + name.system(),
                        name);
            }
        }
    }

    void logArrivals() {
        if (!awaited.isEmpty()) {
            Set<DatumName> held = node.held(Set.copyOf(awaited.values()));
            Maps.filterValues(awaited, held::contains).keySet().forEach(it -> log.info("{}", it));
            awaited.values().removeAll(held);
        }
    }
}
