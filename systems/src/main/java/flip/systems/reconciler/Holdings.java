package flip.systems.reconciler;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import flip.membership.protocol.Moment;
import flip.membership.protocol.PossibleHoldings;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.RunOutcome;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Data that this server holds, or may hold. Each has a {@link Holding} for each of its steps. The job of a group is a
 * step of one of its data.
 */
public final class Holdings {
    /**
     * Most older configurations whose data may still be held. The state file keeps the text of each, and needs room for
     * further ones, such as that of the plan.
     */
    public static final int MAX_FORMER_CONFIGS = PossibleHoldings.MAX_PARTS / 2;

    /** The steps of each datum, by position. Steps that have never begun may be missing at the end. */
    private final Map<DatumName, List<Holding>> holdings = new TreeMap<>();

    /** The same, for look-ups. A reconciliation makes several for each datum, and a tree is ten times slower. */
    private final Map<DatumName, List<Holding>> byName = new LinkedHashMap<>();

    private final Set<String> acquiredSystems = new TreeSet<>();

    /** Held jobs of groups. */
    private final Map<DataGroupName, Holding> groupJobs = new TreeMap<>();

    /** Held data that must be released: {@code down} runs, or is due now or later. This includes those that linger. */
    private final Set<Holding> toBeReleased = new TreeSet<>(Holding.ORDER);

    /** Ids of those data, in all systems. */
    private final Multiset<String> idsToBeReleased = TreeMultiset.create();

    /** Configurations under which held data may have been acquired. */
    private final Multiset<String> configurationTexts = LinkedHashMultiset.create();

    /** Resource agents of the held data. */
    private final Multiset<ResourceAgent> resourceAgents = LinkedHashMultiset.create();

    /**
     * Whether the host may have configured data that flip did not acquire. That is assumed until this server has
     * settled for the first time while it is up.
     */
    private boolean foreign;

    /**
     * Adds data that an earlier incarnation may have left.
     *
     * @param foreign whether the host may have data that flip did not acquire
     */
    void sweep(Collection<ConfiguredDatum> leftBehind, boolean foreign) {
        this.foreign = foreign;
        leftBehind.forEach(this::leftBehind);
    }

    /** Adds a datum that somebody else may have put on this host, and that must be released. */
    void sweepForeign(ConfiguredDatum configuredDatum) {
        if (!isHeld(configuredDatum.name()) && isRoomForSweep()) {
            for (int position = 0; position < configuredDatum.spec().steps().size(); position++) {
                Holding holding = findOrAdd(configuredDatum, position);
                holding.found(configuredDatum);
                index(holding);
            }
        }
    }

    /** Adds the stop of a unit that somebody else may have started, even if the datum is held with other settings. */
    void sweepForeignUnit(ConfiguredDatum configuredDatum) {
        if (isRoomForSweep()) {
            Holding last =
                    findOrAdd(configuredDatum, configuredDatum.spec().steps().size() - 1);
            unindex(last);
            if (last.isHeld()) {
                last.alsoRelease(configuredDatum);
            } else {
                last.found(configuredDatum);
            }
            index(last);
        }
    }

    /**
     * If the state file has no room for another configuration, a sweep is skipped. A later scan of the host finds the
     * datum again.
     */
    private boolean isRoomForSweep() {
        return configurationTexts.elementSet().size() < PossibleHoldings.MAX_PARTS - 2;
    }

    void noForeign() {
        foreign = false;
    }

    boolean isForeignPossible() {
        return foreign;
    }

    private void leftBehind(ConfiguredDatum configuredDatum) {
        for (int position = 0; position < configuredDatum.spec().steps().size(); position++) {
            Holding known = findOrAdd(configuredDatum, position);
            // If the configuration has changed, the datum may have been acquired with either settings, so it is
            // released with both.
            List<ConfiguredDatum> variants = new ArrayList<>(known.isHeld() ? known.variants() : List.of());
            if (variants.stream().noneMatch(variant -> variant.releasesLike(configuredDatum))) {
                variants.add(configuredDatum);
                Holding holding = Holding.leftBehind(variants, position);
                unindex(known);
                steps(known.name()).set(position, holding);
                index(holding);
            }
        }
    }

    private Holding findOrAdd(ConfiguredDatum configuredDatum, int position) {
        List<Holding> steps = byName.computeIfAbsent(
                configuredDatum.name(), name -> holdings.computeIfAbsent(name, _ -> new ArrayList<>(1)));
        while (steps.size() <= position) {
            steps.add(Holding.down(configuredDatum, steps.size()));
        }
        return steps.get(position);
    }

