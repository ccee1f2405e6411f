package flip.systems.scripts;

import flip.membership.protocol.Moment;
import flip.systems.catalog.DatumName;
import flip.systems.event.RunOutcome;
import flip.systems.scripts.RoutedItem.Place;
import flip.systems.scripts.RoutedItem.Task;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Decides which process runs each script, the agent or its helper.
 *
 * <p>At any time, only one process may run the scripts of an item, which is the item's {@link Place}. Otherwise the
 * helper's {@code down} could end after a woken agent's next {@code alive}. An item that has to stop with the lease is
 * with the helper whenever one is ready. While none is, the agent runs its scripts, so that a broken helper does not
 * leave it without an owner. An item changes its place only while none of its scripts runs.
 *
 * <p>This class is not thread-safe, so its callbacks must come under the same lock as its calls.
 */
public final class ScriptRouter<S extends Script<S>> {
    private static final String LOST_REASON = "its lease has ended, so the script helper has started its `down`";

    /** The script helper of an agent that has ended, which may still be running the {@code down} of its items. */
    public interface FormerItems {
        /** Returns whether that helper may still run a script of the item. If so, {@code done} is called later. */
        boolean awaitIfBusy(DatumName item, Runnable done);

        /** Returns, only once, the success of a {@code down} that it may have finished after this agent's start. */
        Optional<RunOutcome> takeLateSuccess(DatumName item);
    }

    /** Takes the lines that scripts print. Any thread may call it. */
    public interface Output {
        void said(DatumName item, String script, String line);
    }

    private final ScriptLauncher<S> launcher;
    private final FormerItems former;
    private final Supplier<Moment> clock;
    private final Consumer<ItemOrder<S>> helper;
    private final Output output;

    private final Map<DatumName, RoutedItem<S>> items = new LinkedHashMap<>();

    /** The items of the node's requests that have not ended, by the ids of those. */
    private final Map<Long, RoutedItem<S>> requested = new LinkedHashMap<>();

    /** The items that a helper knows, by their ids. */
    private final Map<Long, RoutedItem<S>> withHelper = new LinkedHashMap<>();

    /** The items for which {@link RoutedItem#waitsForHelper} is true. */
    private final Set<RoutedItem<S>> waitingForHelper = new LinkedHashSet<>();

    private boolean isHelperReady;
    private long lastId;

    /**
     * Makes a router that has no helper yet.
     *
     * @param launcher runs scripts inside the agent
     * @param helper sends an order to the helper
     */
    public ScriptRouter(
            ScriptLauncher<S> launcher,
            FormerItems former,
            Supplier<Moment> clock,
            Consumer<ItemOrder<S>> helper,
            Output output) {
        this.launcher = launcher;
        this.former = former;
        this.clock = clock;
        this.helper = helper;
        this.output = output;
    }

    // Requests of the node.

    public void run(ItemRequest<S> request) {
        RoutedItem<S> item = items.computeIfAbsent(request.item(), this::newItem);
        item.waiting.add(request);
        requested.put(request.run().id(), item);
        advance(item);
    }

    private RoutedItem<S> newItem(DatumName name) {
        RoutedItem<S> item = new RoutedItem<>(name);
        Runnable resume = () -> {
            item.stopped = former.takeLateSuccess(name);
            unblock(item, "");
        };
        if (former.awaitIfBusy(name, resume)) {
            item.place = Place.BLOCKED;
        } else {
            item.stopped = former.takeLateSuccess(name);
        }
        return item;
    }

    /** Ends a run early, and returns whether there was such a run. */
    public boolean cancel(long run, Duration grace) {
        RoutedItem<S> item = requested.get(run);
        if (item == null) {
            return false;
        }
        Task<S> task = item.task;
        if (task == null || task.request.run().id() != run) {
            ItemRequest<S> request = item.waiting.stream()
                    .filter(it -> it.run().id() == run)
                    .findFirst()
                    .orElseThrow();
            item.waiting.remove(request);
            answer(request, new RunOutcome.NotStarted("cancelled before it started"));
        } else {
            task.isCancelled = true;
            if (item.place == Place.AGENT) {
                launcher.cancel(task.run.id(), grace);
            } else if (item.place == Place.HELPER) {
                helper.accept(new ItemOrder.Cancel<>(item.id, grace));
            }
        }
        advance(item);
        return true;
    }

    /** Takes the policies in force, as whether each system needs a lease. A system that is gone keeps its policy. */
    public void use(Map<String, Boolean> needsLease) {
        for (RoutedItem<S> item : List.copyOf(items.values())) {
            item.needsLease = needsLease.getOrDefault(item.name.system(), item.needsLease);
            advance(item);
        }
    }

    /** Takes an item for stopped, so that the helper does not release it any more. */
    public void forget(DatumName name) {
        RoutedItem<S> item = items.get(name);
        if (item != null && (item.task == null || item.task.run.releases())) {
            item.forget();
            advance(item);
        }
    }

    // The way of an item.

    /** Takes the item's next step, if nothing is under way. */
    private void advance(RoutedItem<S> item) {
        while (item.task == null && (item.place == Place.AGENT || item.place == Place.HELPER) && step(item)) {
            // A step that needs no script is followed by the next one at once.
        }
        if (item.waitsForHelper()) {
            waitingForHelper.add(item);
        } else {
            waitingForHelper.remove(item);
        }
    }

