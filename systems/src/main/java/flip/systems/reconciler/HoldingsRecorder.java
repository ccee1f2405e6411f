package flip.systems.reconciler;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.Effect;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.PossibleHoldings;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpecCache;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.placement.Plan;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Adds to each persistent state what this server may hold, which is what it holds now and what the known view assigns
 * to it. A plan takes effect only once such a state is durable. Otherwise the next start after a crash could miss an
 * address that is still on the host, and it would have two owners (I3). Released data stay listed until the next write,
 * which follows when this server has settled.
 */
public final class HoldingsRecorder {
    private final ServerId self;
    private final ClusterSpecCache specCache;
    private final Holdings holdings;
    private final Rollbacks rollbacks;
    private final Supplier<Stream<ConfiguredDatum>> mayLinger;

    /** Plans of the states that are on their way to the disk. */
    private final TreeMap<Long, Optional<Plan>> written = new TreeMap<>();

    private Optional<Plan> latest = Optional.empty();
    private Optional<PersistentState> last = Optional.empty();
    private Optional<Plan> durable = Optional.empty();

    public HoldingsRecorder(ServerId self, ClusterSpecCache specCache, Reconciler reconciler) {
        this.self = self;
        this.specCache = specCache;
        holdings = reconciler.holdings();
        rollbacks = reconciler.rollbacks();
        mayLinger = reconciler::mayLinger;
    }

    /**
     * Adds the possible holdings to a state that is about to be written. The state may already have the number of the
     * next incarnation, so the present one is passed in.
     */
    public PersistentState written(Effect.Persist persist, Incarnation incarnation) {
        PersistentState persistentState = persist.persistentState();
        latest = plan(persistentState);
        written.put(persist.number(), latest);
        last = Optional.of(persistentState.withPossibleHoldings(possibleHoldings(persistentState, incarnation)));
        return last.get();
    }

    /** Returns whether the last written state lists data that are not held any more. */
    public boolean isOutdated(Incarnation incarnation) {
        return last.filter(persistentState ->
                        !possibleHoldings(persistentState, incarnation).equals(persistentState.possibleHoldings()))
                .isPresent();
    }

    /** Notes that all states up to that number are durable. */
    public void persisted(long number) {
        Map.Entry<Long, Optional<Plan>> last = written.floorEntry(number);
        if (last != null) {
            durable = last.getValue();
            written.headMap(number, true).clear();
        }
    }

    /** Plan of a view. It is empty until a durable state lists all that the plan gives to this server. */
    public Optional<Plan> plan(View view) {
        return durable.filter(plan -> plan.view().equals(view));
    }

    private Optional<Plan> plan(PersistentState persistentState) {
        View view = persistentState.knownView();
        if (!view.isSupported()) {
            // This version could misread the owners, and report that it has settled while it holds another server's
            // data (I3).
            return Optional.empty();
        }
        if (!view.isFormed() || latest.filter(plan -> plan.view().equals(view)).isPresent()) {
            return view.isFormed() ? latest : Optional.empty();
        }
        return specCache
                .inForce(view)
                .or(() -> Optional.of(persistentState.configurationText())
                        .filter(text -> !text.isEmpty())
                        .map(specCache::read)
                        .filter(clusterSpec -> ClusterSpecCache.isOf(view, clusterSpec)))
                .map(clusterSpec -> new Plan(clusterSpec, view, self));
    }

    private PossibleHoldings possibleHoldings(PersistentState persistentState, Incarnation incarnation) {
        Map<String, Map<String, Set<String>>> byText = new LinkedHashMap<>();
        for (Holding holding : holdings.all()) {
            if (holding.isHeld()) {
                holding.variants().forEach(variant -> add(variant, byText));
            }
        }
        rollbacks.formerSettings().forEach(former -> add(former, byText));
        mayLinger.get().forEach(suspended -> add(suspended, byText));
        // An incarnation that is not up acquires nothing, so the plan's data need not be listed for it.
        if (persistentState.knownView().isUp(self, incarnation)) {
            latest.ifPresent(plan -> plan.ours().stream()
                    .flatMap(placed -> placed.configuredData().stream())
                    .forEach(configuredDatum -> add(configuredDatum, byText)));
        }
        ImmutableList.Builder<PossibleHoldings.Part> parts = ImmutableList.builder();
        byText.forEach((text, systems) -> parts.add(new PossibleHoldings.Part(text, sorted(systems))));
        return new PossibleHoldings(holdings.isForeignPossible(), parts.build());
    }

    private static void add(ConfiguredDatum configuredDatum, Map<String, Map<String, Set<String>>> byText) {
        byText.computeIfAbsent(configuredDatum.configurationText(), text -> new TreeMap<>())
                .computeIfAbsent(configuredDatum.spec().name(), system -> new TreeSet<>())
                .add(configuredDatum.datum().id());
    }

    private static ImmutableSortedMap<String, ImmutableSortedSet<String>> sorted(Map<String, Set<String>> systems) {
        ImmutableSortedMap.Builder<String, ImmutableSortedSet<String>> sorted = ImmutableSortedMap.naturalOrder();
        systems.forEach((system, data) -> sorted.put(system, ImmutableSortedSet.copyOf(data)));
        return sorted.buildOrThrow();
    }
}