    // Every change of a holding goes through these methods, which keep the indexes right.

    /** Notes the start of {@code alive}, under a lease until that moment. */
    void startAlive(DataGroupName group, ConfiguredDatum configuredDatum, int position, long run, Moment leaseUntil) {
        Holding holding = findOrAdd(configuredDatum, position);
        unindex(holding);
        holding.setGroup(group);
        holding.startAlive(configuredDatum, run, leaseUntil);
        index(holding);
    }

    /** Notes the start of another {@code alive} for a held datum. */
    void startRepair(Holding holding, long run, Moment leaseUntil) {
        unindex(holding);
        holding.startRepair(run, leaseUntil);
        index(holding);
    }

    /** Makes a released address count as held again, because {@code linger} is about to resume its connections. */
    Holding resume(Holding former, Moment leaseUntil) {
        Holding holding = findOrAdd(former.configuredDatum(), former.position());
        holding.setGroup(former.group());
        holding.resume(former.configuredDatum(), leaseUntil);
        index(holding);
        return holding;
    }

    /** Makes the release of a datum due. */
    void release(Moment now, Holding holding) {
        unindex(holding);
        holding.release(now);
        index(holding);
    }

    /** Notes the start of {@code down} or {@code linger}. */
    void startDown(Holding holding, long run) {
        unindex(holding);
        holding.startDown(run);
        index(holding);
    }

    /** Counts a datum as released although its {@code down} has not succeeded. */
    void abandon(Holding holding) {
        unindex(holding);
        holding.abandon();
        index(holding);
    }

    /** Takes the outcome of a run. */
    Holding.RunResult ended(Moment now, Holding holding, Verb verb, RunOutcome runOutcome) {
        unindex(holding);
        Holding.RunResult result = holding.ended(now, verb, runOutcome);
        index(holding);
        if (result == Holding.RunResult.ACQUIRED) {
            acquiredSystems.add(holding.name().system());
        }
        return result;
    }

    /** Returns whether this agent has acquired a datum of the system since it started. */
    boolean hasAcquired(String system) {
        return acquiredSystems.contains(system);
    }

    /**
     * Moves each held datum over to the plan's configuration if that releases it in the same way, so that the state
     * file can drop the older text. A removed datum whose {@code down} fails keeps its old configuration alive. Once
     * there are too many of those, their other data stay with them, so that no further configuration is needed.
     */
    void planned(Plan plan) {
        followRenamedGroups(plan);
        String text = plan.clusterSpec().configuration().text();
        Set<String> kept = new TreeSet<>();
        if (configurationTexts.elementSet().size() >= MAX_FORMER_CONFIGS) {
            all().stream()
                    .flatMap(holding -> holding.variants().stream())
                    .filter(held -> plan.configured(held.name())
                            .filter(held::releasesLike)
                            .isEmpty())
                    .forEach(held -> kept.add(held.configurationText()));
        }
        for (Holding holding : all()) {
            // Most views, such as that of a failover, have the configuration that the holding already names.
            if (!holding.isConfiguredBy(text)
                    && holding.variants().stream().noneMatch(it -> kept.contains(it.configurationText()))) {
                unindex(holding);
                plan.configured(holding.name()).ifPresent(holding::configured);
                index(holding);
            }
            if (!holding.isGroupJob()) {
                plan.find(holding.name()).map(PlacedGroup::name).ifPresent(holding::setGroup);
            }
        }
    }

    /**
     * Keeps a running job attached to its group when the group is renamed, which happens when a group without an id
     * gets another first datum. Otherwise the group would seem to have no job, and a second one would be started (I18).
     */
    private void followRenamedGroups(Plan plan) {
        if (plan.groups().keySet().containsAll(groupJobs.keySet())) {
            return;
        }
        Map<DataGroupName, DataGroupName> newNames = new TreeMap<>();
        for (Holding holding : all()) {
            if (holding.isHeld() && holding.isAcquiredHere() && !plan.groups().containsKey(holding.group())) {
                plan.find(holding.name()).ifPresent(placed -> newNames.putIfAbsent(holding.group(), placed.name()));
            }
        }
        for (Holding job : List.copyOf(groupJobs.values())) {
            DataGroupName name = newNames.get(job.group());
            if (name != null && !groupJobs.containsKey(name)) {
                unindex(job);
                job.setGroup(name);
                index(job);
            }
        }
    }

