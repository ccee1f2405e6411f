package flip.systems.reconciler;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Multimaps;
import flip.membership.Notice;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Message;
import flip.membership.protocol.Message.LingeringAddress;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.DatumName;
import flip.systems.event.RunOutcome;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Reassignment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The former owner's side of a planned move that keeps its TCP connections (docs/internals/handover.md, "Lingering").
 *
 * <p>When a healthy server gives an address away, the {@link Releaser} may start {@code linger} in place of
 * {@code down}. The driver then stops answering ARP and accepting connections, so the successor may acquire the address
 * as after any release. The old connections live on, because the successor passes their packets to this server
 * ({@link FormerOwners}). The idea is the "second chance" of GitHub's GLB, and of Fastly's faild (Araújo et al., NSDI
 * 2018).
 *
 * <p>The lingering ends with an ordinary {@code down}, which resets whatever is left, or with an {@code alive} if the
 * address comes back. This class decides when that {@code down} is due, and keeps the other servers informed until
 * then. Nothing here can delay a move: if {@code linger} fails, {@code down} follows at once, and if a report is lost,
 * only the old connections are lost with it.
 */
final class LingeringAddresses {
    /** Reports in each {@code ping_timeout}. The owner keeps passing packets even if two in a row are lost. */
    private static final int REPORTS_PER_TIMEOUT = 4;

    private final DesiredState desiredState;
    private final Holdings holdings;
    private final Rollbacks rollbacks;
    private final HealthReporter healthReporter;
    private final List<Action> actions;

    /** Addresses from the request for {@code linger} until their {@code down} is due, or they have come back. */
    private final Map<DatumName, Entry> entries = new TreeMap<>();

    /** Addresses whose lingering has begun or ended since the last report. */
    private final Set<DatumName> unreported = new TreeSet<>();

    private Moment reportAt = Moment.FOREVER;

    private static final class Entry {
        final Holding holding;
        final ServerId successor;
        String nextHop = "";
        long connections;

        Entry(Holding holding, ServerId successor) {
            this.holding = holding;
            this.successor = successor;
        }

        /** Returns whether the driver has confirmed the request. */
        boolean hasBegun() {
            return holding.state() == HoldingState.LINGERING && !holding.isRunning();
        }
    }

    LingeringAddresses(
            DesiredState desiredState,
            Holdings holdings,
            Rollbacks rollbacks,
            HealthReporter healthReporter,
            List<Action> actions) {
        this.desiredState = desiredState;
        this.holdings = holdings;
        this.rollbacks = rollbacks;
        this.healthReporter = healthReporter;
        this.actions = actions;
    }

    /** Returns whether an address that has to go may linger, provided that this server has a lease and the time. */
    boolean mayBegin(Holding holding) {
        return holding.isIntact() && isAllowed(holding);
    }

    /** Returns whether the configuration, the plan and the health of this server let an address linger. */
    boolean isAllowed(Holding holding) {
        if (!isConfigured(holding) || !isHealthy(holding)) {
            return false;
        }
        PlacedGroup placed = desiredState.plan().find(holding.name()).orElseThrow();
        Reassignment move = new Reassignment(desiredState.view(), desiredState.view(), placed, desiredState.self());
        return desiredState.isOwnedElsewhere(holding.name()) && !move.hasDatumFailed() && !move.isOwnerUnfit();
    }

    /**
     * Returns whether the configuration still allows it. An {@code alive} with other settings, or of another system
     * with the same address, would have to wait until the lingering has ended.
     */
    private boolean isConfigured(Holding holding) {
        DatumName name = holding.name();
        return desiredState
                        .plan()
                        .configured(name)
                        .filter(it -> it.spec().lingers())
                        .filter(it -> holding.configuredDatum().worksLike(it) && it.worksLike(rollbacks.choose(it)))
                        .isPresent()
                && desiredState.plan().groupsWith(name.datum()).size() == 1;
    }

    /**
     * Returns whether this server is healthy enough to linger. A check that has only begun to fail does not count yet.
     */
    private boolean isHealthy(Holding holding) {
        Fitness fitness =
                healthReporter.fitness(holding.name().system()).health().fitness();
        return fitness == Fitness.FIT || fitness == Fitness.FALLING;
    }

    /** Notes that {@code linger} starts, after {@link #mayBegin} has allowed it. */
    void requested(Holding holding) {
        entries.put(
                holding.name(),
                new Entry(holding, desiredState.plan().owners(holding.name()).get(0)));
    }

    void began(DatumName name, String nextHop) {
        Entry entry = entries.get(name);
        if (entry != null) {
            entry.nextHop = nextHop;
        }
    }

    /** Takes the outcome of {@code linger}. Unless this sets a later moment, {@code down} is due at once. */
    void runEnded(Moment now, Holding holding, RunOutcome outcome) {
        DatumName name = holding.name();
        Entry entry = entries.get(name);
        if (entry == null) {
            return; // The address was lost during the run.
        }
        if (!entry.hasBegun() || entry.nextHop.isEmpty()) {
            entries.remove(name);
            String sentence = "the open connections of %s are reset, because they cannot be finished here: %s";
            publish(Notice.Code.LINGER_FAILED, name, sentence.formatted(name, outcome.reason()));
            return;
        }
        Duration limit =
                desiredState.spec(holding.configuredDatum()).supervision().linger();
        holding.lingerUntil(now.plus(limit));
        unreported.add(name);
        String sentence =
                "this server finishes the open connections of %s, for %d s at most, while %s takes the new ones";
        publish(Notice.Code.LINGER_STARTED, name, sentence.formatted(name, limit.toSeconds(), entry.successor));
    }

