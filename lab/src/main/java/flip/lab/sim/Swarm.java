package flip.lab.sim;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.Witness;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Datum;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.SystemSpec.Conflict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Family of runs (swarm testing, Groce 2012). Each seed has a random cluster, random timings, and some random faults.
 * Not all faults at once, because they hide each other.
 *
 * @param sizes possible numbers of voters
 * @param maxNonVoters most servers that do not vote
 * @param allowed faults that a run may have
 * @param required faults that every run has
 * @param timings possible timings
 * @param chaosSpans most spans (L + g) with faults
 * @param elections whether programs take part in elections, and under which faults
 * @param witness witness whenever there are two voters
 * @param checksForecasts whether the runs are those of {@link ForecastTrial}
 */
public record Swarm(
        ImmutableList<Integer> sizes,
        int maxNonVoters,
        ImmutableSet<Fault> allowed,
        ImmutableSet<Fault> required,
        ImmutableList<Timing> timings,
        int chaosSpans,
        Elections elections,
        Witness witness,
        boolean checksForecasts) {
    /** Part of elections in a run. */
    public enum Elections {
        NONE,
        /** Random programs meet all faults of the family. */
        CHAOS,
        /** One fault follows another, and each must end as the {@code ttl} promises. */
        CONTRACT
    }

    /**
     * Faults that were added later. Drawn last, so older seeds still give the same plans. So are all from
     * {@link Fault#ORDERS} on.
     */
    private static final ImmutableList<Fault> LATER =
            ImmutableList.of(Fault.FORGERY, Fault.NO_INTERFACE, Fault.STRAY_DATUM, Fault.UNFIT);

    /** Possible timings of a run: the profiles of the product, and quite different ones. */
    public static final ImmutableList<Timing> TIMINGS = ImmutableList.of(
            timing(1000, 1500, 375, 0, 3),
            timing(1000, 1500, 375, 5000, 3),
            timing(500, 2000, 400, 1000, 1),
            timing(250, 1000, 250, 500, 2),
            timing(100, 250, 60, 0, 3),
            timing(2000, 6000, 1000, 3000, 0));

    /** Family in which every fault can happen. It has no elections, which most controls do not need. */
    public static final Swarm ALL = new Swarm(
            ImmutableList.of(3, 4, 5, 7),
            2,
            Sets.immutableEnumSet(EnumSet.allOf(Fault.class)),
            ImmutableSet.of(),
            TIMINGS,
            80,
            Elections.NONE,
            Witness.NONE,
            false);

    /** Creates timings from milliseconds. */
    public static Timing timing(long interval, long timeout, long guard, long mature, int pings) {
        return new Timing(
                Duration.ofMillis(interval),
                Duration.ofMillis(timeout),
                Duration.ofMillis(guard),
                Duration.ofMillis(mature),
                pings);
    }

    /** The same family, with one of these numbers of voters. */
    public Swarm sizes(Integer... voters) {
        return new Swarm(
                ImmutableList.copyOf(voters),
                maxNonVoters,
                allowed,
                required,
                timings,
                chaosSpans,
                elections,
                witness,
                checksForecasts);
    }

    /** The same family, with at most that many servers that do not vote. */
    public Swarm nonVoters(int most) {
        return new Swarm(sizes, most, allowed, required, timings, chaosSpans, elections, witness, checksForecasts);
    }

    /** The same family, with no other faults than these. */
    public Swarm only(Fault... faults) {
        return allowing(EnumSet.copyOf(List.of(faults)));
    }

    /** The same family, with no other faults than these. */
    public Swarm allowing(EnumSet<Fault> faults) {
        return new Swarm(
                sizes,
                maxNonVoters,
                Sets.immutableEnumSet(faults),
                required,
                timings,
                chaosSpans,
                elections,
                witness,
                checksForecasts);
    }

    /** The same family, with these faults in every run. */
    public Swarm always(Fault... faults) {
        return new Swarm(
                sizes,
                maxNonVoters,
                allowed,
                Sets.immutableEnumSet(List.of(faults)),
                timings,
                chaosSpans,
                elections,
                witness,
                checksForecasts);
    }

    /** The same family, with at most that many spans of faults. */
    public Swarm chaos(int mostSpans) {
        return new Swarm(
                sizes, maxNonVoters, allowed, required, timings, mostSpans, elections, witness, checksForecasts);
    }

    /** The same family, with one of these timings. */
    public Swarm timings(Timing... some) {
        return new Swarm(
                sizes,
                maxNonVoters,
                allowed,
                required,
                ImmutableList.copyOf(some),
                chaosSpans,
                elections,
                witness,
                checksForecasts);
    }

    /** The same family, with programs that take part in elections. */
    public Swarm withElections() {
        return new Swarm(
                sizes, maxNonVoters, allowed, required, timings, chaosSpans, Elections.CHAOS, witness, checksForecasts);
    }

    /** Runs that check what the {@code ttl} of elections promises. They choose their own clusters and faults. */
    public Swarm withTtlContract() {
        return new Swarm(
                sizes,
                maxNonVoters,
                allowed,
                required,
                timings,
                chaosSpans,
                Elections.CONTRACT,
                witness,
                checksForecasts);
    }

    boolean hasElections() {
        return elections != Elections.NONE;
    }

    /**
     * The same family, with a store as the witness of a pair. A few clusters begin with three voters, and may lose one.
     * The pair needs no operator for a lost server.
     */
    public Swarm withStore() {
        return new Swarm(
                ImmutableList.of(2, 2, 2, 2, 2, 3),
                maxNonVoters,
                Sets.immutableEnumSet(Sets.difference(allowed, ImmutableSet.of(Fault.LOST_QUORUM))),
                required,
                timings.stream().filter(Swarm::suitsWitness).collect(ImmutableList.toImmutableList()),
                chaosSpans,
                elections,
                SimWitness.STORE,
                checksForecasts);
    }

    /** The family of {@link GatewayTrial}, which draws its own cluster and faults. */
    public Swarm withGateway() {
        return new Swarm(
                sizes,
                maxNonVoters,
                allowed,
                required,
                timings,
                chaosSpans,
                elections,
                SimWitness.GATEWAY,
                checksForecasts);
    }

    /**
     * Runs that compare forecasts with what then happens, in the clusters of this family. They choose their own faults.
     */
    public Swarm withForecasts() {
        return new Swarm(sizes, maxNonVoters, allowed, required, timings, chaosSpans, elections, witness, true);
    }

    static boolean suitsWitness(Timing timing) {
        return timing.gossipInterval().multipliedBy(3).compareTo(timing.pingTimeout()) <= 0;
    }

    /** Draws the plan of one run. */
    Scenario plan(RandomGenerator random) {
        SimConfig simConfig = simConfig(random);
        EnumSet<Fault> faults = EnumSet.noneOf(Fault.class);
        double share = 0.15 + 0.55 * random.nextDouble();
        for (Fault fault : Fault.values()) {
            if (!LATER.contains(fault) && fault.compareTo(Fault.ORDERS) < 0) {
                draw(fault, share, random, faults);
            }
        }
        double pace = 0.3 + 3 * random.nextDouble() * random.nextDouble();
        int spans = chaosSpans / 4 + random.nextInt(chaosSpans - chaosSpans / 4);
        boolean early = random.nextInt(3) == 0;
        int rounds = 1 + random.nextInt(2);
        LATER.forEach(fault -> draw(fault, share, random, faults));
        SimConfig checked = faults.contains(Fault.UNFIT) ? SimConfigs.withHealth(simConfig, random) : simConfig;
        draw(Fault.ORDERS, share, random, faults);
        draw(Fault.FENCE, share, random, faults);
        SimConfig fenced = faults.contains(Fault.FENCE) ? SimConfigs.withFences(checked, random) : checked;
        draw(Fault.STEPS, share, random, faults);
        SimConfig stepped = faults.contains(Fault.STEPS) ? RandomSteps.addTo(fenced, random) : fenced;
        draw(Fault.FLAPPING_CARRIER, share, random, faults);
        draw(Fault.LOST_ROUTE, share, random, faults);
        if (!witness.equals(Witness.NONE)) {
            draw(Fault.WITNESS, 2 * share, random, faults);
        }
        if (required.contains(Fault.LINGER)) {
            faults.add(Fault.LINGER);
            stepped = SimConfigs.withLinger(stepped, random);
        }
        if (required.contains(Fault.GUARD)) {
            faults.add(Fault.GUARD);
            stepped = SimConfigs.withGuards(stepped, random);
        }
        if (required.contains(Fault.PROMOTION)) {
            faults.add(Fault.PROMOTION);
            stepped = SimConfigs.withRoles(stepped);
        }
        if (required.contains(Fault.SCRIPT_HELPER)) {
            faults.add(Fault.SCRIPT_HELPER);
        }
        return new Scenario(stepped.witnessedBy(witness), Sets.immutableEnumSet(faults), pace, spans, early, rounds);
    }

    private void draw(Fault fault, double share, RandomGenerator random, EnumSet<Fault> faults) {
        boolean drawn = random.nextDouble() < share;
        if ((drawn && allowed.contains(fault)) || required.contains(fault)) {
            faults.add(fault);
        }
    }

    private SimConfig simConfig(RandomGenerator random) {
        int voters = sizes.get(random.nextInt(sizes.size()));
        int nonVoters = Math.max(0, random.nextInt(2 * maxNonVoters + 1) - maxNonVoters);
        Timing timing = timings.get(random.nextInt(timings.size()));
        List<Server> servers = new ArrayList<>();
        for (int at = 0; at < voters + nonVoters; at++) {
            boolean voter = at < voters;
            String id = voter ? "" + (char) ('a' + at) : "" + (char) ('x' + at - voters);
            int priority = random.nextBoolean() ? Server.LAST : 1 + random.nextInt(3);
            servers.add(new Server(new ServerId(id), "10.0.0.1", 2200 + at, priority, voter));
        }
        List<SystemSpec> systems = new ArrayList<>();
        while (systems.isEmpty()) {
            addSystems(random, timing, servers, systems);
        }
        drive(random, systems);
        return SimConfig.of(1, timing, ImmutableList.copyOf(servers), ImmutableList.copyOf(systems));
    }

    private static void addSystems(RandomGenerator random, Timing timing, List<Server> servers, List<SystemSpec> to) {
        for (Pattern pattern : Pattern.values()) {
            if (random.nextInt(4) != 0) {
                to.add(system(random, timing, servers, pattern));
            }
        }
    }

    /**
     * Draws the tools of the systems. Some clusters have only drivers, of two kinds, some have only scripts, and some
     * have both.
     */
    private static void drive(RandomGenerator random, List<SystemSpec> systems) {
        double share = random.nextInt(3) / 2.0;
        systems.replaceAll(
                it -> random.nextDouble() < share ? SimConfigs.withTool(it, SimConfigCodec.anyDriver(random)) : it);
    }

    private static SystemSpec system(RandomGenerator random, Timing timing, List<Server> servers, Pattern pattern) {
        List<ServerId> carriers = new ArrayList<>();
        while (carriers.isEmpty()) {
            servers.stream().filter(server -> random.nextInt(4) != 0).forEach(server -> carriers.add(server.id()));
        }
        long span = timing.longestBinding().toMillis();
        return new SystemSpec(
                pattern.name,
                pattern.kind,
                groups(pattern, 1 + random.nextInt(4)),
                ImmutableList.copyOf(carriers),
                ImmutableList.of(SimConfigCodec.scripts()),
                pattern.policy,
                pattern.conflict,
                Duration.ofMillis(2 * span),
                random.nextInt(3),
                Duration.ofMillis(span / 4),
                Duration.ofMillis(4 * span),
                Duration.ofMillis(3 * span),
                8,
                Supervision.NONE);
    }

    private static ImmutableList<DataGroup> groups(Pattern pattern, int count) {
        if (pattern.kind == SystemSpec.Kind.SINGLETON) {
            ImmutableList.Builder<Datum> together = ImmutableList.builder();
            for (int at = 0; at < count; at++) {
                together.add(SimConfigCodec.datum(pattern.name + at));
            }
            return ImmutableList.of(new DataGroup(pattern.name, together.build(), ImmutableList.of()));
        }
        ImmutableList.Builder<DataGroup> groups = ImmutableList.builder();
        for (int at = 0; at < count; at++) {
            groups.add(group(pattern.name + at));
        }
        return groups.build();
    }

    /** Group of a single datum. */
    static DataGroup group(String name) {
        return new DataGroup(name, ImmutableList.of(SimConfigCodec.datum(name)), ImmutableList.of());
    }

    /** Kinds of systems that a cluster may have. */
    private enum Pattern {
        LOCK("lock", SystemSpec.Kind.SHARD, SystemSpec.NoQuorumPolicy.STOP, Conflict.YIELD),
        KEEP("keep", SystemSpec.Kind.SHARD, SystemSpec.NoQuorumPolicy.FREEZE, Conflict.YIELD),
        ONE("one", SystemSpec.Kind.SINGLETON, SystemSpec.NoQuorumPolicy.STOP, Conflict.DEFEND),
        EVERY("every", SystemSpec.Kind.REPLICATE, SystemSpec.NoQuorumPolicy.FREEZE, Conflict.YIELD);

        private final String name;
        private final SystemSpec.Kind kind;
        private final SystemSpec.NoQuorumPolicy policy;
        private final Conflict conflict;

        Pattern(String name, SystemSpec.Kind kind, SystemSpec.NoQuorumPolicy policy, Conflict conflict) {
            this.name = name;
            this.kind = kind;
            this.policy = policy;
            this.conflict = conflict;
        }
    }
}
