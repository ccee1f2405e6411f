package flip.lab.sim;

import com.google.common.collect.Maps;
import flip.lab.check.KnownOutage;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.protocol.Witness;
import flip.membership.protocol.WitnessState;
import flip.systems.catalog.ClusterSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the servers that reach a quorum which can talk and write (I21). It reads hosts, links, disks and the witness.
 * Of a view on the disks it takes only the voters and the document, never who is up.
 */
final class QuorumObserver {
    /** Time until a pair goes on beside a disk that hangs: 20 s until its agent says so, and 10 s by R20. */
    private static final Duration PAIR_DISK_TIMEOUT = Duration.ofSeconds(30);

    private final Cluster cluster;
    private final Simulation simulation;
    private View view = View.NONE;
    private ClusterSpec document;
    private List<SimHost> working = List.of();
    private List<SimHost> workingVoters = List.of();
    private List<SimHost> quorate = List.of();
    private List<SimHost> reachable = List.of();
    private final Map<ServerId, KnownOutage> blockages = new TreeMap<>();

    /** For each server, the last moment at which its disk had the configuration that its view refers to. */
    private final Map<ServerId, Long> hadConfigurationAtNanos = new TreeMap<>();

    /** Since when the voters of a pair have worked and talked without a fault. */
    private long togetherSinceNanos;

    /** Last moment at which they had done so for long enough to begin a new generation. No earlier win may count. */
    private long renewedAtNanos;

    QuorumObserver(Cluster cluster) {
        this.cluster = cluster;
        simulation = cluster.simulation();
        document = cluster.reader().read(SimConfigCodec.write(cluster.simConfig()));
    }

    /** Reads the world again. The bound is the time that a pair has for a new generation. */
    void update(Duration bound) {
        // No views are tracked for a pair with the gateway, where both servers may choose some.
        View latest = cluster.checks().chosenViews().highest().orElseGet(() -> newestView(cluster.hosts()));
        List<SimHost> works = cluster.hosts().stream().filter(SimHost::works).toList();
        boolean isOtherDocument = latest.isFormed() && !latest.configVersion().equals(view.configVersion());
        if (isOtherDocument) {
            document = cluster.document(latest.configVersion());
        }
        if (isOtherDocument || !working.containsAll(works)) {
            simulation.disturbances().disturbCluster();
        }
        view = latest;
        working = works;
        workingVoters = working.stream().filter(this::votes).toList();
        quorate = working.stream()
                .filter(host -> isListed(host) && extendsToQuorum(List.of(), linkedTo(host, workingVoters)))
                .toList();
        reachable = cluster.hosts().stream()
                .filter(host ->
                        quorate.isEmpty() || quorate.stream().anyMatch(it -> hasRoute(host, it) && hasRoute(it, host)))
                .toList();
        blockages.clear();
        reachable.forEach(host -> findBlockage(host).ifPresent(it -> blockages.put(host.id(), it)));
        if (view.hasWitness()) {
            updatePair(bound);
        }
    }

    private void updatePair(Duration bound) {
        long now = simulation.nowNanos();
        togetherSinceNanos =
                Math.max(togetherSinceNanos, simulation.disturbances().ofCluster());
        if (needsWitness() || cluster.network().networkConditions().deliveryRate() < 1) {
            togetherSinceNanos = now;
        }
        if (now - togetherSinceNanos > bound.toNanos()) {
            renewedAtNanos = now;
        }
        cluster.hosts().stream()
                .filter(it -> !lacksConfiguration(it))
                .forEach(it -> hadConfigurationAtNanos.put(it.id(), now));
    }

    private boolean votes(SimHost host) {
        return view.isFormed()
                ? host.disk()
                        .persistentState()
                        .filter(it -> view.isVoter(host.id(), it.identity()))
                        .isPresent()
                : document.configuration().roster().voters().contains(host.id());
    }

    /** Returns whether some of the others complete these voters to a quorum in which all reach each other. */
    private boolean extendsToQuorum(List<SimHost> chosen, List<SimHost> others) {
        if (isQuorum(chosen)) {
            return true;
        }
        for (int at = 0; at < others.size(); at++) {
            List<SimHost> more = new ArrayList<>(chosen);
            more.add(others.get(at));
            if (extendsToQuorum(more, linkedTo(others.get(at), others.subList(at + 1, others.size())))) {
                return true;
            }
        }
        return false;
    }

