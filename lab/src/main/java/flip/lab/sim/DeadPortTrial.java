package flip.lab.sim;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import flip.lab.check.Availability;
import flip.lab.check.Hold;
import flip.lab.check.Violation;
import flip.lab.sim.SimSwitch.Port;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Run of one seed of a pair with a storage witness, whose heartbeats do not pass the clients' switch.
 *
 * <p>Each round begins with a random mix of faults in that switch, in the hosts and in the heartbeats, during which
 * only the safety invariants are checked. When the pair has healed, one fault of the clients' network follows, and is
 * judged. If it is the port of one server, the other server must get all addresses (I21). If it hits both servers
 * alike, nothing may move (I13).
 */
final class DeadPortTrial {
    private static final int ROUNDS = 4;
    private static final Duration SAMPLE_PERIOD = Duration.ofMillis(20);

    /** Time for a failover from a dead port: twice what docs/guides/health.md promises. */
    private static final Duration FAILOVER_TIME = Duration.ofSeconds(5);

    /** Time in which the pair heals, and each server tests the router. */
    private static final Duration HEALING_TIME = Duration.ofSeconds(70);

    private static final Duration STANDSTILL = Duration.ofSeconds(10);

    private final Simulation simulation;
    private final RandomGenerator random;
    private final Cluster cluster;
    private final SimSwitch clients;
    private final int addresses;
    private long deadPorts;

    DeadPortTrial(long seed, Trace trace) {
        simulation = new Simulation(seed, trace);
        random = simulation.random("dead ports");
        addresses = 1 + random.nextInt(2);
        cluster = new Cluster(simulation, RealCore::new, config());
        clients = cluster.clientSwitch();
    }

    /** With a manual failback, as {@code flip init} writes it, no address moves without a fault. */
    private SimConfig config() {
        ImmutableList<Server> servers = ImmutableList.of(
                new Server(new ServerId("a"), "10.0.0.1", 2200, 1 + random.nextInt(2), true),
                new Server(new ServerId("b"), "10.0.0.1", 2201, 1 + random.nextInt(2), true));
        SystemSpec system = SimConfigs.addresses(
                        addresses,
                        ImmutableList.of(servers.get(0).id(), servers.get(1).id()))
                .with(SimConfigs.health(random.nextBoolean(), new FailbackPolicy.Manual()));
        return SimConfig.of(
                        1,
                        Swarm.timing(250, 1500, 375, random.nextInt(2) * 5000L, 3),
                        servers,
                        ImmutableList.of(system))
                .witnessedBy(SimWitness.STORE);
    }

    Report run() {
        Optional<Violation> violation = Optional.empty();
        try {
            for (SimHost host : cluster.hosts()) {
                host.start();
                clients.attach(host.id());
                pass(1000);
            }
            heal();
            for (int round = 0; round < ROUNDS; round++) {
                for (int left = random.nextInt(12); left > 0; left--) {
                    causeAnyFault();
                    pass(random.nextBoolean() ? 1500 : 8000);
                }
                heal();
                if (random.nextBoolean()) {
                    failOnePort();
                } else {
                    failForBoth();
                }
            }
        } catch (Violation found) {
            violation = Optional.of(found);
            log(String.valueOf(found.getMessage()));
        }
        return report(violation);
    }

    private void causeAnyFault() {
        SimHost host = anyHost();
        switch (random.nextInt(10)) {
            case 0 -> host.crash();
            case 1 -> host.deliver(new Event.Leave());
            case 2 -> {
                log("PAUSE " + host.id());
                host.pause(true);
            }
            case 3, 4 -> restartAll();
            case 5 -> passHeartbeats(random.nextBoolean());
            case 6 -> setRouter(random.nextBoolean());
            case 7 -> passProbes(random.nextBoolean());
            default -> setPort(host, pick(List.of(Port.values())));
        }
    }

    private Port pick(List<Port> ports) {
        return ports.get(random.nextInt(ports.size()));
    }