    void counted(Moment now, DatumName name, long connections) {
        Entry entry = entries.get(name);
        if (entry != null && entry.hasBegun()) {
            if (entry.connections == 0) {
                unreported.add(name); // A drain is waiting for the first count.
            }
            entry.connections = connections;
            if (connections == 0) {
                end(now, entry, "the last one has ended");
            }
        }
    }

    /** Notes that an address may be gone from this host. Returns whether it was lingering. */
    boolean lost(Moment now, DatumName name, String reason) {
        holdings.find(name, 0).ifPresent(Holding::markDamaged);
        Entry entry = entries.get(name);
        if (entry != null) {
            end(now, entry, reason);
        }
        return entry != null;
    }

    /** Makes {@code down} due for each address that must not linger any longer. */
    void endIfNeeded(Moment now, boolean isEntitled, boolean isReleasingAll) {
        for (Entry entry : List.copyOf(entries.values())) {
            if (entry.hasBegun()) {
                whyEnd(now, entry, isEntitled, isReleasingAll).ifPresent(reason -> end(now, entry, reason));
            }
        }
    }

    /** Makes {@code down} due for all addresses that linger. */
    void endAll(Moment now, String reason) {
        List.copyOf(entries.values()).stream().filter(Entry::hasBegun).forEach(it -> end(now, it, reason));
    }

    private Optional<String> whyEnd(Moment now, Entry entry, boolean isEntitled, boolean isReleasingAll) {
        Holding holding = entry.holding;
        List<ServerId> owners = desiredState.plan().owners(holding.name());
        if (!isEntitled) {
            return Optional.of("this server has lost its lease");
        } else if (isReleasingAll) {
            return Optional.of("this server releases everything");
        } else if (!isConfigured(holding)) {
            return Optional.of("the configuration has changed");
        } else if (!isHealthy(holding)) {
            return Optional.of("this server has become unhealthy");
        } else if (!owners.contains(entry.successor) && !owners.contains(desiredState.self())) {
            return Optional.of(entry.successor + " no longer has the address");
        }
        return holding.isDownDue(now) ? Optional.of("the time limit is over") : Optional.empty();
    }

    private void end(Moment now, Entry entry, String reason) {
        DatumName name = entry.holding.name();
        entries.remove(name);
        if (entry.hasBegun()) {
            entry.holding.lingerUntil(now);
            ended(name, entry.connections, reason);
        }
    }

    private void ended(DatumName name, long resets, String reason) {
        unreported.add(name);
        String sentence = "this server no longer finishes the connections of %s, because %s%s"
                .formatted(name, reason, resets == 0 ? "" : "; it closes the remaining " + resets);
        actions.add(new Action.Publish(
                notice(Notice.Code.LINGER_ENDED, name, sentence).with("connections", resets)));
    }

    /** Reports that an address has moved in a stall which was too long for its connections. */
    void missed(DatumName name, Duration limit) {
        String sentence =
                "this server has lost the open connections of %s, because it was not back and healthy %d s after its lease had ended"
                        .formatted(name, limit.toSeconds());
        publish(Notice.Code.LINGER_ENDED, name, sentence);
    }

    private void publish(Notice.Code code, DatumName name, String sentence) {
        actions.add(new Action.Publish(notice(code, name, sentence)));
    }

    private static Notice.Generic notice(Notice.Code code, DatumName name, String sentence) {
        return new Notice.Generic(code, sentence).with("system", name.system()).with("datum", name.datum());
    }

    /** Tells the other servers what has changed, and repeats the rest when that is due. */
    void report(Moment now) {
        for (Entry entry : List.copyOf(entries.values())) {
            if (entry.holding.isAliveOrStarting()) {
                entries.remove(entry.holding.name());
                ended(entry.holding.name(), 0, "the address has come back, and keeps them");
            }
        }
        if (!reportAt.isAfter(now)) {
            list().forEach(it -> unreported.add(it.name()));
            reportAt = Moment.FOREVER;
        }
        if (unreported.isEmpty()) {
            return;
        }
        ListMultimap<String, LingeringAddress> bySystem =
                MultimapBuilder.treeKeys().arrayListValues().build();
        unreported.forEach(name -> bySystem.put(name.system(), describe(name)));
        unreported.clear();
        Multimaps.asMap(bySystem).forEach(this::send);
        Duration period = desiredState.plan().timing().pingTimeout().dividedBy(REPORTS_PER_TIMEOUT);
        reportAt = entries.isEmpty() ? Moment.FOREVER : Moment.earlier(reportAt, now.plus(period));
    }

    private LingeringAddress describe(DatumName name) {
        Entry entry = entries.get(name);
        return entry == null || !entry.hasBegun()
                ? new LingeringAddress(name.datum(), "", 0)
                : new LingeringAddress(name.datum(), entry.nextHop, entry.connections);
    }

    private void send(String system, List<LingeringAddress> addresses) {
        View view = desiredState.view();
        ImmutableList<ServerId> others = view.serverStates().keySet().stream()
                .filter(it -> !it.equals(desiredState.self()) && view.isUp(it))
                .collect(ImmutableList.toImmutableList());
        for (List<LingeringAddress> part : Lists.partition(addresses, Message.Lingering.MAX_ADDRESSES)) {
            actions.add(new Action.Report(others, new Message.Lingering(system, ImmutableList.copyOf(part))));
        }
    }

    Stream<FormerOwner> list() {
        return entries.values().stream()
                .filter(Entry::hasBegun)
                .map(it -> new FormerOwner(desiredState.self(), it.holding.name(), it.connections));
    }

    /** Moment at which the next report is due. */
    Moment wakeAt() {
        return reportAt;
    }
}
