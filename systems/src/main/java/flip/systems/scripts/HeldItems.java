package flip.systems.scripts;

import com.google.common.collect.Comparators;
import flip.membership.protocol.Moment;
import flip.systems.catalog.DatumName;
import flip.systems.event.RunOutcome;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** All items of the script helper, and the lease under which it holds them. It is not thread-safe. */
public final class HeldItems<S extends Script<S>> {
    /** Time between two checks for a retry that is due. */
    private static final Duration RETRY_POLL = Duration.ofMillis(100);

    /** Longest time between two checks of the lease. A timer does not notice that the host has slept. */
    private static final Duration LEASE_POLL = Duration.ofSeconds(1);

    /**
     * What all items share.
     *
     * @param leaseLeft returns the rest of the agent's lease, as it was last renewed
     */
    public record Context<S>(
            ScriptLauncher<S> launcher,
            Supplier<Moment> clock,
            Supplier<Duration> leaseLeft,
            Consumer<ItemReport> agent) {}

    private final Context<S> context;
    private final Map<Long, HeldItem<S>> items = new LinkedHashMap<>();

    private Duration grace = Duration.ZERO;

    /** Whether the items have been told that the time of the lease has run out. */
    private boolean hasExpired;

    private boolean isAgentGone;

    public HeldItems(Context<S> context) {
        this.context = context;
    }

    /** Notes that the lease has a new end, after which an {@code alive} gets this grace to end by itself. */
    public void renewed(Duration newGrace) {
        grace = newGrace;
        hasExpired &= isLeaseOver();
    }

    public void handle(ItemOrder<S> order) {
        switch (order) {
            case ItemOrder.Hold<S> hold ->
                items.computeIfAbsent(hold.down().id(), _ -> new HeldItem<>(context, hold))
                        .replaceDown(hold.down());
            case ItemOrder.Start<S>(var item, var run) -> find(item).request(run);
            case ItemOrder.Cancel<S>(var item, var longest) -> find(item).cancel(longest);
            case ItemOrder.Drop<S>(var item) -> {
                find(item).drop();
                items.remove(item);
            }
        }
    }

    private HeldItem<S> find(long item) {
        return Optional.ofNullable(items.get(item))
                .orElseThrow(() -> new AssertionError("the agent has not handed over item " + item));
    }

    public boolean isLeaseOver() {
        return isAgentGone || !context.leaseLeft().get().isPositive();
    }

    /** Starts each {@code down} that is due, because the lease is over. */
    public void release() {
        // A dead agent's lease may last a little longer. Its end is the last chance to stop before the takeover (I3).
        if (!hasExpired && !context.leaseLeft().get().isPositive()) {
            hasExpired = true;
            items.values().forEach(HeldItem::hurry);
        }
        items.values().forEach(item -> item.release(grace));
    }

    /** Ends the lease for good. Each {@code down} is repeated until it succeeds, or until {@link #stopRetrying}. */
    public void agentGone() {
        isAgentGone = true;
        items.values().forEach(HeldItem::agentGone);
    }

    /** Returns the time after which the lease has to be checked again, or nothing if there are no items. */
    public Optional<Duration> nextCheck() {
        if (items.isEmpty()) {
            return Optional.empty();
        }
        Duration poll = hasExpired || isAgentGone ? RETRY_POLL : LEASE_POLL;
        return Optional.of(
                hasExpired ? poll : Comparators.min(context.leaseLeft().get(), poll));
    }

    /** Returns whether only retries are left, for which the next agent need not wait. */
    public boolean hasMadeFirstAttempt() {
        return items.values().stream().allMatch(HeldItem::hasHadFirstAttempt);
    }

    /** Leaves the retries to somebody else, so that the helper is finished as soon as it has made its first attempt. */
    public void stopRetrying() {
        items.values().forEach(HeldItem::stopRetrying);
    }

    public boolean isFinished() {
        return items.values().stream().allMatch(HeldItem::isFinished);
    }

    public List<DatumName> names() {
        return items.values().stream().map(HeldItem::name).toList();
    }

    /** Returns the marks of the daemons that were started inside the agent, and that the helper is to stop. */
    public List<String> agentMarks() {
        return items.values().stream().flatMap(it -> it.agentMarks().stream()).toList();
    }

    /** Returns the longest time limit of a {@code down}. */
    public Duration longestDown() {
        return items.values().stream().map(HeldItem::downLimit).reduce(Duration.ZERO, Comparators::max);
    }

    /** Returns the outcome of the last {@code down} of each item that has had one. */
    public Map<DatumName, RunOutcome> outcomes() {
        Map<DatumName, RunOutcome> outcomes = new TreeMap<>();
        items.values().forEach(item -> item.lastDown().ifPresent(it -> outcomes.put(item.name(), it)));
        return outcomes;
    }
}
