package flip.lab.sim;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Maps;
import flip.membership.protocol.Handoff;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.View;
import flip.membership.protocol.Witness;
import flip.membership.witness.WitnessAnswer;
import flip.membership.witness.WitnessRequest;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The witness of a pair. As a store it delays and loses requests and answers, and applies writes late. */
final class SimWitness {
    static final Witness STORE = new Witness.Store(ImmutableList.of("store"));
    static final Witness GATEWAY = new Witness.Gateway("10.0.0.254");

    private static final long USUAL_NANOS = 20_000_000;

    /** Most time by which a claim lands late. That is longer than a server waits for the answer. */
    private static final long LATEST_NANOS =
            WitnessRequest.Claim.TIMEOUT.plusSeconds(3).toNanos();

    /** Time after a pause for which a host counts as failing. */
    private static final long AFTER_PAUSE_NANOS = 10_000_000_000L;

    /** Longest pause between two requests to a store that docs/guides/witness.md names. */
    static final Duration MAX_PAUSE = Duration.ofSeconds(8);

    /** Time after which a pair knows that its gateway ignores pings: two tests, by docs/reference/witness.md. */
    private static final Duration PING_MEMORY = Duration.ofSeconds(125);

    /** Time for which a server whose pings fail waits for a peer that has served, by docs/reference/witness.md. */
    private static final Duration PEER_RETURN_TIME = Duration.ofMinutes(2);

    /** The first claim of a name, and whether its server was failing while a healthy one could have asked. */
    record Win(ServerId server, long askedAtNanos, boolean wasUnfair) {}

    /** The first request of a process for the record of a recovery, and when it ends at the latest. */
    private record RecoveryCheck(long askedAtNanos, long endNanos) {}

    private final Cluster cluster;
    private final Simulation simulation;
    private final RandomGenerator random;
    private final Map<String, String> stored = new TreeMap<>();
    private final Set<String> claimed = new TreeSet<>();
    private final Set<ServerId> cutOff = new TreeSet<>();
    private final Map<String, Win> wins = new TreeMap<>();

    private final Map<ServerId, Long> delayedUntil = new TreeMap<>();
    private final Map<ServerId, Long> failedUntil = new TreeMap<>();
    private final Map<String, Handoff> records = new TreeMap<>();
    private final Map<ServerId, RecoveryCheck> recoveryChecks = new TreeMap<>();
    private double faultRate;
    private boolean overwrites;
    private boolean losesAnswers;
    private boolean arpPasses = true;
    private boolean hasStrayDevice;
    private boolean answersPings = true;
    private final Map<ServerId, Long> postponedForFaultAt = new TreeMap<>();
    private final Map<ServerId, Long> sawOwnerAt = new TreeMap<>();
    private long refusesPingsSinceNanos = Disturbances.NEVER;

    /** Servers whose firewall drops all IP packets. They count as cut off, but their ARP still passes. */
    private final Set<ServerId> firewalled = new TreeSet<>();

    SimWitness(Cluster cluster, Simulation simulation) {
        this.cluster = cluster;
        this.simulation = simulation;
        random = simulation.random("witness");
    }

    /** Sets the share of the requests that are slow, or lost on either way. */
    void faults(double rate) {
        faultRate = rate;
    }

    /** Makes the store ignore the condition, as nginx's WebDAV does. */
    void overwrites(boolean it) {
        overwrites = it;
    }

    /** Makes the store apply each claim that reaches it, and lets all requests hang. */
    void losesAnswers(boolean it) {
        losesAnswers = it;
    }

    /** Cuts or mends the way from a server to the witness. */
    void cut(ServerId server, boolean cut) {
        firewalled.remove(server);
        if (cut ? cutOff.add(server) : cutOff.remove(server)) {
            simulation.disturbances().disturbCluster();
        }
    }

    /** Lets a server reach the gateway by ARP only, until the next {@link #cut}. */
    void dropIpPackets(ServerId server) {
        cut(server, true);
        firewalled.add(server);
    }

    /** Sets whether the gateway answers pings. */
    void answersPings(boolean it) {
        if (answersPings && !it) {
            refusesPingsSinceNanos = simulation.nowNanos();
        }
        answersPings = it;
    }

    void cutAll(boolean cut) {
        cluster.servers().forEach(server -> cut(server, cut));
    }

    boolean isReachedBy(ServerId server) {
        return !cutOff.contains(server);
    }

    /** Sets whether the servers hear each other's ARP answers. */
    void arpPasses(boolean it) {
        arpPasses = it;
    }

    /** Connects a third host that answers for one of the addresses. */
    void addStrayDevice() {
        hasStrayDevice = true;
    }

    /** Returns whether any server has begun a claim in the generation of that view. */
    boolean isClaimed(View view) {
        return claimed.contains(nameOf(view));
    }

    /** The claim that the store has for the generation of that view. */
    Optional<Win> win(View view) {
        return Optional.ofNullable(wins.get(nameOf(view)));
    }

