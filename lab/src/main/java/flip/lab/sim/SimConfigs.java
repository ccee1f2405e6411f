package flip.lab.sim;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.Guard;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Program;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** Small random changes of systems. */
final class SimConfigs {
    private SimConfigs() {}

    static SystemSpec withLots(SystemSpec it, ImmutableList<DataGroup> groups) {
        return copy(it, groups, it.servers());
    }

    static SystemSpec withServers(SystemSpec it, ImmutableList<ServerId> servers) {
        return copy(it, it.groups(), servers);
    }

    static SystemSpec withTool(SystemSpec it, ResourceAgent resourceAgent) {
        return withSteps(it, ImmutableList.of(resourceAgent));
    }

    static SystemSpec withSteps(SystemSpec it, ImmutableList<ResourceAgent> steps) {
        return copy(it, it.groups(), it.servers(), steps, it.conflict());
    }

    static SystemSpec withConflict(SystemSpec it, SystemSpec.Conflict conflict) {
        return copy(it, it.groups(), it.servers(), it.steps(), conflict);
    }

    private static SystemSpec copy(SystemSpec it, ImmutableList<DataGroup> groups, ImmutableList<ServerId> servers) {
        return copy(it, groups, servers, it.steps(), it.conflict());
    }

    private static SystemSpec copy(
            SystemSpec it,
            ImmutableList<DataGroup> groups,
            ImmutableList<ServerId> servers,
            ImmutableList<ResourceAgent> steps,
            SystemSpec.Conflict conflict) {
        return new SystemSpec(
                it.name(),
                it.kind(),
                groups,
                servers,
                steps,
                it.policy(),
                conflict,
                it.timeout(),
                it.retries(),
                it.retryDelay(),
                it.failureTimeout(),
                it.handoverTimeout(),
                it.parallel(),
                it.supervision(),
                it.guard());
    }

    /** Gives each system two health checks, and draws its failback and what happens when all fail. */
    static SimConfig withHealth(SimConfig it, RandomGenerator random) {
        List<FailbackPolicy> failbacks = List.of(
                FailbackPolicy.IMMEDIATE,
                new FailbackPolicy.Automatic(it.timing().longestBinding()),
                FailbackPolicy.MANUAL);
        ImmutableList.Builder<SystemSpec> systems = ImmutableList.builder();
        for (SystemSpec spec : it.systems()) {
            int failback = spec.kind() == SystemSpec.Kind.REPLICATE ? 0 : random.nextInt(3);
            systems.add(spec.with(health(random.nextInt(4) == 0, failbacks.get(failback))));
        }
        return new SimConfig(
                it.version(), it.quorum(), it.timing(), it.servers(), systems.build(), it.witness(), it.maxTtl());
    }

    static Supervision health(boolean releases, FailbackPolicy failback) {
        return Supervision.of(
                ImmutableList.of(check("nginx", 2, Fitness.UNFIT), check("cache", 1, Fitness.AVOIDED)),
                releases,
                failback,
                Program.NONE);
    }

    /** Gives some systems with health checks further ones: with penalties, for a role, or both. */
    static SimConfig withRolesAndPenalties(SimConfig it, RandomGenerator random) {
        if (random.nextBoolean()) {
            return it;
        }
        ImmutableList.Builder<SystemSpec> systems = ImmutableList.builder();
        for (SystemSpec spec : it.systems()) {
            SystemSpec next = spec;
            if (!spec.supervision().health().isEmpty() && !spec.isFollower()) {
                boolean role = random.nextBoolean() && !spec.hasRoleCheck();
                if (role) {
                    next = withCheck(next, true, 0);
                }
                if (!role || random.nextBoolean()) {
                    // The first two together tie with the third.
                    for (int penalty = 1; penalty <= 3; penalty++) {
                        next = withCheck(next, false, penalty);
                    }
                }
            }
            systems.add(next);
        }
        return new SimConfig(
                it.version(), it.quorum(), it.timing(), it.servers(), systems.build(), it.witness(), it.maxTtl());
    }

    /** Gives each system a role check and the two ordinary checks. */
    static SimConfig withRoles(SimConfig it) {
        ImmutableList<HealthCheck> ordinary =
                health(false, FailbackPolicy.IMMEDIATE).health();
        ImmutableList<SystemSpec> systems = it.systems().stream()
                .map(spec -> withCheck(spec.with(spec.supervision().withHealth(ordinary)), true, 0))
                .collect(ImmutableList.toImmutableList());
        return new SimConfig(it.version(), it.quorum(), it.timing(), it.servers(), systems, it.witness(), it.maxTtl());
    }

