package flip.lab.sim;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.Order;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.DocumentDraft;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Operators who change a running cluster at random, two at a time. */
final class RandomCommands {
    /** One in this many orders changes the voters. */
    private static final int VOTER_SHARE = 4;

    /** Longest {@code --for} of an order. */
    static final Duration MAX_LIFETIME = Duration.ofSeconds(10);

    /** The orders of operators. The other kinds place data as a ban or a move does. */
    private static final ImmutableList<Order.Kind> KINDS =
            ImmutableList.copyOf(EnumSet.range(Order.Kind.DRAIN, Order.Kind.FAILBACK));

    private final Cluster cluster;
    private final ImmutableList<Server> all;
    private final RandomGenerator random;

    RandomCommands(Cluster cluster, ImmutableList<Server> all, RandomGenerator random) {
        this.cluster = cluster;
        this.all = all;
        this.random = random;
    }

    /** Gives two orders, within a few round trips. */
    void giveTwo(boolean mayChangeVoters) {
        cluster.proposer().propose(any(cluster.hosts()), this::anyOrder);
        if (mayChangeVoters && random.nextInt(VOTER_SHARE) == 0) {
            changeVoters();
        } else {
            long apart =
                    random.nextBoolean() ? 0 : random.nextLong(cluster.guard().toNanos());
            cluster.simulation().after(apart, () -> cluster.proposer().propose(any(cluster.hosts()), this::anyOrder));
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

    /** Ends a pause. Returns whether one may still be in force. */
    boolean resume() {
        boolean paused = cluster.checks()
                .chosenViews()
                .highest()
                .filter(it -> cluster.document(it.configVersion()).revision().isPaused())
                .isPresent();
        if (paused) {
            cluster.proposer()
                    .propose(any(cluster.hosts()), draft -> draft.removeIf(it -> it.kind() == Order.Kind.PAUSE));
        }
        return paused;
    }

    private <T> T any(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }
}
