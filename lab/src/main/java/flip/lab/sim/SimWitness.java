package flip.lab.sim;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Maps;
import flip.membership.WitnessAnswer;
import flip.membership.WitnessRequest;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.protocol.Witness;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The witness of a pair. As a store it delays and loses claims and answers, and applies claims late. */
final class SimWitness {
    static final Witness STORE = new Witness.Store(ImmutableList.of("store"));
    static final Witness GATEWAY = new Witness.Gateway("10.0.0.254");

    private static final long USUAL_NANOS = 20_000_000;

    /** Most time by which a claim lands late. That is longer than a server waits for the answer. */
    private static final long LATEST_NANOS = 8_000_000_000L;

    /** Time after a pause for which a host counts as failing. */
    private static final long AFTER_PAUSE_NANOS = 10_000_000_000L;

    /** The first claim of a name, and whether its server was failing while another one was healthy. */
    record Win(ServerId server, long askedAtNanos, boolean wasFailing) {}

    private final Cluster cluster;
    private final Simulation simulation;
    private final RandomGenerator random;
    private final Map<String, String> stored = new TreeMap<>();
    private final Set<String> claimed = new TreeSet<>();
    private final Set<ServerId> cutOff = new TreeSet<>();
    private final Map<String, Win> wins = new TreeMap<>();

    private final Map<ServerId, Long> delayedUntil = new TreeMap<>();
    private double faultRate;
    private boolean overwrites;
    private boolean losesAnswers;
    private boolean arpPasses = true;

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

    /** Makes the store apply each claim, and answer none. */
    void losesAnswers(boolean it) {
        losesAnswers = it;
    }

    /** Cuts or mends the way from a server to the witness. */
    void cut(ServerId server, boolean cut) {
        if (cut ? cutOff.add(server) : cutOff.remove(server)) {
            simulation.disturbances().disturbCluster();
        }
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

    /** Returns whether any server has begun a claim in the generation of that view. */
    boolean isClaimed(View view) {
        return claimed.contains(nameOf(view));
    }

    /** The claim that the store has for the generation of that view. */
    Optional<Win> win(View view) {
        return Optional.ofNullable(wins.get(nameOf(view)));
    }

    private boolean isFailing(SimHost host) {
        return simulation.nowNanos() - host.resumedAtNanos() < AFTER_PAUSE_NANOS
                || cluster.simConfig().systems().stream()
                        .anyMatch(it -> !host.health().monitor().hasCarrier(it.name()));
    }

    private static String nameOf(View view) {
        return "flip-%016x-%d".formatted(view.clusterId(), view.generation());
    }

    /** Moment until which a server that reaches the witness still waits for a request that the simulator has spoilt. */
    long delayedUntilNanos() {
        return Maps.filterKeys(delayedUntil, this::isReachedBy).values().stream()
                .reduce(0L, Math::max);
    }

    private void noteDelay(ServerId server, Duration timeout) {
        delayedUntil.put(server, simulation.nowNanos() + timeout.toNanos());
    }

    void ask(ServerId server, WitnessRequest request, Consumer<WitnessAnswer> answers) {
        if (request instanceof WitnessRequest.Claim claim) {
            claim(server, claim, answers);
        } else if (request instanceof WitnessRequest.Probe probe) {
            probe(server, probe, answers);
        }
    }

    private void claim(ServerId server, WitnessRequest.Claim claim, Consumer<WitnessAnswer> answers) {
        claimed.add(claim.name());
        if (!isReachedBy(server)) {
            noteDelay(server, claim.timeout());
        }
        WitnessAnswer failure = new WitnessAnswer.Unknown(claim.id(), "no route");
        if (!isReachedBy(server) || isFault(server, claim.timeout())) {
            simulation.after(
                    random.nextBoolean() ? USUAL_NANOS : claim.timeout().toNanos(), () -> answers.accept(failure));
            return;
        }
        Win win = new Win(
                server,
                simulation.nowNanos(),
                isFailing(cluster.host(server))
                        && cluster.hosts().stream().anyMatch(it -> it.works() && !isFailing(it)));
        long delay = delay(server, claim.timeout());
        boolean failsEarly = isFault(server, claim.timeout());
        if (failsEarly) {
            simulation.after(random.nextLong(delay), () -> answers.accept(failure));
        }
        simulation.after(delay, () -> {
            wins.putIfAbsent(claim.name(), win);
            String value = stored.merge(claim.name(), claim.value(), (first, next) -> overwrites ? next : first);
            simulation.trace().log(simulation.nowNanos(), server, () -> "claims " + claim.name() + ": " + value);
            if (!failsEarly && !isFault(server, claim.timeout()) && !losesAnswers) {
                String printed = isFault(server, claim.timeout()) ? "<html>" : value;
                simulation.after(
                        delay(server, claim.timeout()),
                        () -> answers.accept(new WitnessAnswer.Stored(claim.id(), printed)));
            }
        });
    }

    private void probe(ServerId server, WitnessRequest.Probe probe, Consumer<WitnessAnswer> answers) {
        boolean gatewayAnswers = isReachedBy(server) && !isFault(server, probe.timeout());
        boolean isAddressInUse = probe.checksAddresses()
                && arpPasses
                && cluster.holds().all().stream().anyMatch(it -> !it.server().equals(server));
        boolean isQuick = gatewayAnswers && (isAddressInUse || !probe.checksAddresses());
        simulation.after(
                isQuick ? 1 + random.nextLong(USUAL_NANOS) : probe.timeout().toNanos(),
                () -> answers.accept(new WitnessAnswer.Probed(probe.id(), gatewayAnswers, isAddressInUse)));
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
