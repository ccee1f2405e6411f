package flip.systems.reconciler;

import com.google.common.collect.ImmutableSet;
import flip.membership.protocol.Moment;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.event.Event;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Keeps a working datum on its former settings when new ones cannot work.
 *
 * <p>A datum is released for new settings only after they have been checked against this host. If their {@code alive}
 * fails all the same, the datum is acquired with the former settings again. The new ones get another try only when they
 * change, or after {@code flip failback}, because each try is an outage. None of this delays a release that the plan or
 * the lease demands.
 *
 * <p>A datum that is added to a working group is such a change, too. If it fails, the group goes on without it. It is
 * tried again after {@code failure_timeout}, and with the next revision.
 */
public final class Rollbacks {
    /**
     * Change of the settings of one datum.
     *
     * @param former settings that have worked on this server
     * @param wanted settings in force
     * @param failure why {@code alive} failed with those; empty before it has
     */
    private record Update(ConfiguredDatum former, ConfiguredDatum wanted, String failure) {}

    private final DesiredState desiredState;
    private final Holdings holdings;
    private final Map<DatumName, Update> updates = new TreeMap<>();

    /** Data that were added to a group while it worked here, and those of them that have failed. */
    private final Set<DatumName> added = new TreeSet<>();

    private final Set<DatumName> failedToAdd = new TreeSet<>();

    /** When each of the failed ones is tried again. It has no entry during that try. */
    private final Map<DatumName, Moment> skippedUntil = new TreeMap<>();

    private Optional<Event.Validated> validation = Optional.empty();

    /** Resource agents of the former settings. They are cached, because every reconciliation needs them. */
    private ImmutableSet<ResourceAgent> resourceAgents = ImmutableSet.of();

    Rollbacks(DesiredState desiredState, Holdings holdings) {
        this.desiredState = desiredState;
        this.holdings = holdings;
    }

    /** Takes the result of a check of the host. Returns whether it is new. */
    boolean validated(Event.Validated result) {
        boolean isNew = !validation.equals(Optional.of(result));
        validation = Optional.of(result);
        return isNew;
    }

    /** Takes the plan that has just come into force. */
    void planned(Plan before, Plan plan) {
        added.removeIf(name -> !desiredState.isAssignedHere(name));
        failedToAdd.retainAll(added);
        skippedUntil.keySet().retainAll(added);
        if (!before.view().configVersion().equals(plan.view().configVersion())) {
            failedToAdd.clear();
            skippedUntil.clear();
            plan.ours().forEach(placed -> findAdded(before, placed));
        }
        // The entry stays when its datum moves to another server, because the new settings may fail there, too, and the
        // datum may come back.
        updates.keySet().removeIf(name -> plan.find(name).isEmpty());
        for (Holding holding : holdings.all()) {
            ConfiguredDatum held = holding.configuredDatum();
            // Jobs are not rolled back, because a job always starts with the command of the active configuration.
            if (holding.state() == HoldingState.ALIVE
                    && desiredState.isOutdated(held)
                    && desiredState.isAssignedHere(held.name())
                    && holding.position() == 0
                    && holding.resourceAgent().step() != Step.JOB) {
                updates.putIfAbsent(held.name(), new Update(held, held, ""));
            }
        }
        updates.replaceAll((name, update) -> {
            ConfiguredDatum wanted = plan.configured(name).orElseThrow();
            return new Update(update.former(), wanted, wanted.worksLike(update.wanted()) ? update.failure() : "");
        });
        updates.values().removeIf(update -> update.wanted().worksLike(update.former()));
        if (!holdings.isRoomForAll(formerSettings().map(ConfiguredDatum::configurationText))) {
            updates.clear();
        }
        resourceAgents = formerSettings()
                .filter(it -> desiredState.isAssignedHere(it.name()))
                .flatMap(it -> it.spec().steps().stream())
                .collect(ImmutableSet.toImmutableSet());
    }

    private void findAdded(Plan before, PlacedGroup placed) {
        List<DatumName> names =
                placed.configuredData().stream().map(ConfiguredDatum::name).toList();
        if (names.stream().anyMatch(name -> holdings.state(name) == HoldingState.ALIVE)) {
            names.stream().filter(name -> before.find(name).isEmpty()).forEach(added::add);
        }
    }

