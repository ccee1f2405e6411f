package flip.lab.sim;

import static com.google.common.collect.ImmutableList.toImmutableList;
import static java.util.stream.Collectors.toCollection;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.Witness;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Changes that an operator makes to a configuration. */
final class ConfigChange {
    private static final int MAX_LOTS = 6;

    private ConfigChange() {}

    /** Next version of the configuration, with one difference. */
    static SimConfig of(SimConfig simConfig, RandomGenerator random) {
        if (random.nextInt(8) == 0) {
            Timing next = timing(simConfig.timing(), random);
            return simConfig.with(
                    simConfig.witness().equals(Witness.NONE) || Swarm.suitsWitness(next) ? next : simConfig.timing());
        }
        List<SystemSpec> systems = new ArrayList<>(simConfig.systems());
        int at = random.nextInt(systems.size());
        SystemSpec it = systems.get(at);
        if (random.nextInt(6) == 0) {
            systems.set(at, SimConfigs.withTool(it, another(it.firstStep(), random)));
            return simConfig.with(ImmutableList.copyOf(systems));
        }
        boolean data = it.kind() != SystemSpec.Kind.SINGLETON && random.nextBoolean();
        systems.set(at, data ? data(it, simConfig, random) : servers(it, simConfig, random));
        return simConfig.with(ImmutableList.copyOf(systems));
    }

    /**
     * Next version of the configuration, without a non-voter, or with one more. Empty if there is no non-voter, or if a
     * system would have no server left.
     *
     * @param all all servers that there may be
     */
    static Optional<SimConfig> ofRoster(SimConfig simConfig, ImmutableList<Server> all, RandomGenerator random) {
        List<Server> nonVoters = all.stream()
                .filter(it -> !it.voter() && !simConfig.voters().contains(it.id()))
                .toList();
        if (nonVoters.isEmpty()) {
            return Optional.empty();
        }
        Server it = nonVoters.get(random.nextInt(nonVoters.size()));
        return simConfig.has(it.id()) ? without(it.id(), simConfig) : Optional.of(with(it, simConfig));
    }

    /**
     * Next version of the configuration, in which one or two servers get a vote, or lose it. One that loses it may go
     * altogether. A voter is always left.
     */
    static SimConfig ofVoters(SimConfig simConfig, ImmutableList<Server> all, RandomGenerator random) {
        SimConfig next = simConfig;
        for (int changes = 1 + random.nextInt(2); changes > 0; changes--) {
            Server it = all.get(random.nextInt(all.size()));
            boolean votes = !next.voters().contains(it.id());
            if (votes || next.voters().size() > 1) {
                next = with(new Server(it.id(), it.hosts(), it.port(), it.priority(), votes), next);
                next = !votes && random.nextBoolean() ? without(it.id(), next).orElse(next) : next;
            }
        }
        return SimConfig.of(simConfig.version() + 1, next.timing(), next.servers(), next.systems())
                .witnessedBy(simConfig.witness());
    }

    private static SimConfig with(Server it, SimConfig simConfig) {
        return simConfig.with(
                Stream.concat(others(it.id(), simConfig), Stream.of(it))
                        .sorted(Comparator.comparing(Server::id))
                        .collect(toImmutableList()),
                simConfig.systems());
    }

    private static Stream<Server> others(ServerId than, SimConfig simConfig) {
        return simConfig.servers().stream().filter(it -> !it.id().equals(than));
    }

    private static Optional<SimConfig> without(ServerId server, SimConfig simConfig) {
        ImmutableList<SystemSpec> systems = simConfig.systems().stream()
                .map(system -> without(server, system))
                .collect(toImmutableList());
        return systems.stream().anyMatch(system -> system.servers().isEmpty())
                ? Optional.empty()
                : Optional.of(simConfig.with(others(server, simConfig).collect(toImmutableList()), systems));
    }

    private static SystemSpec without(ServerId server, SystemSpec it) {
        return SimConfigs.withServers(
                it, it.servers().stream().filter(other -> !other.equals(server)).collect(toImmutableList()));
    }

    private static ResourceAgent another(ResourceAgent resourceAgent, RandomGenerator random) {
        if (resourceAgent instanceof ResourceAgent.Driver && random.nextBoolean()) {
            return SimConfigCodec.scripts();
        }
        ResourceAgent driver = SimConfigCodec.anyDriver(random);
        return driver.equals(resourceAgent) ? SimConfigCodec.scripts() : driver;
    }

    private static Timing timing(Timing timing, RandomGenerator random) {
        double factor = random.nextBoolean() ? 1.5 : 0.75;
        return new Timing(
                timing.gossipInterval(),
                times(
                        timing.pingTimeout(),
                        factor,
                        timing.gossipInterval().multipliedBy(3).dividedBy(2)),
                times(timing.guard(), factor, Duration.ofMillis(50)),
                timing.mature(),
                timing.pingPerInterval());
    }

    private static Duration times(Duration length, double factor, Duration atLeast) {
        Duration scaled = Duration.ofMillis(Math.round(length.toMillis() * factor));
        return scaled.compareTo(atLeast) < 0 ? length : scaled;
    }

    private static SystemSpec data(SystemSpec it, SimConfig simConfig, RandomGenerator random) {
        List<DataGroup> groups = new ArrayList<>(it.groups());
        if (groups.size() > 1 && (groups.size() >= MAX_LOTS || random.nextBoolean())) {
            groups.remove(random.nextInt(groups.size()));
        } else {
            groups.add(Swarm.group(it.name() + "v" + (simConfig.version() + 1)));
        }
        return SimConfigs.withLots(it, ImmutableList.copyOf(groups));
    }

    private static SystemSpec servers(SystemSpec it, SimConfig simConfig, RandomGenerator random) {
        List<ServerId> without = simConfig.servers().stream()
                .map(Server::id)
                .filter(id -> !it.servers().contains(id))
                .toList();
        ArrayList<ServerId> servers = it.servers().stream().collect(toCollection(ArrayList::new));
        if (without.isEmpty() || (servers.size() > 1 && random.nextBoolean())) {
            if (servers.size() > 1) {
                servers.remove(random.nextInt(servers.size()));
            }
        } else {
            servers.add(without.get(random.nextInt(without.size())));
        }
        return SimConfigs.withServers(it, ImmutableList.copyOf(servers));
    }
}
