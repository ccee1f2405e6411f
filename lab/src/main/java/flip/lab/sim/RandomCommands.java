package flip.lab.sim;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Order;
import flip.systems.catalog.SystemSpec;
import flip.systems.command.RebootDrain;
import flip.systems.event.Event;
import flip.systems.placement.DocumentDraft;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/** Operators who change a running cluster at random, two at a time. */
final class RandomCommands {
    /** One in this many orders changes the voters. */
    private static final int VOTER_SHARE = 4;

    /** One in this many orders is the step of a drain, one a drill, and one a turn to reboot. */
    private static final int COMMAND_SHARE = 8;

    private static final long POLL_NANOS = 250_000_000;

    /** Longest {@code --for} of an order. */
    static final Duration MAX_LIFETIME = Duration.ofSeconds(10);

    /** One in this many times, an operator also disables or enables a group. */
    private static final int DISABLE_SHARE = 3;

    /** The orders that an operator gives directly, apart from a disable. The other kinds are steps of a command. */
    private static final ImmutableList<Order.Kind> KINDS =
            ImmutableList.copyOf(EnumSet.range(Order.Kind.DRAIN, Order.Kind.FAILBACK));

    private final Cluster cluster;
    private final ImmutableList<Server> all;
    private final RandomGenerator random;

    /** Stream of its own, because it was added later. */
    private final RandomGenerator commands;

    /** Has its own stream, so that it does not change which other orders a seed gives. */
    private final RandomGenerator disables;

    /** Runs something after so many nanoseconds, unless the faults have ended by then. */
    private final BiConsumer<Long, Runnable> later;

    RandomCommands(
            Cluster cluster, ImmutableList<Server> all, RandomGenerator random, BiConsumer<Long, Runnable> later) {
        this.cluster = cluster;
        this.later = later;
        commands = cluster.simulation().random("commands");
        disables = cluster.simulation().random("disables");
        this.all = all;
        this.random = random;
    }

    /** Gives two orders, within a few round trips. */
    void giveTwo(boolean mayChangeVoters) {
        SimHost host = any(cluster.hosts());
        switch (commands.nextInt(COMMAND_SHARE)) {
            case 0 -> takeStep(host, Order.Kind.DRAIN_STEP);
            case 1 -> takeStep(host, Order.Kind.DRILL);
            case 2 -> drainForReboot(host);
            default -> cluster.proposer().propose(host, this::anyOrder);
        }
        if (mayChangeVoters && random.nextInt(VOTER_SHARE) == 0) {
            changeVoters();
        } else {
            long apart =
                    random.nextBoolean() ? 0 : random.nextLong(cluster.guard().toNanos());
            cluster.simulation().after(apart, () -> cluster.proposer().propose(any(cluster.hosts()), this::anyOrder));
        }
        if (disables.nextInt(DISABLE_SHARE) == 0) {
            later.accept(disables.nextLong(MAX_LIFETIME.toNanos()), this::disableOrEnable);
        }
    }

    /** Runs {@code flip disable}, with or without a time limit, or {@code flip enable} if the group is disabled. */
    private void disableOrEnable() {
        SystemSpec system = any(cluster.simConfig().systems(), disables);
        long atMillis = cluster.elapsed().toMillis();
        long untilMillis = disables.nextBoolean() ? atMillis + 1 + disables.nextLong(MAX_LIFETIME.toMillis()) : 0;
        Order order = Order.disable(
                system.name(),
                any(system.groups(), disables).name(),
                new Order.Metadata("operator", atMillis, untilMillis, ""));
        cluster.proposer()
                .propose(
                        any(cluster.hosts(), disables),
                        draft -> draft.removeIf(order::replaces).hasOtherOrdersOrKeys() ? draft : draft.add(order));
    }

    /**
     * Gives one step of {@code flip drain} or {@code flip drill}. It ends with its time, or with the agent that runs
     * it.
     */
    private void takeStep(SimHost host, Order.Kind kind) {
        SystemSpec system = any(cluster.simConfig().systems());
        long atMillis = cluster.elapsed().toMillis();
        long untilMillis = atMillis + 1 + commands.nextLong(MAX_LIFETIME.toMillis());
        host.status()
                .flatMap(it -> Order.Initiator.of(host.id(), it.view()))
                .map(it -> new Order.Metadata("operator", atMillis, untilMillis, "", Optional.of(it)))
                .map(note -> new Order(
                        kind,
                        any(system.servers()).value(),
                        system.name(),
                        any(system.groups()).name(),
                        note))
                .ifPresent(order -> cluster.proposer().propose(host, draft -> draft.add(order)));
    }

    /** Runs {@code flip drain --for-reboot && systemctl reboot} on a host, which gives up if it is refused. */
    private void drainForReboot(SimHost host) {
        Order.Metadata note = new Order.Metadata("operator", cluster.elapsed().toMillis(), 0, "");
        Order turn = Order.reboot(host.id().value(), note.inBoot(host.bootId()));
        if (host.status()
                .filter(it -> RebootDrain.whyVoteIsNeeded(host.id(), it.view(), it.workingVoters())
                        .isEmpty())
                .isPresent()) {
            cluster.proposer().propose(host, draft -> draft.add(turn));
            later.accept(cluster.longestBinding().toNanos(), () -> {
                if (cluster.proposer()
                        .inForce(host)
                        .filter(it -> it.revision().orders().contains(turn))
                        .isPresent()) {
                    cluster.restartsByItself(host.id(), false);
                    host.deliver(new Event.Leave());
                    bootWhenStopped(host);
                }
            });
        }
    }

