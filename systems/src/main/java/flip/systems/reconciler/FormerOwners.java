package flip.systems.reconciler;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Verb;
import flip.systems.event.Passing;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What the other servers have reported about their {@link LingeringAddresses}. Every server keeps this for its status,
 * and the new owner of such an address has its driver pass the packets of the old connections to the former owner.
 *
 * <p>A report counts for one {@code ping_timeout}. If the former owner crashes, the owner therefore soon answers those
 * packets with a reset again, and the clients reconnect instead of waiting for a timeout.
 *
 * <p>A former owner that was voted down may only have stalled ({@link KeptConnections}). Until it reports, or its time
 * is over, the new owner holds the packets. That is noted here as a report without a next hop.
 */
final class FormerOwners {
    private final DesiredState desiredState;
    private final Holdings holdings;
    private final List<Action> actions;
    private final Table<DatumName, ServerId, Heard> heard = TreeBasedTable.create();

    /** The last request to the driver for each address whose packets are being passed. */
    private final Map<DatumName, Passing> passing = new TreeMap<>();

    /** Addresses whose former owner has reported while their packets were being held. */
    private final Set<DatumName> kept = new TreeSet<>();

    private Moment expiresAt = Moment.FOREVER;

    private record Heard(String nextHop, long connections, Moment until) {
        boolean isHold() {
            return nextHop.isEmpty();
        }
    }

    FormerOwners(DesiredState desiredState, Holdings holdings, List<Action> actions) {
        this.desiredState = desiredState;
        this.holdings = holdings;
        this.actions = actions;
    }

    void reported(Moment now, ServerId from, Message.Lingering report) {
        Moment until = now.plus(desiredState.plan().timing().pingTimeout());
        for (Message.LingeringAddress address : report.addresses()) {
            DatumName name = new DatumName(report.system(), address.datum());
            if (address.nextHop().isEmpty()) {
                heard.remove(name, from);
            } else if (desiredState.plan().find(name).isPresent()) {
                Heard last = heard.put(name, from, new Heard(address.nextHop(), address.connections(), until));
                if (last != null && last.isHold()) {
                    kept.add(name);
                }
                expiresAt = Moment.earlier(expiresAt, until);
            }
            update(now, name);
        }
    }

    /** Takes the plan that has just come into force. A report may have arrived before it. */
    void planned(Moment now, Plan before) {
        kept.removeIf(name -> !desiredState.isAssignedHere(name));
        for (PlacedGroup placed : desiredState.plan().ours()) {
            placed.configuredData().stream()
                    .map(ConfiguredDatum::name)
                    .filter(name -> KeptConnections.covers(placed, name))
                    .forEach(name -> before.owners(name).forEach(former -> holdIfDown(now, name, former)));
        }
        heard.rowKeySet().forEach(name -> update(now, name));
    }

    private void holdIfDown(Moment now, DatumName name, ServerId former) {
        Plan plan = desiredState.plan();
        // The vote comes a guard after the end of the lease. This server's own count of the silence would not do,
        // because servers without a vote seldom ping each other.
        Moment until = now.minus(plan.timing().guard()).plus(KeptConnections.MAX_STALL);
        boolean isDown = plan.view()
                .stateOf(former)
                .filter(it -> it.state() == ServerState.State.DOWN)
                .isPresent();
        if (isDown && until.isAfter(now)) {
            heard.put(name, former, new Heard("", 0, until));
            expiresAt = Moment.earlier(expiresAt, until);
        }
    }

    /** Forgets the reports that were not repeated in time. */
    void expire(Moment now) {
        if (expiresAt.isAfter(now)) {
            return;
        }
        List<DatumName> affected = heard.rowKeySet().stream()
                .filter(name -> heard.row(name).values().stream()
                        .anyMatch(it -> !it.until().isAfter(now)))
                .toList();
        heard.values().removeIf(it -> !it.until().isAfter(now));
        affected.forEach(name -> update(now, name));
        expiresAt = heard.values().stream().map(Heard::until).reduce(Moment.FOREVER, Moment::earlier);
    }

    private void update(Moment now, DatumName name) {
        Optional<Passing> wanted = desiredState.plan().find(name).flatMap(placed -> wanted(now, name, placed));
        Passing last = wanted.isPresent() ? passing.put(name, wanted.get()) : passing.remove(name);
        if (wanted.isPresent()) {
            actions.add(new Action.Pass(wanted.get()));
        } else if (last != null) {
            actions.add(new Action.Pass(new Passing(last.driver(), name, last.nextHop(), Duration.ZERO)));
        }
    }

    private Optional<Passing> wanted(Moment now, DatumName name, PlacedGroup placed) {
        if (!placed.spec().lingers()) {
            return Optional.empty();
        }
        String driver = placed.spec().firstStep().name(Verb.ALIVE);
        return candidates(name).stream()
                .flatMap(server -> Stream.ofNullable(heard.get(name, server)))
                .filter(it -> it.until().isAfter(now))
                .findFirst()
                .map(it -> new Passing(driver, name, it.nextHop(), it.until().since(now)));
    }

    /**
     * Returns the servers to which packets may be passed. After two quick moves, an earlier owner may not have ended
     * its lingering yet, so only the previous one counts. When the address moves back, this server keeps passing until
     * it has released it.
     */
    private List<ServerId> candidates(DatumName name) {
        if (desiredState.isAssignedHere(name)) {
            return desiredState.history().previousOwners(name);
        }
        return holdings.isOwned(name) ? desiredState.plan().owners(name) : List.of();
    }

    Stream<FormerOwner> list() {
        return heard.rowKeySet().stream()
                .flatMap(name -> heard.row(name).entrySet().stream()
                        .filter(it -> !it.getValue().isHold())
                        .map(it ->
                                new FormerOwner(it.getKey(), name, it.getValue().connections())));
    }

    OldConnections oldConnections() {
        ImmutableSortedSet<ServerId> undecided = heard.rowMap().values().stream()
                .flatMap(row -> Maps.filterValues(row, Heard::isHold).keySet().stream())
                .collect(ImmutableSortedSet.toImmutableSortedSet(Comparator.naturalOrder()));
        return new OldConnections(undecided, ImmutableSortedSet.copyOf(kept));
    }

    /** Moment at which {@link #expire} is due. */
    Moment wakeAt() {
        return expiresAt;
    }
}