    private boolean isQuorum(List<SimHost> voters) {
        if (!view.isFormed()) {
            return voters.size() == document.configuration().roster().voters().size();
        }
        if (view.hasWitness() && voters.size() == 1) {
            SimHost alone = voters.get(0);
            return (knowsVoters(voters) || canCatchUp(alone))
                    && (cluster.witness().isReachedBy(alone.id())
                            || (!hasGateway() && hasOutcome(alone, WitnessState.Outcome.WON)));
        }
        return voters.size() >= view.quorum() && knowsVoters(voters);
    }

    /** Returns whether these voters know that they are the voters, or can find that out from their disks. */
    private boolean knowsVoters(List<SimHost> voters) {
        View known = newestView(voters);
        if (known.clusterId() != view.clusterId()) {
            return voters.size() == view.countVoters();
        }
        Map<ServerId, Long> identities = new TreeMap<>();
        voters.forEach(it -> identities.put(it.id(), it.identity()));
        return known.generation() == view.generation()
                || cluster.checks().chosenViews().canGoOn(identities, view.clusterId(), known.generation());
    }

    private static View newestView(List<SimHost> hosts) {
        return hosts.stream()
                .flatMap(it -> it.disk().persistentState().stream())
                .map(PersistentState::knownView)
                .max(Comparator.comparingLong(View::epoch))
                .orElse(View.NONE);
    }

    private boolean hasOutcome(SimHost host, WitnessState.Outcome outcome) {
        return host.disk()
                .persistentState()
                .filter(it -> it.knownView().generation() == view.generation()
                        && it.witness().outcome() == outcome)
                .isPresent();
    }

    private boolean hasGateway() {
        return document.configuration().witness() instanceof Witness.Gateway;
    }

    private List<SimHost> linkedTo(SimHost host, List<SimHost> others) {
        return others.stream().filter(it -> isLinked(host, it)).toList();
    }

    private boolean isLinked(SimHost one, SimHost other) {
        return isOpen(one, other) && isOpen(other, one);
    }

    private boolean hasRoute(SimHost from, SimHost to) {
        return isOpen(from, to)
                || cluster.hosts().stream().anyMatch(it -> it.isRunning() && isOpen(from, it) && isOpen(it, to));
    }

    private boolean isOpen(SimHost from, SimHost to) {
        return !cluster.network().isCut(from.id(), to.id());
    }

    /** Returns why a server that works may not serve, as far as votes go. */
    Optional<KnownOutage> excuse(SimHost host) {
        if (!quorate.contains(host)
                && hasGateway()
                && view.isFormed()
                && !votes(host)
                && cluster.witness().isReachedBy(host.id())) {
            return Optional.of(KnownOutage.SECOND_WINNER_LEFT_ALONE);
        }
        if (hasGateway() && needsWitness() && isAdmittedUnknowingly(host)) {
            return Optional.of(KnownOutage.SECOND_WINNER_LEFT_ALONE);
        }
        if (!quorate.contains(host)) {
            return Optional.of(view.isFormed() ? KnownOutage.NO_QUORUM : KnownOutage.FIRST_START);
        }
        if (!view.hasWitness()) {
            return Optional.empty();
        }
        List<SimHost> pair = view.voters().stream().map(cluster::host).toList();
        for (int at = 0; at < 2; at++) {
            SimHost missing = pair.get(at);
            SimHost present = pair.get(1 - at);
            if (missing.works() && votes(missing) && isLinked(host, missing)) {
                continue;
            }
            if (missing.isRunning()
                    && missing.disk().isStalled()
                    && hasRoute(missing, present)
                    && hasRoute(present, missing)
                    && isWithin(PAIR_DISK_TIMEOUT.plus(cluster.longestBinding().multipliedBy(2)))) {
                return Optional.of(KnownOutage.DISK_HANGS);
            }
            // A pair that has been together since then has had the time to fetch it.
            if (lacksConfiguration(present)
                    && hadConfigurationAtNanos.getOrDefault(present.id(), 0L) >= renewedAtNanos) {
                return Optional.of(KnownOutage.CONFIG_NOT_FETCHED);
            }
            if (hasGateway()) {
                continue;
            }
            if (cluster.witness().delaysRecoveryCheck(present)) {
                return Optional.of(KnownOutage.RECOVERY_UNCHECKED);
            }
            boolean hasYielded =
                    present.shutDownAtNanos() >= renewedAtNanos && hasOutcome(present, WitnessState.Outcome.YIELDED);
            Optional<SimWitness.Win> win = cluster.witness()
                    .win(view)
                    .filter(it -> it.server().equals(missing.id()) && it.askedAtNanos() >= renewedAtNanos);
            // An unanswered claim, or a yield that was not heard, leaves nothing to give back.
            boolean hadToGiveBack = hasStoppedBesideStore(missing) && hasOutcome(missing, WitnessState.Outcome.WON);
            if ((hasYielded || win.isPresent())
                    && !hadToGiveBack
                    && win.filter(SimWitness.Win::wasUnfair).isEmpty()) {
                return whyWinnerIsAway(missing, present);
            }
        }
        return Optional.empty();
    }