    /** Returns whether a datum was added to a working group, which can go on without it. */
    boolean isAdded(DatumName name) {
        return added.contains(name);
    }

    /** Leaves an added datum out until that moment. Returns whether this is its first failure. */
    boolean skip(DatumName name, Moment until) {
        skippedUntil.put(name, until);
        return failedToAdd.add(name);
    }

    /** Returns whether an added datum has failed, and has not been acquired since. */
    public boolean hasFailedToAdd(DatumName name) {
        return failedToAdd.contains(name);
    }

    boolean isSkipped(DatumName name) {
        return skippedUntil.containsKey(name);
    }

    /** Gives skipped data another try, if their time has come. */
    void retrySkipped(Moment now) {
        skippedUntil.values().removeIf(until -> !until.isAfter(now));
    }

    /** Moment at which {@link #retrySkipped} is due. */
    Moment wakeAt() {
        return skippedUntil.values().stream().reduce(Moment.FOREVER, Moment::earlier);
    }

    /** Returns whether a datum may be released, to be acquired with the settings in force. */
    boolean mayUpdate(DatumName name) {
        long revision = desiredState.plan().view().configVersion().version();
        return validation
                        .filter(it ->
                                it.revision() == revision && !it.unusable().contains(name.system()))
                        .isPresent()
                && failure(name).isEmpty();
    }

    /** Settings with which a datum is acquired now. */
    ConfiguredDatum choose(ConfiguredDatum wanted) {
        Update update = updates.get(wanted.name());
        return update == null || mayUpdate(wanted.name()) ? wanted : update.former();
    }

    /**
     * Notes that {@code alive} has failed with these settings. Returns whether the group goes back to its former ones.
     */
    boolean failed(PlacedGroup placed, ConfiguredDatum tried, String reason) {
        Update update = updates.get(tried.name());
        boolean rollsBack = update != null && !tried.worksLike(update.former());
        if (update != null && rollsBack && !tried.worksLike(update.wanted())) {
            // The configuration has changed again since this try began, so the failure does not count against the
            // newest settings.
            return true;
        }
        for (ConfiguredDatum datum : placed.configuredData()) {
            updates.computeIfPresent(
                    datum.name(), (name, it) -> rollsBack ? new Update(it.former(), it.wanted(), reason) : null);
        }
        return rollsBack;
    }

    /** Notes that a group is completely held. */
    void acquired(PlacedGroup placed) {
        for (ConfiguredDatum datum : placed.configuredData()) {
            if (!isSkipped(datum.name())
                    && holdings.find(datum.name(), 0)
                            .orElseThrow()
                            .configuredDatum()
                            .worksLike(datum)) {
                added.remove(datum.name());
                failedToAdd.remove(datum.name());
                updates.remove(datum.name());
            }
        }
    }

    /** Gives the new settings of a system another try. */
    void retry(String system) {
        updates.replaceAll((name, it) -> name.system().equals(system) ? new Update(it.former(), it.wanted(), "") : it);
    }

    /** Forgets all former settings, because this incarnation ends. */
    void clear() {
        added.clear();
        failedToAdd.clear();
        skippedUntil.clear();
        updates.clear();
    }

    /** Reason why the settings in force have failed for a datum; empty if they have not. */
    Optional<String> failure(DatumName name) {
        return Optional.ofNullable(updates.get(name)).map(Update::failure).filter(it -> !it.isEmpty());
    }

    /** Returns whether any datum is not held with the settings in force yet. */
    public boolean isAnyOutdated() {
        return (!updates.isEmpty()
                        && !resourceAgents.isEmpty()
                        && updates.keySet().stream().anyMatch(desiredState::isAssignedHere))
                || !failedToAdd.isEmpty();
    }

    /**
     * Returns the former settings that may be acquired again. The state file must list them, or a start after a crash
     * could not release what was acquired with them (I3).
     */
    Stream<ConfiguredDatum> formerSettings() {
        return updates.values().stream().map(Update::former);
    }

    ImmutableSet<ResourceAgent> resourceAgents() {
        return isAnyOutdated() ? resourceAgents : ImmutableSet.of();
    }
}