    /** Returns whether the stored records lead from one view into the generation of another. */
    boolean leadsTo(View from, View to) {
        Handoff record = records.get(nameOf(from) + "-handoff");
        return from.generation() == to.generation() || (record != null && leadsTo(record.view(), to));
    }

    private boolean isUnfair(SimHost claimant) {
        // Loss and jitter let two servers notice a silence at different times.
        boolean isRaceFair =
                faultRate == 0 && cluster.network().networkConditions().equals(NetworkConditions.HEALTHY);
        long lease = cluster.simConfig().timing().pingTimeout().toNanos();
        boolean hasStalled = simulation.nowNanos() - claimant.resumedAtNanos() < AFTER_PAUSE_NANOS - 2 * lease
                && claimant.resumedAtNanos() > claimant.startedAtNanos()
                && claimant.lastPauseNanos() > lease * 0.51;
        return isRaceFair
                && (hasStalled || lacksCarrier(claimant))
                && cluster.hosts().stream().anyMatch(it -> !it.equals(claimant) && isHealthyVoter(it));
    }

    private boolean isHealthyVoter(SimHost host) {
        long calmSince = simulation.nowNanos() - AFTER_PAUSE_NANOS;
        return host.works()
                && host.disk()
                        .persistentState()
                        .filter(it -> it.knownView().isVoter(host.id(), it.identity()))
                        .isPresent()
                && host.disturbedAtNanos() < calmSince
                && isReachedBy(host.id())
                && !hasFailedSince(host.id(), calmSince)
                && !lacksCarrier(host);
    }

    private boolean lacksCarrier(SimHost host) {
        return host.health().monitor().isCarrierMissing();
    }

    private static String nameOf(View view) {
        return "flip-%016x-%d".formatted(view.clusterId(), view.generation());
    }

    /** Moment until which a server that reaches the witness still waits for a request that the simulator has spoilt. */
    long delayedUntilNanos() {
        return Maps.filterKeys(delayedUntil, this::isReachedBy).values().stream()
                .reduce(0L, Math::max);
    }

    /** Returns whether the store may have failed that server since that moment. */
    boolean hasFailedSince(ServerId server, long nanos) {
        return failedUntil.getOrDefault(server, Disturbances.NEVER) >= nanos;
    }

    private void noteDelay(ServerId server, Duration timeout) {
        long end = simulation.nowNanos() + timeout.toNanos();
        failedUntil.put(server, end);
        delayUntil(server, cluster.simConfig().witness().equals(GATEWAY) ? end : end + MAX_PAUSE.toNanos());
    }

    private void delayUntil(ServerId server, long nanos) {
        delayedUntil.merge(server, nanos, Math::max);
    }

    void ask(ServerId server, WitnessRequest request, Consumer<WitnessAnswer> answers) {
        if (request instanceof WitnessRequest.Claim claim) {
            claim(server, claim, answers);
        } else if (request instanceof WitnessRequest.Get get) {
            transmit(server, get, watchRecoveryCheck(server, get, answers), () -> read(get));
        } else if (request instanceof WitnessRequest.Put put) {
            transmit(server, put, answers, () -> write(server, put));
        } else if (request instanceof WitnessRequest.Probe probe) {
            probe(server, probe, answers);
        }
    }

    /**
     * W11: returns whether the first request of that process for the record of a recovery is spoilt, and still open.
     */
    boolean delaysRecoveryCheck(SimHost host) {
        return recoveryCheckOf(host)
                .filter(it -> simulation.nowNanos() < it.endNanos() && hasFailedSince(host.id(), it.askedAtNanos()))
                .isPresent();
    }

    private Optional<RecoveryCheck> recoveryCheckOf(SimHost host) {
        return Optional.ofNullable(recoveryChecks.get(host.id()))
                .filter(it -> it.askedAtNanos() >= host.startedAtNanos());
    }

    private Consumer<WitnessAnswer> watchRecoveryCheck(
            ServerId server, WitnessRequest.Get get, Consumer<WitnessAnswer> answers) {
        if (!get.name().endsWith("-recovered")
                || recoveryCheckOf(cluster.host(server)).isPresent()) {
            return answers;
        }
        long now = simulation.nowNanos();
        // A server gives up a second after the timeout.
        RecoveryCheck open =
                new RecoveryCheck(now, now + get.timeout().plusSeconds(1).toNanos());
        recoveryChecks.put(server, open);
        return answer -> {
            recoveryChecks.replace(server, open, new RecoveryCheck(now, now));
            answers.accept(answer);
        };
    }

    private void claim(ServerId server, WitnessRequest.Claim claim, Consumer<WitnessAnswer> answers) {
        claimed.add(claim.name());
        Win win = new Win(server, simulation.nowNanos(), isUnfair(cluster.host(server)));
        transmit(server, claim, answers, () -> {
            wins.putIfAbsent(claim.name(), win);
            String value = stored.merge(claim.name(), claim.value(), (first, next) -> overwrites ? next : first);
            simulation.trace().log(simulation.nowNanos(), server, () -> "claims " + claim.name() + ": " + value);
            return new WitnessAnswer.Stored(claim.id(), isFault(server, claim.timeout()) ? "<html>" : value);
        });
    }