    /** Adds a role check, or a check with a penalty. */
    static SystemSpec withCheck(SystemSpec spec, boolean role, int penalty) {
        Supervision it = spec.supervision();
        HealthCheck check = check(role ? "primary" : "worker" + penalty, 2, role ? Fitness.UNFIT : Fitness.AVOIDED);
        return spec.with(it.withHealth(ImmutableList.<HealthCheck>builder()
                .addAll(it.health())
                .add(check.with(role, penalty))
                .build()));
    }

    private static HealthCheck check(String process, int riseAndFall, Fitness failure) {
        return new HealthCheck(
                HealthCheck.Kind.PROCESS,
                ImmutableList.of(process),
                true,
                SimHealthChecks.INTERVAL,
                SimHealthChecks.INTERVAL,
                riseAndFall,
                riseAndFall,
                failure);
    }

    /** Gives each system a fence. Some time out during the faults, and some never do. */
    static SimConfig withFences(SimConfig it, RandomGenerator random) {
        ImmutableList.Builder<SystemSpec> systems = ImmutableList.builder();
        for (SystemSpec spec : it.systems()) {
            systems.add(withFence(
                    spec, random.nextBoolean() ? it.timing().longestBinding().multipliedBy(2) : Duration.ofDays(1)));
        }
        return new SimConfig(
                it.version(), it.quorum(), it.timing(), it.servers(), systems.build(), it.witness(), it.maxTtl());
    }

    /** Lets most of the systems that stop without a quorum linger, for up to four spans. That needs a driver alone. */
    static SimConfig withLinger(SimConfig it, RandomGenerator random) {
        ImmutableList.Builder<SystemSpec> systems = ImmutableList.builder();
        for (SystemSpec spec : it.systems()) {
            if (spec.policy() == SystemSpec.NoQuorumPolicy.STOP && random.nextInt(5) != 0) {
                Duration linger = it.timing().longestBinding().multipliedBy(1 + random.nextInt(4));
                systems.add(withTool(spec, SimConfigCodec.anyDriver(random))
                        .with(spec.supervision().withLinger(linger)));
            } else {
                systems.add(spec);
            }
        }
        return new SimConfig(
                it.version(), it.quorum(), it.timing(), it.servers(), systems.build(), it.witness(), it.maxTtl());
    }

    /** Gives most systems with scripts a guard of their own, of up to three spans. */
    static SimConfig withGuards(SimConfig it, RandomGenerator random) {
        ImmutableList<SystemSpec> systems = it.systems().stream()
                .map(spec -> spec.has(Step.SCRIPTS) && random.nextInt(5) != 0
                        ? spec.with(new Guard(it.timing().longestBinding().multipliedBy(1 + random.nextInt(3)), false))
                        : spec)
                .collect(ImmutableList.toImmutableList());
        return new SimConfig(it.version(), it.quorum(), it.timing(), it.servers(), systems, it.witness(), it.maxTtl());
    }

    /** Lets the systems under {@code stop} follow the leader of a path. */
    static SimConfig following(SimConfig it, String path) {
        ImmutableList.Builder<SystemSpec> systems = ImmutableList.builder();
        for (SystemSpec spec : it.systems()) {
            boolean stops = spec.policy() == SystemSpec.NoQuorumPolicy.STOP;
            systems.add(stops ? spec.with(spec.supervision().following(path)) : spec);
        }
        return new SimConfig(
                it.version(), it.quorum(), it.timing(), it.servers(), systems.build(), it.witness(), it.maxTtl());
    }

    static SystemSpec withFence(SystemSpec spec, Duration timeout) {
        Program reset = new Program(ImmutableList.of("reset"));
        return spec.with(spec.supervision().withFence(new Supervision.Fencing(reset, timeout)));
    }

    /** System like that of {@code flip init}, with one or two addresses. */
    static SystemSpec addresses(int count, ImmutableList<ServerId> servers) {
        return new SystemSpec(
                "ip",
                SystemSpec.Kind.SHARD,
                ImmutableList.of(Swarm.group("ip0"), Swarm.group("ip1")).subList(0, count),
                servers,
                ImmutableList.of(new ResourceAgent.Driver(Drivers.NAMES.get(0))),
                SystemSpec.NoQuorumPolicy.STOP,
                SystemSpec.Conflict.YIELD,
                Duration.ofSeconds(5),
                1,
                Duration.ofSeconds(1),
                Duration.ofSeconds(10),
                Duration.ofSeconds(10),
                8,
                Supervision.NONE);
    }
}