    /** Notes that all that is held now belongs to an incarnation that is over. */
    void endIncarnation() {
        toBeReleased.forEach(Holding::endIncarnation);
    }

    void forget(DatumName name) {
        if (isHeld(name)) {
            throw new AssertionError(name + " is forgotten while it is " + state(name));
        }
        holdings.remove(name);
        byName.remove(name);
    }

    private void index(Holding holding) {
        if (holding.isHeld()) {
            holding.variants().forEach(variant -> configurationTexts.add(variant.configurationText()));
            holding.variants()
                    .forEach(variant -> resourceAgents.addAll(variant.spec().steps()));
            if (holding.isGroupJob()) {
                groupJobs.putIfAbsent(holding.group(), holding);
            }
            if (!holding.isAliveOrStarting()) {
                toBeReleased.add(holding);
                idsToBeReleased.add(holding.name().datum());
            }
        }
    }

    private void unindex(Holding holding) {
        if (holding.isHeld()) {
            holding.variants().forEach(variant -> configurationTexts.remove(variant.configurationText()));
            holding.variants().forEach(variant -> variant.spec().steps().forEach(resourceAgents::remove));
            groupJobs.remove(holding.group(), holding);
            if (!holding.isAliveOrStarting()) {
                toBeReleased.remove(holding);
                idsToBeReleased.remove(holding.name().datum());
            }
        }
    }

    // Queries.

    /** The steps of a datum that have begun here, by position. */
    List<Holding> steps(DatumName name) {
        return byName.getOrDefault(name, List.of());
    }

    /** Finds a step of a datum. The positions count from 0, in the order in which the steps are acquired. */
    public Optional<Holding> find(DatumName name, int position) {
        List<Holding> steps = steps(name);
        return position < steps.size() ? Optional.of(steps.get(position)) : Optional.empty();
    }

    /** Finds a step that is acquired. */
    Optional<Holding> findAlive(DatumName name, int position) {
        return find(name, position).filter(it -> it.state() == HoldingState.ALIVE);
    }

    /** Finds a step that is acquired, by its kind. If the system has no step of that kind, its first step is meant. */
    Optional<Holding> findAlive(DatumName name, Step step) {
        return settings(name)
                .map(it -> Iterables.indexOf(it.spec().steps(), tool -> tool.step() == step))
                .flatMap(position -> findAlive(name, Math.max(0, position)));
    }

    /** Finds the one job of a group, in a system that has other steps before it. */
    Optional<Holding> groupJob(DataGroupName group) {
        return Optional.ofNullable(groupJobs.get(group));
    }

    /** Settings with which some steps of a datum are acquired, or being acquired. */
    Optional<ConfiguredDatum> settings(DatumName name) {
        for (Holding step : steps(name)) {
            if (step.isAliveOrStarting()) {
                return Optional.of(step.configuredDatum());
            }
        }
        return Optional.empty();
    }

    /** Returns whether any step of the datum counts as held. One that has failed here does not. */
    public boolean isHeld(DatumName name) {
        return Iterables.any(steps(name), Holding::isHeld);
    }

    /** Returns whether the next owner of the datum has to wait for any of its steps. */
    boolean isOwned(DatumName name) {
        return Iterables.any(steps(name), Holding::isOwned);
    }

    /** State of a whole datum. It is alive only when all its steps are. */
    public HoldingState state(DatumName name) {
        return stateOf(steps(name));
    }

    private HoldingState stateOf(List<Holding> steps) {
        if (steps.isEmpty()) {
            return HoldingState.DOWN;
        }
        if (steps.size() == 1 && steps.get(0).configuredDatum().spec().steps().size() == 1) {
            return steps.get(0).state();
        }
        Set<HoldingState> states = EnumSet.noneOf(HoldingState.class);
        states.addAll(stepStates(steps).values());
        // The datum may still be held with earlier settings that had more steps, and those count, too.
        for (Holding step : steps) {
            if (step.isHeld()) {
                states.add(step.state());
            }
        }
        if (states.size() == 1) {
            return states.iterator().next();
        }
        if (states.contains(HoldingState.RELEASING) || states.contains(HoldingState.UNKNOWN)) {
            return HoldingState.RELEASING;
        }
        return Iterables.any(steps, Holding::isHeld) ? HoldingState.ACQUIRING : HoldingState.FAILED;
    }