    private void failOnePort() {
        SimHost failing = anyHost();
        SimHost other = cluster.hosts().get(1 - cluster.hosts().indexOf(failing));
        BooleanSupplier isServed =
                () -> owners().size() == addresses && owners().stream().allMatch(other.id()::equals);
        if (random.nextInt(4) == 0) {
            passProbes(false);
            pass(5000);
        }

        setPort(failing, pick(List.of(Port.DEAD, Port.ONLY_SENDS, Port.ONLY_RECEIVES)));
        cluster.run(FAILOVER_TIME);
        require("I21", "an address is behind the dead port of " + failing.id(), STANDSTILL, isServed);

        // Neither the loss of the router nor a restart may bring an address back to the dead port.
        if (random.nextBoolean()) {
            setRouter(false);
        } else {
            failing.crash();
            pass(5000);
            failing.start();
            cluster.run(FAILOVER_TIME);
        }
        require("I21", "an address has returned to the dead port of " + failing.id(), STANDSTILL, isServed);
    }

    private void failForBoth() {
        List<ServerId> before = owners();
        boolean hasSwitchFailed = false;
        for (int left = 1 + random.nextInt(8); left > 0; left--) {
            switch (random.nextInt(3)) {
                case 0 -> setRouter(random.nextBoolean());
                case 1 -> passProbes(random.nextBoolean());
                default -> {
                    hasSwitchFailed = !hasSwitchFailed;
                    for (SimHost host : cluster.hosts()) {
                        setPort(host, hasSwitchFailed ? Port.DEAD : Port.WORKING);
                    }
                }
            }
            require(
                    "I13",
                    "a fault that both servers share has moved an address",
                    Duration.ofMillis(random.nextLong(STANDSTILL.toMillis())),
                    () -> owners().equals(before));
        }
    }

    private void heal() {
        passHeartbeats(true);
        passProbes(true);
        setRouter(true);
        cluster.hosts().forEach(it -> setPort(it, Port.WORKING));
        restartAll();
        cluster.run(HEALING_TIME);
        cluster.checks().noLoss().require(cluster.servers(), HEALING_TIME.toMillis() + " ms");
    }

    private void restartAll() {
        for (SimHost host : cluster.hosts()) {
            host.resume();
            host.start();
        }
    }

    private void setPort(SimHost host, Port port) {
        log("the port of " + host.id() + " is " + port);
        deadPorts += port == Port.WORKING ? 0 : 1;
        clients.setPort(host.id(), port);
    }

    private void setRouter(boolean isOn) {
        log("the router is " + (isOn ? "on" : "off"));
        clients.hasRouter(isOn);
    }

    private void passProbes(boolean pass) {
        log("link probes " + (pass ? "pass" : "are dropped"));
        clients.passesProbes(pass);
    }

    private void passHeartbeats(boolean pass) {
        log("heartbeats " + (pass ? "pass" : "are dropped"));
        cluster.network().mendAll();
        if (!pass) {
            cluster.part(cluster.servers(), cluster.servers(), true);
        }
    }

    private SimHost anyHost() {
        return cluster.hosts().get(random.nextInt(2));
    }

    private List<ServerId> owners() {
        return cluster.holds().all().stream().map(Hold::server).toList();
    }

    /** Lets a random time pass. */
    private void pass(long maxMillis) {
        cluster.run(Duration.ofMillis(random.nextLong(maxMillis)));
    }

    /** Runs for that time, throughout which the condition must hold. */
    private void require(String invariant, String failure, Duration length, BooleanSupplier condition) {
        for (long left = length.dividedBy(SAMPLE_PERIOD); left > 0; left--) {
            cluster.run(SAMPLE_PERIOD);
            if (!condition.getAsBoolean()) {
                throw new Violation(invariant, failure + ": " + cluster.holds().all());
            }
        }
    }

    private void log(String words) {
        simulation.trace().log(simulation.nowNanos(), "!", () -> words);
    }

    private Report report(Optional<Violation> violation) {
        return Report.of(
                cluster,
                cluster.simConfig(),
                violation,
                0,
                Availability.Summary.EMPTY,
                ImmutableSet.of(Fault.DEAD_PORT),
                ImmutableMap.of(Fault.DEAD_PORT, deadPorts));
    }
}
