package flip.lab.sim;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Program;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Tool;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** Small random changes of systems. */
final class Layouts {
    private Layouts() {}

    static SystemSpec withLots(SystemSpec it, ImmutableList<DataGroup> groups) {
        return copy(it, groups, it.servers());
    }

    static SystemSpec withServers(SystemSpec it, ImmutableList<ServerId> servers) {
        return copy(it, it.groups(), servers);
    }

    static SystemSpec withTool(SystemSpec it, Tool tool) {
        return copy(it, it.groups(), it.servers(), tool);
    }

    static SystemSpec withConflict(SystemSpec it, SystemSpec.Conflict conflict) {
        return copy(it, it.groups(), it.servers(), it.tool(), conflict);
    }

    private static SystemSpec copy(
            SystemSpec it, ImmutableList<DataGroup> groups, ImmutableList<ServerId> servers) {
        return copy(it, groups, servers, it.tool());
    }

    private static SystemSpec copy(
            SystemSpec it,
            ImmutableList<DataGroup> groups,
            ImmutableList<ServerId> servers,
            Tool tool) {
        return copy(it, groups, servers, tool, it.conflict());
    }

    private static SystemSpec copy(
            SystemSpec it,
            ImmutableList<DataGroup> groups,
            ImmutableList<ServerId> servers,
            Tool tool,
            SystemSpec.Conflict conflict) {
        return new SystemSpec(
                it.name(),
                it.kind(),
                groups,
                servers,
                tool,
                it.policy(),
                conflict,
                it.timeout(),
                it.retries(),
                it.retryDelay(),
                it.failureTimeout(),
                it.handoverTimeout(),
                it.parallel(),
                it.supervision());
    }

    /** Gives each system a health check, and draws its failback and what happens when all fail. */
    static Layout withHealth(Layout it, RandomGenerator random) {
        List<Duration> failbacks =
                List.of(Duration.ZERO, it.timing().longestBinding(), Supervision.MANUAL);
        ImmutableList.Builder<SystemSpec> systems = ImmutableList.builder();
        for (SystemSpec spec : it.systems()) {
            int failback = spec.kind() == SystemSpec.Kind.REPLICATE ? 0 : random.nextInt(3);
            systems.add(spec.with(health(random.nextInt(4) == 0, failbacks.get(failback))));
        }
        return new Layout(it.version(), it.quorum(), it.timing(), it.servers(), systems.build());
    }

    static Supervision health(boolean releases, Duration failback) {
        Duration second = Duration.ofSeconds(1);
        HealthCheck check =
                new HealthCheck(
                        HealthCheck.Kind.PROCESS,
                        ImmutableList.of("nginx"),
                        true,
                        second,
                        second,
                        1,
                        1,
                        Fitness.UNFIT);
        return Supervision.of(ImmutableList.of(check), releases, failback, Program.NONE);
    }
}