    /** Returns the price for a server that may have the casting vote, and does not work together with its partner. */
    private Optional<KnownOutage> whyWinnerIsAway(SimHost winner, SimHost partner) {
        if (!votes(winner) || !(winner.isRunning() || winner.isShutDown())) {
            return Optional.of(KnownOutage.WINNER_LOST);
        }
        if (winner.isRunning()) {
            if (winner.disk().isStalled()) {
                return Optional.of(KnownOutage.WINNER_CANNOT_WRITE);
            }
            if (winner.isPaused()) {
                return Optional.of(KnownOutage.WINNER_HANGS);
            }
            if (!isLinked(winner, partner)) {
                return Optional.of(KnownOutage.WINNER_CUT_OFF);
            }
        }
        // What remains is a shutdown, which must give the casting vote back unless something else has gone wrong.
        long stoppedAt = winner.shutDownAtNanos();
        if (winner.disk().hasStalledSince(stoppedAt)) {
            return Optional.of(KnownOutage.WINNER_CANNOT_WRITE);
        }
        boolean hadPartner = partner.works()
                && isLinked(winner, partner)
                && simulation.disturbances().ofCluster() <= stoppedAt
                && cluster.network().networkConditions().deliveryRate() == 1;
        if (!hadPartner && cluster.witness().hasFailedSince(winner.id(), stoppedAt)) {
            return Optional.of(KnownOutage.HANDOFF_FAILS);
        }
        if (winner.resumedAtNanos() > stoppedAt) {
            return Optional.of(KnownOutage.WINNER_HANGS);
        }
        boolean isYieldLost = !winner.isRunning()
                && hasOutcome(partner, WitnessState.Outcome.YIELDED)
                && !hasOutcome(winner, WitnessState.Outcome.WON);
        return isYieldLost ? Optional.of(KnownOutage.YIELD_NOT_HEARD) : Optional.empty();
    }

    /** Returns whether the disk of a server has a view, but not the configuration to which that view refers. */
    private boolean lacksConfiguration(SimHost host) {
        return host.disk()
                .persistentState()
                .filter(it ->
                        it.knownView().isFormed() && !it.configurationText().isEmpty())
                .filter(it -> !cluster.reader()
                        .read(it.configurationText())
                        .configuration()
                        .configVersion()
                        .equals(it.knownView().configVersion()))
                .isPresent();
    }

    /** Returns whether the last fault of a host or link is at most so old. */
    private boolean isWithin(Duration time) {
        return simulation.nowNanos() - simulation.disturbances().ofCluster() <= time.toNanos();
    }

    /** Returns whether a server with a new identity was let in, and has not heard of that. */
    private boolean isAdmittedUnknowingly(SimHost host) {
        return view.isFormed() && votes(host) && !newestView(List.of(host)).isVoter(host.id(), host.identity());
    }

    /** Returns whether a server has stopped on request, while its store answered and nothing else hit it. */
    private boolean hasStoppedBesideStore(SimHost host) {
        return !hasGateway()
                && host.isShutDown()
                && !host.isRunning()
                && host.disturbedAtNanos() <= host.shutDownAtNanos()
                && !host.disk().hasStalledSince(host.shutDownAtNanos())
                && !cluster.witness().hasFailedSince(host.id(), host.shutDownAtNanos());
    }

    /** Returns whether the store has, or should have, a handoff record for each generation that a voter has missed. */
    private boolean canCatchUp(SimHost host) {
        View known = newestView(List.of(host));
        return known.clusterId() == view.clusterId()
                && known.witness() == view.witness()
                && known.isVoter(host.id(), host.identity())
                && (cluster.witness().leadsTo(known, view)
                        || view.voters().stream()
                                .map(cluster::host)
                                .anyMatch(it -> !it.equals(host) && hasStoppedBesideStore(it)));
    }

