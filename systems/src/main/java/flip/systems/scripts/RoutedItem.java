package flip.systems.scripts;

import com.google.common.collect.EvictingQueue;
import flip.membership.protocol.Moment;
import flip.systems.catalog.DatumName;
import flip.systems.event.RunOutcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What the {@link ScriptRouter} knows about an item that may be running, or that has a request. */
final class RoutedItem<S extends Script<S>> {
    /** Time beyond its limit after which a working helper has killed a script, and has reported that. */
    private static final Duration KILL_TIME = Duration.ofSeconds(5);

    /** Bounds the marks of an item whose {@code alive} is repeated for as long as there is no helper. */
    private static final int MAX_AGENT_MARKS = 8;

    /** The process that may run the item's scripts. */
    enum Place {
        AGENT,
        HELPER,
        /** The helper has been asked to drop the item, and may still be running its {@code down}. */
        LEAVING_HELPER,
        /** No process may, because a helper that has failed, or that of a former agent, may still be running one. */
        BLOCKED
    }

    /** A request that is being carried out. */
    static final class Task<S extends Script<S>> {
        final ItemRequest<S> request;

        /** The request's run, with an id that no other run and no item of this agent has. */
        final S run;

        boolean isLaunched;
        Moment launchedAt = Moment.NEVER;
        boolean isCancelled;

        Task(ItemRequest<S> request, long id) {
            this.request = request;
            this.run = request.run().withId(id);
        }
    }

    final DatumName name;
    final Deque<ItemRequest<S>> waiting = new ArrayDeque<>();
    Place place = Place.AGENT;

    @Nullable
    Task<S> task;

    /** The number by which the helper knows the item, which is also the id of the helper's own {@code down}. */
    long id;

    /** What releases the item. It is present from the start of an {@code alive} until a {@code down} has succeeded. */
    Optional<S> down = Optional.empty();

    /** Whether an {@code alive} has ended that may have started the item. */
    boolean isStarted;

    /** The marks of the latest {@code alive} runs inside the agent, which may have left daemons. */
    final Queue<String> agentMarks = EvictingQueue.create(MAX_AGENT_MARKS);

    boolean needsLease;
    Consumer<String> lost = reason -> {};

    /** The success of the helper's own {@code down}, which answers the node's next request for one. */
    Optional<RunOutcome> stopped = Optional.empty();

    RoutedItem(DatumName name) {
        this.name = name;
    }

    /** Returns whether the helper would have to release the item at the end of the lease. */
    boolean needsHelper() {
        ItemRequest<S> next = waiting.peek();
        if (next != null && next.down().isPresent()) {
            return next.needsLease();
        }
        return needsLease && down.isPresent() && stopped.isEmpty();
    }

    /** Returns whether a request would not be carried out if the helper hung now. A running script needs no helper. */
    boolean waitsForHelper() {
        return switch (place) {
            case HELPER -> task != null && (!task.isLaunched || task.isCancelled);
            case LEAVING_HELPER -> !waiting.isEmpty();
            case AGENT, BLOCKED -> false;
        };
    }

    /** Returns whether a script has started in the helper, and still has time. */
    boolean isRunningInTime(Moment now) {
        return task != null
                && task.isLaunched
                && now.isBefore(task.launchedAt.plus(task.run.timeLimit()).plus(KILL_TIME));
    }

    /** Notes that nothing of the item is running any more. */
    void forget() {
        down = Optional.empty();
        isStarted = false;
        agentMarks.clear();
        stopped = Optional.empty();
    }
}
