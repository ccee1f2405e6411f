package flip.lab.sim;

import static com.google.common.collect.ImmutableList.toImmutableList;
import static java.util.stream.Collectors.toCollection;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Tool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Changes that an operator makes to a configuration. */
final class Mutation {
    private static final int MAX_LOTS = 6;

    private Mutation() {}

    /** Next version of the configuration, with one difference. */
    static Layout of(Layout layout, RandomGenerator random) {
        if (random.nextInt(8) == 0) {
            return layout.with(timing(layout.timing(), random));
        }
        List<SystemSpec> systems = new ArrayList<>(layout.systems());
        int at = random.nextInt(systems.size());
        SystemSpec it = systems.get(at);
        if (random.nextInt(6) == 0) {
            systems.set(at, Layouts.withTool(it, another(it.tool(), random)));
            return layout.with(ImmutableList.copyOf(systems));
        }
        boolean data = it.kind() != SystemSpec.Kind.SINGLETON && random.nextBoolean();
        systems.set(at, data ? data(it, layout, random) : servers(it, layout, random));
        return layout.with(ImmutableList.copyOf(systems));
    }

    /**
     * Next version of the configuration, without an onlooker, or with one more. Empty if there is
     * no onlooker, or if a system would have no server left.
     *
     * @param all all servers that there may be
     */
    static Optional<Layout> ofRoster(
            Layout layout, ImmutableList<Server> all, RandomGenerator random) {
        List<Server> onlookers =
                all.stream()
                        .filter(it -> !it.voter() && !layout.voters().contains(it.id()))
                        .toList();
        if (onlookers.isEmpty()) {
            return Optional.empty();
        }
        Server it = onlookers.get(random.nextInt(onlookers.size()));
        return layout.has(it.id()) ? without(it.id(), layout) : Optional.of(with(it, layout));
    }

    /**
     * Next version of the configuration, in which one or two servers get a vote, or lose it. One
     * that loses it may go altogether. A voter is always left.
     */
    static Layout ofVoters(Layout layout, ImmutableList<Server> all, RandomGenerator random) {
        Layout next = layout;
        for (int changes = 1 + random.nextInt(2); changes > 0; changes--) {
            Server it = all.get(random.nextInt(all.size()));
            boolean votes = !next.voters().contains(it.id());
            if (votes || next.voters().size() > 1) {
                next = with(new Server(it.id(), it.host(), it.port(), it.priority(), votes), next);
                next = !votes && random.nextBoolean() ? without(it.id(), next).orElse(next) : next;
            }
        }
        return Layout.of(layout.version() + 1, next.timing(), next.servers(), next.systems());
    }

    private static Layout with(Server it, Layout layout) {
        return layout.with(
                Stream.concat(others(it.id(), layout), Stream.of(it))
                        .sorted(Comparator.comparing(Server::id))
                        .collect(toImmutableList()),
                layout.systems());
    }

    private static Stream<Server> others(ServerId than, Layout layout) {
        return layout.servers().stream().filter(it -> !it.id().equals(than));
    }

    private static Optional<Layout> without(ServerId server, Layout layout) {
        ImmutableList<SystemSpec> systems =
                layout.systems().stream()
                        .map(system -> without(server, system))
                        .collect(toImmutableList());
        return systems.stream().anyMatch(system -> system.servers().isEmpty())
                ? Optional.empty()
                : Optional.of(
                        layout.with(others(server, layout).collect(toImmutableList()), systems));
    }

    private static SystemSpec without(ServerId server, SystemSpec it) {
        return Layouts.withServers(
                it,
                it.servers().stream()
                        .filter(other -> !other.equals(server))
                        .collect(toImmutableList()));
    }

    private static Tool another(Tool tool, RandomGenerator random) {
        if (tool instanceof Tool.Driver && random.nextBoolean()) {
            return LayoutText.scripts();
        }
        Tool driver = LayoutText.anyDriver(random);
        return driver.equals(tool) ? LayoutText.scripts() : driver;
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

    private static SystemSpec data(SystemSpec it, Layout layout, RandomGenerator random) {
        List<DataGroup> groups = new ArrayList<>(it.groups());
        if (groups.size() > 1 && (groups.size() >= MAX_LOTS || random.nextBoolean())) {
            groups.remove(random.nextInt(groups.size()));
        } else {
            groups.add(Swarm.group(it.name() + "v" + (layout.version() + 1)));
        }
        return Layouts.withLots(it, ImmutableList.copyOf(groups));
    }

    private static SystemSpec servers(SystemSpec it, Layout layout, RandomGenerator random) {
        List<ServerId> without =
                layout.servers().stream()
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
        return Layouts.withServers(it, ImmutableList.copyOf(servers));
    }
}
