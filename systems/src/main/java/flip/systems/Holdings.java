package flip.systems;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import flip.membership.protocol.Moment;
import flip.membership.protocol.PossibleHoldings;
import flip.systems.NodeStatus.HoldingState;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Verb;
import flip.systems.placement.Plan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Data that this server holds, or may hold. */
final class Holdings {
    /**
     * Most older configurations with data that are still held. A persistent state has room for one
     * more, and for the plan.
     */
    static final int MAX_FORMER_CONFIGS = PossibleHoldings.MAX_PARTS / 2;

    private final Map<DatumName, Holding> holdings = new TreeMap<>();

    /** Held data that must be released: {@code down} runs, or is due. */
    private final NavigableMap<DatumName, Holding> toBeReleased = new TreeMap<>();

    /** Ids of those data, in all systems. */
    private final Multiset<String> idsToBeReleased = TreeMultiset.create();

    /** Configurations under which held data may have been acquired. */
    private final Multiset<String> configurationTexts = LinkedHashMultiset.create();

    /** Tools of the held data. */
    private final Multiset<ResourceAgent> resourceAgents = LinkedHashMultiset.create();

    /** Set until this server has settled while it was up: its host may have foreign data. */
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
        // Without room, a later look at the host finds it.
        if (!isHeld(configuredDatum.name())
                && configurationTexts.elementSet().size() < PossibleHoldings.MAX_PARTS - 2) {
            Holding holding =
                    find(configuredDatum.name()).orElseGet(() -> Holding.down(configuredDatum));
            holding.found(configuredDatum);
            add(holding);
        }
    }

    void noForeign() {
        foreign = false;
    }

    boolean isForeignPossible() {
        return foreign;
    }

    private void leftBehind(ConfiguredDatum configuredDatum) {
        Holding known = holdings.get(configuredDatum.name());
        if (known == null) {
            add(Holding.leftBehind(List.of(configuredDatum)));
        } else if (known.variants().stream()
                .noneMatch(variant -> variant.releasesLike(configuredDatum))) {
            // The file has changed since, so the datum may have been acquired in either way.
            List<ConfiguredDatum> variants = new ArrayList<>(known.variants());
            variants.add(configuredDatum);
            uncount(known);
            add(Holding.leftBehind(variants));
        }
    }

    private void add(Holding holding) {
        holdings.put(holding.name(), holding);
        count(holding);
    }

    // Every change of a holding goes through these methods, which keep the indexes right.

    /** Notes the start of {@code alive}, under a lease until that moment. */
    void startAlive(ConfiguredDatum configuredDatum, long run, Moment leaseUntil) {
        Holding holding =
                holdings.computeIfAbsent(
                        configuredDatum.name(), name -> Holding.down(configuredDatum));
        uncount(holding);
        holding.startAlive(configuredDatum, run, leaseUntil);
        count(holding);
    }

    /** Notes the start of another {@code alive} for a held datum. */
    void startRepair(Holding holding, long run, Moment leaseUntil) {
        uncount(holding);
        holding.startRepair(run, leaseUntil);
        count(holding);
    }

    /** Makes the release of a datum due. */
    void release(Moment now, Holding holding) {
        uncount(holding);
        holding.release(now);
        count(holding);
    }

    /** Notes the start of {@code down}. */
    void startDown(Holding holding, long run) {
        uncount(holding);
        holding.startDown(run);
        count(holding);
    }

    /** Takes the outcome of a run. */
    Holding.RunResult ended(Moment now, Holding holding, Verb verb, RunOutcome runOutcome) {
        uncount(holding);
        Holding.RunResult result = holding.ended(now, verb, runOutcome);
        count(holding);
        return result;
    }

    /**
     * Takes over the plan's configuration where it releases a held datum in the same way. So older
     * configurations can be forgotten. Each removal that cannot be released leaves one behind. When
     * there are too many, they keep all their data, so that no further one is needed.
     */
    void planned(Plan plan) {
        Set<String> kept = new TreeSet<>();
        if (!isRoomFor("")) {
            holdings.values().stream()
                    .flatMap(holding -> holding.variants().stream())
                    .filter(
                            held ->
                                    plan.configured(held.name())
                                            .filter(held::releasesLike)
                                            .isEmpty())
                    .forEach(held -> kept.add(held.configurationText()));
        }
        for (Holding holding : holdings.values()) {
            if (holding.variants().stream()
                    .noneMatch(it -> kept.contains(it.configurationText()))) {
                uncount(holding);
                plan.configured(holding.name()).ifPresent(holding::configured);
                count(holding);
            }
        }
    }

    /** Notes that all that is held now belongs to an incarnation that is over. */
    void endIncarnation() {
        toBeReleased.values().forEach(Holding::endIncarnation);
    }

    void forget(DatumName name) {
        Holding gone = holdings.remove(name);
        if (gone != null && gone.isHeld()) {
            throw new AssertionError(name + " is forgotten while it is " + gone.state());
        }
    }

    private void count(Holding holding) {
        if (holding.isHeld()) {
            holding.variants()
                    .forEach(variant -> configurationTexts.add(variant.configurationText()));
            holding.variants()
                    .forEach(variant -> resourceAgents.add(variant.spec().resourceAgent()));
            if (!holding.isAliveOrStarting()) {
                toBeReleased.put(holding.name(), holding);
                idsToBeReleased.add(holding.name().datum());
            }
        }
    }

    private void uncount(Holding holding) {
        if (holding.isHeld()) {
            holding.variants()
                    .forEach(variant -> configurationTexts.remove(variant.configurationText()));
            holding.variants()
                    .forEach(variant -> resourceAgents.remove(variant.spec().resourceAgent()));
            if (!holding.isAliveOrStarting()) {
                toBeReleased.remove(holding.name());
                idsToBeReleased.remove(holding.name().datum());
            }
        }
    }

    // Questions.

    Optional<Holding> find(DatumName name) {
        return Optional.ofNullable(holdings.get(name));
    }

    /** Returns whether the datum counts as held. One that has failed here does not. */
    boolean isHeld(DatumName name) {
        return find(name).filter(Holding::isHeld).isPresent();
    }

    HoldingState state(DatumName name) {
        Holding holding = holdings.get(name);
        return holding == null ? HoldingState.DOWN : holding.state();
    }

    /** All holdings, in order. The list is a copy, so any may be forgotten meanwhile. */
    ImmutableList<Holding> all() {
        return ImmutableList.copyOf(holdings.values());
    }

    /**
     * Returns whether all that is held should be released, and each {@code down} has failed. Data
     * with a fence never count so: a new incarnation would call that off.
     */
    boolean isEachReleaseFailing() {
        return holdings.values().stream()
                .filter(Holding::isHeld)
                .allMatch(
                        holding ->
                                holding.downFailures() > 0
                                        && !holding.configuredDatum()
                                                .spec()
                                                .supervision()
                                                .fence()
                                                .isPresent());
    }

    /** Returns whether anything is held, or may be. */
    boolean isAnythingHeld() {
        return !configurationTexts.isEmpty();
    }

    /**
     * Holdings that must be released, in order. The list is a copy, so any may change meanwhile.
     */
    ImmutableList<Holding> toBeReleased() {
        return ImmutableList.copyOf(toBeReleased.values());
    }

    /** Holdings whose release failed, and that nobody waits for. */
    Stream<Holding> stuck() {
        return toBeReleased.values().stream().filter(Holding::isStuck);
    }

    boolean isAnythingToBeReleased() {
        return !toBeReleased.isEmpty();
    }

    /** Tools of the held data. */
    Set<ResourceAgent> resourceAgents() {
        return resourceAgents.elementSet();
    }

    /** Returns whether a datum with the same id, of another system, is being released here. */
    boolean isNamesakeBeingReleased(DatumName name) {
        return idsToBeReleased.count(name.datum()) > (toBeReleased.containsKey(name) ? 1 : 0);
    }

    /**
     * Returns whether data may be acquired under that configuration. They may not while too many
     * others must be remembered, because their data could not be released yet.
     */
    boolean isRoomFor(String configurationText) {
        int former =
                configurationTexts.elementSet().size()
                        - (configurationTexts.contains(configurationText) ? 1 : 0);
        return former < MAX_FORMER_CONFIGS;
    }

    /** Returns whether these configurations can be remembered beside those of the held data. */
    boolean isRoomForAll(Stream<String> texts) {
        return Stream.concat(configurationTexts.elementSet().stream(), texts).distinct().count()
                < MAX_FORMER_CONFIGS;
    }

    /** Next moment at which a {@code down} is due again. */
    Moment wakeAt(Moment now) {
        Moment wake = Moment.FOREVER;
        for (Holding holding : toBeReleased.values()) {
            if (holding.dueAt().isAfter(now)) {
                wake = Moment.earlier(wake, holding.dueAt());
            }
        }
        return wake;
    }
}