    private boolean step(RoutedItem<S> item) {
        boolean belongsToHelper = isHelperReady && item.needsHelper();
        if (item.place == Place.HELPER && !belongsToHelper) {
            item.place = Place.LEAVING_HELPER;
            helper.accept(new ItemOrder.Drop<>(item.id));
            return true;
        }
        if (item.place == Place.AGENT && belongsToHelper) {
            item.place = Place.HELPER;
            item.id = ++lastId;
            withHelper.put(item.id, item);
            sendHold(item);
        }
        if (!item.waiting.isEmpty()) {
            start(item, item.waiting.remove());
            return true;
        }
        if (item.place == Place.AGENT && item.down.isEmpty()) {
            items.remove(item.name);
        }
        return false;
    }

    private void sendHold(RoutedItem<S> item) {
        item.down.ifPresent(down -> helper.accept(
                new ItemOrder.Hold<>(item.name, item.isStarted, List.copyOf(item.agentMarks), down.withId(item.id))));
    }

    private void start(RoutedItem<S> item, ItemRequest<S> request) {
        Task<S> task = new Task<>(request, ++lastId);
        item.task = task;
        if (request.down().isPresent()) {
            item.down = request.down();
            item.needsLease = request.needsLease();
            item.lost = request.lost();
            item.stopped = Optional.empty();
        }
        if (item.stopped.isPresent()) {
            end(item, item.stopped.get());
        } else if (item.place == Place.HELPER) {
            if (request.down().isPresent()) {
                sendHold(item);
            }
            helper.accept(new ItemOrder.Start<>(item.id, task.run));
        } else {
            if (!task.run.releases()) {
                item.agentMarks.add(launcher.markOf(task.run.id()));
            }
            launcher.launch(
                    item.name, task.run, line -> output.said(item.name, task.run.script(), line), () -> {}, outcome -> {
                        end(item, outcome);
                        advance(item);
                    });
        }
    }

    private void end(RoutedItem<S> item, RunOutcome outcome) {
        Task<S> task = item.task;
        if (task == null) {
            throw new AssertionError("no run of " + item.name + " was under way, yet one ended with " + outcome);
        }
        item.task = null;
        if (!task.run.releases()) {
            item.isStarted |= !(outcome instanceof RunOutcome.NotStarted);
        }
        if (!item.isStarted || (task.run.releases() && outcome instanceof RunOutcome.Succeeded)) {
            item.forget();
        }
        answer(task.request, outcome);
    }

    private void answer(ItemRequest<S> request, RunOutcome outcome) {
        requested.remove(request.run().id());
        request.ended().accept(outcome);
    }

    // News of the helper.

    /** Hands over the items that need a helper. */
    public void helperReady() {
        isHelperReady = true;
        List.copyOf(items.values()).forEach(this::advance);
    }

    public void handle(ItemReport report) {
        RoutedItem<S> item = withHelper.get(report.item());
        if (item == null) {
            return;
        }
        // The run of a helper that is being killed loses its children, so its outcome does not count.
        boolean isTrusted = item.place != Place.BLOCKED;
        switch (report) {
            case ItemReport.Said said -> output.said(item.name, said.script(), said.text());
            case ItemReport.Stopping _ -> item.lost.accept(LOST_REASON);
            case ItemReport.Stopped(var _, var took) -> {
                // If the helper has an alive yet to run, the item will be running again.
                if (item.task == null || item.task.run.releases()) {
                    item.stopped = item.down.map(_ -> new RunOutcome.Succeeded(took));
                }
            }
            case ItemReport.Launched _ -> {
                if (item.task != null) {
                    item.task.isLaunched = true;
                    item.task.launchedAt = clock.get();
                }
            }
            case ItemReport.Ended(var _, var outcome) -> {
                if (isTrusted) {
                    end(item, outcome);
                }
            }
            case ItemReport.Dropped _ -> {
                if (isTrusted) {
                    withHelper.remove(item.id);
                    item.place = Place.AGENT;
                }
            }
        }
        advance(item);
    }

    /**
     * Takes all items back from a helper that has hung or died. Nothing is stopped because of that.
     *
     * @param kill kills the helper and these runs, and calls back when they are gone
     */
    public void helperFailed(String reason, BiConsumer<List<S>, Runnable> kill) {
        isHelperReady = false;
        List<RoutedItem<S>> orphans = withHelper.values().stream()
                .filter(it -> it.place != Place.BLOCKED)
                .toList();
        List<S> runs = new ArrayList<>();
        for (RoutedItem<S> item : orphans) {
            item.place = Place.BLOCKED;
            item.down.ifPresent(down -> runs.add(down.withId(item.id)));
            if (item.task != null) {
                runs.add(item.task.run);
            }
        }
        waitingForHelper.clear();
        kill.accept(runs, () -> orphans.forEach(it -> unblock(it, reason)));
    }

    /**
     * Returns an item to the agent. A request that the helper has left is repeated, except for an {@code alive} that
     * was killed half-way, after which the node has to run {@code down} first.
     */
    private void unblock(RoutedItem<S> item, String reason) {
        withHelper.remove(item.id);
        item.place = Place.AGENT;
        Task<S> task = item.task;
        if (task != null && task.isCancelled) {
            end(item, new RunOutcome.Cancelled(Duration.ZERO));
        } else if (task != null && task.isLaunched && !task.run.releases()) {
            end(item, new RunOutcome.Failed(clock.get().since(task.launchedAt), reason));
        } else if (task != null) {
            item.task = null;
            item.waiting.addFirst(task.request);
        }
        advance(item);
    }

    // Questions.

    public boolean isHelperReady() {
        return isHelperReady;
    }

    public boolean hasItemsWithHelper() {
        return !withHelper.isEmpty();
    }

    int itemsWithHelper() {
        return withHelper.size();
    }

    boolean isWaitingForHelper() {
        return !waitingForHelper.isEmpty();
    }

    boolean isHelperRunningInTime(Moment now) {
        return withHelper.values().stream().anyMatch(it -> it.isRunningInTime(now));
    }
}