    private WitnessAnswer read(WitnessRequest.Get get) {
        Handoff record = records.get(get.name());
        if (record != null) {
            return new WitnessAnswer.Found(get.id(), record);
        }
        String value = stored.get(get.name());
        return value == null ? new WitnessAnswer.Absent(get.id()) : new WitnessAnswer.Stored(get.id(), value);
    }

    private WitnessAnswer write(ServerId server, WitnessRequest.Put put) {
        if (records.putIfAbsent(put.name(), put.handoff()) == null) {
            simulation.trace().log(simulation.nowNanos(), server, () -> "stores " + put.name());
            // The peer may just have found the name empty.
            cluster.servers().forEach(it -> delayUntil(it, simulation.nowNanos() + MAX_PAUSE.toNanos()));
        }
        return new WitnessAnswer.Written(put.id());
    }

    /** Carries a request to the store, where the action runs, and carries its answer back. */
    private void transmit(
            ServerId server, WitnessRequest request, Consumer<WitnessAnswer> answers, Supplier<WitnessAnswer> action) {
        Duration timeout = request.timeout();
        if (!isReachedBy(server)) {
            noteDelay(server, timeout);
        }
        WitnessAnswer failure = new WitnessAnswer.Unknown(request.id(), "no route");
        if (!isReachedBy(server) || isFault(server, timeout)) {
            simulation.after(
                    random.nextBoolean() && !losesAnswers ? USUAL_NANOS : timeout.toNanos(),
                    () -> answers.accept(failure));
            return;
        }
        long delay = delay(server, timeout);
        boolean failsEarly = isFault(server, timeout);
        if (failsEarly) {
            simulation.after(random.nextLong(delay), () -> answers.accept(failure));
        }
        simulation.after(delay, () -> {
            WitnessAnswer answer = action.get();
            if (!failsEarly && !isFault(server, timeout) && !losesAnswers) {
                simulation.after(delay(server, timeout), () -> answers.accept(answer));
            }
        });
    }

    private void probe(ServerId server, WitnessRequest.Probe probe, Consumer<WitnessAnswer> answers) {
        boolean gatewayAnswers =
                (isReachedBy(server) || firewalled.contains(server)) && !isFault(server, probe.timeout());
        boolean answersPing = probe.pings() && answersPings && gatewayAnswers && isReachedBy(server);
        long faultAt = simulation.disturbances().ofCluster();
        if (probe.pings()
                && !answersPings
                && simulation.nowNanos() < refusesPingsSinceNanos + PING_MEMORY.toNanos()
                && !Objects.equals(postponedForFaultAt.put(server, faultAt), faultAt)) {
            // The server cannot tell this from a firewall of its own, so after each fault it may let its peer claim
            // first.
            Timing timing = cluster.simConfig().timing();
            delayUntil(
                    server,
                    simulation.nowNanos()
                            + timing.pingTimeout().plus(timing.longestBinding()).toNanos());
        }
        boolean peerAnswers = arpPasses
                && cluster.holds().all().stream().anyMatch(it -> !it.server().equals(server));
        boolean isAddressInUse = probe.checksAddresses() && (peerAnswers || hasStrayDevice);
        if (probe.pings() && !answersPings) {
            excuseWaitForPeer(server, probe, isAddressInUse);
        }
        boolean isQuick =
                gatewayAnswers && answersPing == probe.pings() && (isAddressInUse || !probe.checksAddresses());
        simulation.after(
                isQuick ? 1 + random.nextLong(USUAL_NANOS) : probe.timeout().toNanos(),
                () -> answers.accept(
                        new WitnessAnswer.Probed(probe.id(), gatewayAnswers, isAddressInUse, answersPing)));
    }

    /**
     * A server that has seen its peer serve cannot tell a gateway that ignores pings from a firewall of its own, so it
     * may wait for the peer to return. The excuse ends as soon as the server stops pinging.
     */
    private void excuseWaitForPeer(ServerId server, WitnessRequest.Probe probe, boolean isAddressInUse) {
        long now = simulation.nowNanos();
        if (isAddressInUse) {
            sawOwnerAt.put(server, now);
        } else if (now < sawOwnerAt.getOrDefault(server, Disturbances.NEVER) + PEER_RETURN_TIME.toNanos()) {
            delayUntil(server, now + probe.timeout().toNanos());
        }
    }

    private long delay(ServerId server, Duration timeout) {
        return 1 + random.nextLong(isFault(server, timeout) ? LATEST_NANOS : USUAL_NANOS);
    }

    /** Draws whether to spoil a request with that timeout. */
    private boolean isFault(ServerId server, Duration timeout) {
        boolean isFault = random.nextDouble() < faultRate;
        if (isFault) {
            noteDelay(server, timeout);
        }
        return isFault;
    }
}
