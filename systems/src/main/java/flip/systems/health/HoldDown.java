package flip.systems.health;

import com.google.common.collect.EvictingQueue;
import flip.membership.protocol.HealthCondition.Flag;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Placement;
import flip.systems.placement.Plan;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;

/**
 * Limits how often the data of one system move for a failed check, like the hold-down timer of a routing protocol.
 *
 * <p>A check may fail wherever the address is, as under overload. Each move then only cuts the clients' connections.
 * All servers count such moves. The server that gets a group by one too many keeps what it has for a while: it reports
 * {@link Flag#HOLD_DOWN_OWNER}, and {@link Placement} takes it for fit.
 *
 * <p>Only its checks are overruled. The hold-down ends with a failure of its host, with any order, and when the server
 * gets further data.
 */
public final class HoldDown {
    /** The move with this number within {@link #WINDOW} begins a hold-down, and so does each later one. */
    public static final int MAX_MOVES = 4;

    public static final Duration WINDOW = Duration.ofMinutes(5);
    public static final Duration LENGTH = Duration.ofMinutes(1);

    private final ServerId self;

    /** Latest moves of each group for a failed check, oldest first. */
    private final Map<String, Queue<Moment>> moves = new TreeMap<>();

    /** FOREVER while there is no hold-down. */
    private Moment endsAt = Moment.FOREVER;

    HoldDown(ServerId self) {
        this.self = self;
    }

    /** Sentence for people. */
    public static String sentence(ServerId owner, String system) {
        return "%s stays on %s for up to %d s, whatever its checks say: it has moved %d times in %d minutes for a failed check"
                .formatted(system, owner, LENGTH.toSeconds(), MAX_MOVES, WINDOW.toMinutes());
    }

    /** Counts the moves between two plans. */
    void planned(Moment now, SystemSpec spec, Plan before, Plan after) {
        if (!before.view().configVersion().equals(after.view().configVersion())) {
            endsAt = Moment.FOREVER;
            return;
        }
        boolean isAnyFailing = spec.servers().stream().anyMatch(it -> failsCheck(spec, after.view(), it));
        if (spec.kind() == SystemSpec.Kind.REPLICATE
                || spec.supervision().releasesWhenAllFail()
                || !(isAnyFailing || isActive())) {
            return;
        }
        moves.values().forEach(times -> times.removeIf(at -> now.since(at).compareTo(WINDOW) > 0));
        moves.values().removeIf(Queue::isEmpty);
        boolean hasGained = false;
        boolean isTooOften = false;
        for (PlacedGroup placed : after.groups(spec.name()).toList()) {
            PlacedGroup former = before.groups().get(placed.name());
            if (former == null || former.owners().equals(placed.owners())) {
                continue;
            }
            boolean isOurs = placed.owners().contains(self);
            hasGained |= isOurs;
            if (former.owners().stream()
                    .anyMatch(it -> failsCheck(spec, after.view(), it)
                            && Placement.isAble(spec, after.view(), it, placed.group()))) {
                Queue<Moment> times =
                        moves.computeIfAbsent(placed.group().name(), it -> EvictingQueue.create(MAX_MOVES));
                times.add(now);
                isTooOften |= isOurs && times.size() == MAX_MOVES;
            }
        }
        if (hasGained) {
            endsAt = isTooOften ? now.plus(LENGTH) : Moment.FOREVER;
        }
    }

    private static boolean failsCheck(SystemSpec spec, View view, ServerId server) {
        return view.isAvailable(server) && view.health(server, spec.name()).has(Flag.CHECK_FAILS);
    }

    /**
     * Ends the hold-down when it is over.
     *
     * @param canHold whether this server has data, and a host that works
     */
    void update(Moment now, boolean canHold) {
        if (!canHold || !endsAt.isAfter(now)) {
            endsAt = Moment.FOREVER;
        }
    }

    boolean isActive() {
        return !endsAt.equals(Moment.FOREVER);
    }

    /** Moment at which {@link #update} is due. */
    Moment wakeAt() {
        return endsAt;
    }
}