    /** Returns an excuse if each of these servers has one. A fault outweighs a price. */
    Optional<KnownOutage> excuse(List<SimHost> hosts) {
        List<KnownOutage> excuses =
                hosts.stream().flatMap(it -> excuse(it).stream()).toList();
        return excuses.size() == hosts.size()
                ? excuses.stream().max(Comparator.comparing(KnownOutage::kind))
                : Optional.empty();
    }

    /**
     * Returns the listed situation in which a failing release keeps each of these servers from coming up. A server that
     * is not up has no lease, so it neither acquires data nor leads an election.
     */
    Optional<KnownOutage> failingReleaseExcuse(List<SimHost> hosts) {
        if (hosts.isEmpty()) {
            return Optional.empty();
        }
        if (hosts.stream().allMatch(this::isStuckAfterFence)) {
            return Optional.of(KnownOutage.RELEASE_FAILS_AFTER_FENCE);
        }
        return hosts.stream().allMatch(this::isStuckInReplacedCluster)
                ? Optional.of(KnownOutage.RELEASE_FAILS_AFTER_RECOVERY)
                : Optional.empty();
    }

    private boolean isStuckAfterFence(SimHost host) {
        return host.mayBeInStartSweep()
                && host.scripts().stuckData().stream()
                        .map(it -> document.systems().get(it.system()))
                        .anyMatch(it -> it != null
                                && it.supervision().fence().isPresent()
                                && !it.driverNames().isEmpty());
    }

    private boolean isStuckInReplacedCluster(SimHost host) {
        View current = cluster.checks().chosenViews().highest().orElse(View.NONE);
        return !host.scripts().stuckData().isEmpty()
                && current.isRecovered()
                && host.disk()
                        .persistentState()
                        .filter(it ->
                                it.knownView().epoch() > 0 && it.knownView().clusterId() != current.clusterId())
                        .isPresent();
    }

    /** Returns the listed situation in which one of these servers can neither serve nor be voted down. */
    Optional<KnownOutage> blockage(List<ServerId> servers) {
        return Maps.filterKeys(blockages, servers::contains).values().stream().findFirst();
    }

    private Optional<KnownOutage> findBlockage(SimHost host) {
        if (hasOneWayLinks(host)) {
            return Optional.of(KnownOutage.ONE_WAY_LINKS);
        }
        if (view.hasWitness() && workingVoters.size() == 2 && isRelayedToVoter(host)) {
            return Optional.of(KnownOutage.RELAYED_PAIR);
        }
        return Optional.empty();
    }

    /** Returns whether a quorum needs the witness, because the voters of a pair do not both work and talk. */
    boolean needsWitness() {
        return view.hasWitness() && (workingVoters.size() < 2 || !isLinked(workingVoters.get(0), workingVoters.get(1)));
    }

    /** Returns whether a server and a voter exchange messages, but only through a third server. */
    private boolean isRelayedToVoter(SimHost host) {
        return host.isRunning()
                && workingVoters.stream()
                        .anyMatch(it -> !isLinked(host, it) && hasRoute(host, it) && hasRoute(it, host));
    }

    /** Returns whether a server hears a quorum and is heard by it, but only over links that each pass one direction. */
    private boolean hasOneWayLinks(SimHost host) {
        return host.isRunning()
                && !extendsToQuorum(List.of(), linkedTo(host, workingVoters))
                && working.stream().anyMatch(it -> isOpen(host, it) != isOpen(it, host));
    }

    /** Returns whether the other voters that work are too few to vote this one down. */
    boolean isNeeded(SimHost host) {
        return workingVoters.contains(host) && workingVoters.size() <= view.quorum();
    }

    boolean hasQuorum() {
        return !quorate.isEmpty();
    }

    boolean isFormed() {
        return view.isFormed();
    }

    /** Returns whether clients reach that host. They are on the side of the quorum. */
    boolean isReachable(SimHost host) {
        return reachable.contains(host);
    }

    boolean isListed(SimHost host) {
        return document.configuration().roster().find(host.id()).isPresent();
    }

    /** The configuration and the orders in force. */
    ClusterSpec document() {
        return document;
    }
}
