package flip.lab.sim;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.ServerId;
import flip.systems.election.ElectionLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Random programs of one seed, and the faults that only elections have. {@link Chaos} causes all others. */
final class ElectionChaos {
    /** Time in which elections settle, once the cluster has converged. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(3);

    private static final ImmutableList<String> PATHS = ImmutableList.of("/db", "/cron", "/queue", "/mail");
    private static final ImmutableList<Duration> TTLS =
            ImmutableList.of(ElectionLimits.MIN_TTL, Duration.ofSeconds(5), ElectionLimits.DEFAULT_TTL);
    private static final int MAX_PROGRAMS = 8;
    private static final int MAX_ENTRIES = 4;
    private static final int MAX_REPLAYS = 20;

    /** Longer than some ttls, and shorter than others. */
    private static final long MAX_PAUSE_NANOS = 4_000_000_000L;

    /** One in this many seeds has so few tokens in an epoch that they run out. */
    private static final int OVERFLOW_SHARE = 6;

    /** One in this many seeds has systems that follow a leader. */
    private static final int FOLLOW_SHARE = 5;

    private enum Action {
        JOIN,
        LEAVE,
        REJOIN,
        RECONNECT,
        KILL,
        PAUSE,
        PAUSE_ELECTOR,
        REPLAY
    }

    private final Cluster cluster;
    private final Simulation simulation;
    private final RandomGenerator random;
    private final SimElections elections;
    private final ImmutableList<String> paths;
    private final boolean overflows;
    private final List<SimProgram> programs = new ArrayList<>();

    /** Grows when the faults end, so that earlier timers do nothing. */
    private int era;

    private boolean isFaulty;
    private boolean standsStill;

    ElectionChaos(Cluster cluster) {
        this.cluster = cluster;
        simulation = cluster.simulation();
        random = simulation.random("programs");
        overflows = random.nextInt(OVERFLOW_SHARE) == 0;
        elections = new SimElections(cluster, overflows ? random.nextInt(2, 12) : SimElections.MAX_GRANTS);
        // That view comes two minutes after a recovery. In a calm phase, it would count as unrest.
        elections.forgetPermitsOnlyIf(() -> isFaulty && !standsStill);
        paths = PATHS.subList(0, 1 + random.nextInt(PATHS.size()));
        for (int left = random.nextInt(2, MAX_PROGRAMS + 1); left > 0; left--) {
            simulation.after(0, this::startProgram);
        }
    }

    SimElections elections() {
        return elections;
    }

    /** Draws whether systems of the configuration follow a leader. */
    static SimConfig drawFollowers(SimConfig simConfig, RandomGenerator random) {
        return random.nextInt(FOLLOW_SHARE) == 0 ? SimConfigs.following(simConfig, PATHS.get(0)) : simConfig;
    }

    /** Whether these elections may cause views. Otherwise the nodes run as they would without them. */
    boolean causesViews() {
        return leadersCauseViews() || elections.hasEarlyStart() || elections.hasForgottenPermits();
    }

    /** Whether each new leader may cause a view. Then the cluster has converged only when the elections have. */
    private boolean leadersCauseViews() {
        return overflows || cluster.simConfig().hasFollower();
    }

    /** Starts the faults, with a random mix of actions at a random pace. */
    void begin() {
        isFaulty = true;
        programs.forEach(it -> it.stubborn(random.nextInt(3) == 0));
        elections.slowShare(random.nextBoolean() ? 0 : 0.3 * random.nextDouble());
        List<Action> actions = Arrays.stream(Action.values())
                .filter(it -> it == Action.JOIN || random.nextInt(4) != 0)
                .toList();
        schedule(actions, random.nextLong(200_000_000, 4_000_000_000L), era);
    }

    private void schedule(List<Action> actions, long maxGapNanos, int mine) {
        // Short gaps let an action meet the packets of the one before.
        long gap = random.nextLong(random.nextBoolean() ? maxGapNanos : maxGapNanos / 100);
        simulation.after(gap, () -> {
            if (mine == era) {
                if (!standsStill) {
                    act(any(actions), any(programs));
                }
                schedule(actions, maxGapNanos, mine);
            }
        });
    }