    private void bootWhenStopped(SimHost host) {
        if (host.isRunning()) {
            later.accept(POLL_NANOS, () -> bootWhenStopped(host));
        } else {
            host.crash();
            cluster.restartsByItself(host.id(), true);
            later.accept(commands.nextLong(MAX_LIFETIME.toNanos()), () -> cluster.startUnlessOff(host));
        }
    }

    private DocumentDraft anyOrder(DocumentDraft draft) {
        Order.Kind kind = any(KINDS);
        if (random.nextInt(3) == 0 || (kind == Order.Kind.PAUSE && random.nextBoolean())) {
            return draft.removeIf(it -> it.kind() == kind || it.kind() == Order.Kind.PAUSE);
        }
        if (random.nextInt(8) == 0) {
            return draft.keys(ImmutableList.of("key" + random.nextInt(3)));
        }
        SystemSpec system = any(cluster.simConfig().systems());
        String server = any(system.servers()).value();
        String group = any(system.groups()).name();
        // Some operators' clocks are a day ahead.
        long atMillis =
                cluster.elapsed().plusDays(random.nextInt(4) == 0 ? 1 : 0).toMillis();
        boolean expires = kind != Order.Kind.FAILBACK && random.nextBoolean();
        long untilMillis = expires ? atMillis + 1 + random.nextLong(MAX_LIFETIME.toMillis()) : 0;
        Order.Metadata note = new Order.Metadata("operator", atMillis, untilMillis, "");
        return draft.add(
                switch (kind) {
                    case DRAIN, REBOOT -> new Order(kind, server, "", "", note);
                    case BAN -> new Order(kind, server, system.name(), any(List.of(group, "")), note);
                    case MOVE, DRAIN_STEP, DRILL -> new Order(kind, server, system.name(), group, note);
                    case DISABLE -> Order.disable(system.name(), group, note);
                    case PAUSE -> new Order(kind, "", "", "", note);
                    case FAILBACK -> new Order(kind, "", any(List.of(system.name(), "")), "", note);
                });
    }

    /** Adds or removes one or two voters, while all seats are taken by servers with their disks. */
    private void changeVoters() {
        Optional<View> highest = cluster.checks().chosenViews().highest();
        if (highest.isEmpty()
                || areVotersChanging()
                || !highest.get().voters().stream().allMatch(it -> hasDisk(highest.get(), it))) {
            return;
        }
        SimConfig next = ConfigChange.ofVoters(cluster.simConfig(), all, random);
        if (highest.get().voters().stream().anyMatch(next.voters()::contains)) {
            cluster.anyOf(next)
                    .filter(host -> cluster.proposer().inForce(host).isPresent())
                    .ifPresent(host -> cluster.offerEitherWay(host, next));
        }
    }

    private boolean hasDisk(View view, ServerId voter) {
        return view.stateOf(voter).orElseThrow().identity() == cluster.identity(voter);
    }

    /** Whether the newest file has other voters than the cluster. */
    boolean areVotersChanging() {
        return cluster.checks()
                .chosenViews()
                .highest()
                .filter(view -> !view.voters().equals(cluster.simConfig().voters()))
                .isPresent();
    }

    /**
     * Ends a pause, and a turn to reboot that cannot end by itself. Returns whether a pause or a turn may still be in
     * force.
     */
    boolean resume() {
        Optional<ClusterSpec> inForce =
                cluster.checks().chosenViews().highest().map(it -> cluster.document(it.configVersion()));
        List<Order> open = inForce.stream()
                .flatMap(it -> it.revision().orders().stream())
                .filter(it -> it.kind() == Order.Kind.PAUSE || it.kind() == Order.Kind.REBOOT)
                .toList();
        List<Order> ended = open.stream()
                .filter(it -> it.kind() == Order.Kind.PAUSE || isStuck(it, inForce.orElseThrow()))
                .toList();
        if (!ended.isEmpty()) {
            cluster.proposer()
                    .propose(
                            any(cluster.hosts()),
                            draft -> draft.removeIf(it -> it.kind() == Order.Kind.PAUSE || ended.contains(it)));
        }
        return !open.isEmpty();
    }

    /** Returns whether the server of a turn has not rebooted, or has come back with a dead service. */
    private boolean isStuck(Order turn, ClusterSpec inForce) {
        SimHost host = cluster.host(turn.server());
        return turn.note().bootId().equals(host.bootId())
                || inForce.systems().values().stream()
                        .anyMatch(it -> it.servers().contains(host.id())
                                && host.health().isOutOfService(it));
    }

    private <T> T any(List<T> some) {
        return any(some, random);
    }

    private static <T> T any(List<T> some, RandomGenerator stream) {
        return some.get(stream.nextInt(some.size()));
    }
}
