package flip.lab.sim;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.Order;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.Draft;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Operators who change a running cluster at random, two at a time. */
final class Orders {
    /** One in this many orders changes the voters. */
    private static final int VOTER_SHARE = 4;

    private final Cluster cluster;
    private final ImmutableList<Server> all;
    private final RandomGenerator random;

    Orders(Cluster cluster, ImmutableList<Server> all, RandomGenerator random) {
        this.cluster = cluster;
        this.all = all;
        this.random = random;
    }

    /** Gives two orders, within a few round trips. */
    void giveTwo(boolean mayChangeVoters) {
        cluster.desk().propose(any(cluster.hosts()), this::anyOrder);
        if (mayChangeVoters && random.nextInt(VOTER_SHARE) == 0) {
            changeVoters();
        } else {
            long apart = random.nextBoolean() ? 0 : random.nextLong(cluster.guard().toNanos());
            cluster.simulation()
                    .after(
                            apart,
                            () -> cluster.desk().propose(any(cluster.hosts()), this::anyOrder));
        }
    }

    private Draft anyOrder(Draft draft) {
        Order.Kind kind = any(List.of(Order.Kind.values()));
        if (random.nextInt(3) == 0 || (kind == Order.Kind.PAUSE && random.nextBoolean())) {
            return draft.removeIf(it -> it.kind() == kind || it.kind() == Order.Kind.PAUSE);
        }
        if (random.nextInt(8) == 0) {
            return draft.keys(ImmutableList.of("key" + random.nextInt(3)));
        }
        SystemSpec system = any(cluster.layout().systems());
        String server = any(system.servers()).value();
        String group = any(system.groups()).name();
        Order.Note note = new Order.Note("operator", cluster.elapsed().toMillis(), 0, "");
        return draft.add(
                switch (kind) {
                    case DRAIN -> new Order(kind, server, "", "", note);
                    case BAN ->
                            new Order(kind, server, system.name(), any(List.of(group, "")), note);
                    case MOVE -> new Order(kind, server, system.name(), group, note);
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
        Layout next = Mutation.ofVoters(cluster.layout(), all, random);
        if (highest.get().voters().stream().anyMatch(next.voters()::contains)) {
            cluster.anyOf(next)
                    .filter(host -> cluster.desk().inForce(host).isPresent())
                    .ifPresent(host -> cluster.offer(host, next));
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
                .filter(view -> !view.voters().equals(cluster.layout().voters()))
                .isPresent();
    }

    /** Ends a pause. Returns whether one may still be in force. */
    boolean resume() {
        boolean paused =
                cluster.checks()
                        .chosenViews()
                        .highest()
                        .filter(it -> cluster.document(it.configVersion()).revision().isPaused())
                        .isPresent();
        if (paused) {
            cluster.desk()
                    .propose(
                            any(cluster.hosts()),
                            draft -> draft.removeIf(it -> it.kind() == Order.Kind.PAUSE));
        }
        return paused;
    }

    private <T> T any(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }
}