    private void act(Action action, SimProgram program) {
        if (program.isPaused() && action != Action.KILL) {
            return;
        }
        switch (action) {
            case JOIN -> join(program, any(paths));
            case LEAVE -> leave(program);
            case REJOIN -> leave(program).ifPresent(path -> join(program, path));
            case RECONNECT -> {
                program.disturb();
                program.disconnect("by chance");
            }
            case KILL -> {
                program.kill();
                programs.remove(program);
                startProgram();
            }
            case PAUSE -> {
                program.pause(true);
                simulation.after(random.nextLong(MAX_PAUSE_NANOS), () -> program.pause(false));
            }
            case PAUSE_ELECTOR -> pauseElector(any(cluster.hosts()));
            case REPLAY -> replay();
        }
    }

    private void startProgram() {
        SimProgram program = elections.startProgram(any(cluster.hosts()));
        program.stubborn(random.nextInt(3) == 0 && isFaulty);
        program.stopTime(Duration.ofMillis(random.nextLong(3000)));
        if (random.nextInt(3) == 0) {
            program.forks();
        }
        programs.add(program);
        for (int left = 1 + random.nextInt(MAX_ENTRIES); left > 0; left--) {
            join(program, any(paths));
        }
    }

    private void join(SimProgram program, String path) {
        if (program.entries().size() == MAX_ENTRIES) {
            return;
        }
        if (random.nextInt(4) == 0) {
            program.watch(path);
        } else {
            program.join(path, any(TTLS), any(List.of(Duration.ZERO, Duration.ofSeconds(2))));
        }
    }

    /** Ends an entry of the program, if it has one, and returns its path. */
    private Optional<String> leave(SimProgram program) {
        if (program.entries().isEmpty()) {
            return Optional.empty();
        }
        SimProgram.Entry entry = any(program.entries());
        entry.leave();
        return Optional.of(entry.path());
    }

    private void pauseElector(SimHost host) {
        long length = random.nextLong(MAX_PAUSE_NANOS);
        elections.elector(host).ifPresent(elector -> {
            simulation
                    .trace()
                    .log(
                            simulation.nowNanos(),
                            host.id(),
                            () -> "its elector pauses for " + length / 1_000_000 + " ms");
            elector.pause(true);
            elector.pausesWithNode(random.nextBoolean());
            simulation.after(length, () -> elector.pause(false));
        });
    }

    private void replay() {
        List<SimElections.Datagram> sent = elections.sent();
        if (!sent.isEmpty()) {
            simulation.trace().log(simulation.nowNanos(), "!", () -> "election packets are replayed");
            sent.subList(random.nextInt(sent.size()), sent.size()).stream()
                    .limit(MAX_REPLAYS)
                    .forEach(elections::deliver);
        }
    }

    /** Holds new faults back, or lets them come again. */
    void standStill(boolean now) {
        standsStill = now;
    }

    /** Ends the faults. The programs keep their candidates and watchers. */
    void end() {
        era++;
        isFaulty = false;
        elections.slowShare(0);
        programs.forEach(it -> it.pause(false));
        programs.forEach(it -> it.stubborn(false));
        cluster.hosts().forEach(host -> elections.elector(host).ifPresent(it -> it.pause(false)));
    }

    /** Whether another view may come because of the elections among these servers. */
    boolean mayCauseView(List<ServerId> connected) {

        return leadersCauseViews() && elections.missing(connected).isPresent();
    }

    /**
     * Checks that the programs know their leaders, among servers that have been converged for that time. A longer wait
     * would change the run of the nodes. So this leaves out the paths whose leader is just changing, or missing: I21
     * judges those.
     *
     * @param longestPermit see {@link PathObserver#longestPermit}. For so long, nobody may know that a path is vacant
     */
    void requireLeaders(List<ServerId> connected, Duration converged, Duration longestPermit) {
        if (leadersCauseViews()) {
            elections.requireLeaders(connected);
        } else if (converged.compareTo(SETTLE_TIME) >= 0) {
            elections.requireLeaders(connected, entries -> isSettled(entries, converged, longestPermit));
        }
    }

    private static boolean isSettled(List<SimProgram.Entry> entries, Duration converged, Duration longestPermit) {
        if (entries.stream().noneMatch(SimProgram.Entry::isCandidate)) {
            return converged.compareTo(
                            PathObserver.successorDelay(longestPermit).plus(SETTLE_TIME))
                    >= 0;
        }
        return entries.stream().anyMatch(it -> it.hasLedFor(SETTLE_TIME) && !it.isAskedToResign());
    }

    private <T> T any(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }
}