    private Map<Step, HoldingState> stepStates(List<Holding> steps) {
        Holding first = steps.get(0);
        SystemSpec spec = first.configuredDatum().spec();
        Map<Step, HoldingState> states = new EnumMap<>(Step.class);
        for (int position = 0; position < spec.steps().size(); position++) {
            HoldingState state = position < steps.size() ? steps.get(position).state() : HoldingState.DOWN;
            if (spec.isGroupJob(position) && first.isHeld()) {
                state = groupJob(first.group()).map(Holding::state).orElse(state);
            }
            states.put(spec.steps().get(position).step(), state);
        }
        return states;
    }

    /** Copy of the holdings of one datum. */
    public record Entry(
            ConfiguredDatum datum,
            HoldingState state,
            boolean held,
            boolean aliveOrStarting,
            int failures,
            Optional<String> lastFailure,
            ImmutableSortedMap<Step, HoldingState> steps,
            FailedRelease failedRelease) {}

    /** Copies each datum for the status. */
    public ImmutableList<Entry> copy(Rollbacks rollbacks) {
        return holdings.values().stream().map(steps -> copy(steps, rollbacks)).collect(ImmutableList.toImmutableList());
    }

    private Entry copy(List<Holding> steps, Rollbacks rollbacks) {
        ConfiguredDatum datum = steps.get(0).configuredDatum();
        HoldingState state = stateOf(steps);
        int failures = 0;
        Optional<String> failure = rollbacks.failure(datum.name());
        for (Holding step : steps) {
            if (state != HoldingState.ALIVE && !step.lastFailure().isEmpty()) {
                failures += step.failures();
                failure = Optional.of(step.lastFailure());
            }
        }
        return new Entry(
                datum,
                state,
                Iterables.any(steps, Holding::isHeld),
                Iterables.any(steps, Holding::isAliveOrStarting),
                failures,
                failure,
                datum.spec().steps().size() == 1
                        ? ImmutableSortedMap.of()
                        : ImmutableSortedMap.copyOf(stepStates(steps)),
                FailedRelease.of(steps));
    }

    /** All holdings, in order. The list is a copy, so any may be forgotten meanwhile. */
    ImmutableList<Holding> all() {
        return ImmutableList.copyOf(Iterables.concat(holdings.values()));
    }

    /** Returns whether the {@code down} of everything that is still held has failed. */
    boolean isEachReleaseFailing() {
        return all().stream().filter(Holding::isHeld).allMatch(holding -> holding.downFailures() > 0);
    }

    /** Returns whether anything is held, or may be. */
    boolean isAnythingHeld() {
        return !configurationTexts.isEmpty();
    }

    /** Holdings that must be released, in order. The list is a copy, so any may change meanwhile. */
    ImmutableList<Holding> toBeReleased() {
        return ImmutableList.copyOf(toBeReleased);
    }

    /** Holdings whose release failed, and that nobody waits for. */
    Stream<Holding> stuck() {
        return toBeReleased.stream().filter(Holding::isStuck);
    }

    boolean isAnythingToBeReleased() {
        return !toBeReleased.isEmpty();
    }

    int countToBeReleased() {
        return toBeReleased.size();
    }

    /** Resource agents of the held data. */
    Set<ResourceAgent> resourceAgents() {
        return resourceAgents.elementSet();
    }

    /** Returns whether a datum with the same id, of another system, is being released here. */
    boolean isSameIdBeingReleased(DatumName name) {
        return idsToBeReleased.count(name.datum())
                > steps(name).stream().filter(toBeReleased::contains).count();
    }

    /**
     * Returns whether data may be acquired under that configuration. They may not while the state file has to keep too
     * many others, whose data could not be released yet.
     */
    boolean isRoomFor(String configurationText) {
        int former = configurationTexts.elementSet().size() - (configurationTexts.contains(configurationText) ? 1 : 0);
        return former < MAX_FORMER_CONFIGS;
    }

    /** Returns whether these configurations can be remembered beside those of the held data. */
    boolean isRoomForAll(Stream<String> texts) {
        return Stream.concat(configurationTexts.elementSet().stream(), texts)
                        .distinct()
                        .count()
                < MAX_FORMER_CONFIGS;
    }

    /** Next moment at which a {@code down} is due again. */
    Moment wakeAt(Moment now) {
        Moment wake = Moment.FOREVER;
        for (Holding holding : toBeReleased) {
            if (holding.dueAt().isAfter(now)) {
                wake = Moment.earlier(wake, holding.dueAt());
            }
        }
        return wake;
    }
}
