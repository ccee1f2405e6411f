package flip.lab.sim;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.event.Event;
import flip.systems.status.NodeStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Operator who recovers a cluster that has lost its quorum, and keeps the promise that goes with it. The lost voters
 * stay off until a cluster has formed without them. They come back with their old disks only if those are too few for a
 * quorum or a lease of the old cluster.
 */
final class Operator {
    private final Cluster cluster;
    private final RandomGenerator random;
    private final TreeSet<ServerId> lost = new TreeSet<>();
    private final List<ServerId> kept = new ArrayList<>();
    private Optional<View> former = Optional.empty();
    private int returning;

    Operator(Cluster cluster, RandomGenerator random) {
        this.cluster = cluster;
        this.random = random;
    }

    /** Whether a lost server has not come back yet. */
    boolean isBusy() {
        return !lost.isEmpty();
    }

    /** Whether the disk of that server is one of the last that remember the cluster. */
    boolean needs(ServerId server) {
        return isBusy() && kept.contains(server);
    }

    /** Turns off so many voters that no quorum is left, if an operator can mend that. */
    void loseQuorum() {
        Optional<View> highest = cluster.checks().chosenViews().highest();
        if (isBusy() || highest.isEmpty() || highest.get().quorum() < 2) {
            return;
        }
        View view = highest.get();
        List<ServerId> remembering = new ArrayList<>();
        // While the voters change, the cluster may go on with those that stay.
        Set<ServerId> staying =
                Sets.intersection(view.voters(), cluster.simConfig().voters());
        for (ServerId voter : staying) {
            if (clusterId(voter) == view.clusterId()) {
                remembering.add(voter);
            }
        }
        shuffle(remembering);
        int quorum = view.voters().equals(cluster.simConfig().voters()) ? view.quorum() : staying.size() / 2 + 1;
        int most = Math.min(remembering.size(), quorum - 1);
        if (most == 0) {
            return;
        }
        former = highest;
        kept.clear();
        kept.addAll(remembering.subList(0, 1 + random.nextInt(most)));
        lost.addAll(view.voters());
        kept.forEach(server -> lost.addAll(votersKnownTo(server)));
        lost.removeAll(kept);
        returning = 0;
        lost.forEach(cluster::turnOff);
        poll();
    }

    /** Voters of the newest file, and of the view of that server. A recovery names all of them. */
    private Set<ServerId> votersKnownTo(ServerId server) {
        ImmutableSortedSet<ServerId> said = cluster.host(server)
                .disk()
                .persistentState()
                .map(it -> it.recovery().lost())
                .orElse(ImmutableSortedSet.of());
        Optional<View> known = cluster.host(server)
                .status()
                .map(NodeStatus::view)
                .or(() -> cluster.host(server).disk().persistentState().map(PersistentState::knownView));
        // A server that follows the order has no view. Another order would abandon the first.
        return Sets.union(
                cluster.simConfig().voters(),
                known.filter(View::isFormed).map(View::voters).orElse(said));
    }

    private void shuffle(List<ServerId> servers) {
        for (int left = servers.size(); left > 1; left--) {
            Collections.swap(servers, left - 1, random.nextInt(left));
        }
    }

    private long clusterId(ServerId server) {
        return cluster.host(server)
                .disk()
                .persistentState()
                .map(PersistentState::knownView)
                .map(View::clusterId)
                .orElse(0L);
    }

    /** Repeats the recovery order until a new cluster has formed. Then the lost servers come back. */
    private void poll() {
        long span = cluster.longestBinding().toNanos();
        if (returning == 0 && isFormedAnew()) {
            List<ServerId> back = new ArrayList<>(lost);
            shuffle(back);
            int disks = random.nextInt(former.map(Operator::harmful).orElse(1));
            for (ServerId one : back) {
                boolean disk = returning++ < disks;
                cluster.simulation().after(random.nextLong(6 * span), () -> comeBack(one, disk));
            }
            return;
        }
        if (random.nextInt(3) != 0) {
            say();
        }
        cluster.simulation().after(span / 4 + random.nextLong(span), this::poll);
    }

    /** Number of voters of a former cluster that suffice to agree to something there, or to give a lease. */
    private static int harmful(View view) {
        return Math.min(view.quorum(), view.grantsForLease());
    }

    private boolean isFormedAnew() {
        return cluster.checks()
                .chosenViews()
                .highest()
                .filter(view -> former.filter(view::succeeds).isPresent())
                .isPresent();
    }

    /** Gives the recovery order on one server, or on two at a time, as may happen in practice. */
    private void say() {
        String file = SimConfigCodec.write(cluster.simConfig());
        kept.forEach(id -> give(cluster.host(id), file));
        int times = random.nextInt(4) == 0 ? 2 : 1;
        for (int time = 0; time < times; time++) {
            SimHost host = cluster.host(kept.get(random.nextInt(kept.size())));
            Set<ServerId> named = Sets.intersection(lost, votersKnownTo(host.id()));
            host.deliver(new Event.Recover(ImmutableSortedSet.copyOf(named), 0));
        }
    }

    /** Gives another file to a server that waits for a cluster to form. The server reads it at its next start. */
    private void give(SimHost host, String file) {
        cluster.proposer().reload(host, file);
        cluster.proposer().restartIfWaiting(host);
    }

    private void comeBack(ServerId one, boolean disk) {
        if (!disk) {
            cluster.host(one).loseDisk();
            renewFile(cluster.host(one));
        }
        lost.remove(one);
        cluster.turnOn(one);
    }

    /** Gives a server without a disk a file with the present voters, as docs/guides/changes.md asks. */
    void renewFile(SimHost host) {
        SimConfig now = cluster.simConfig();
        if (now.has(host.id())
                && !cluster.reader()
                        .read(host.file())
                        .configuration()
                        .roster()
                        .voters()
                        .equals(now.voters())) {
            host.file(SimConfigCodec.write(now));
        }
    }

    /** Does that for each server that has not come in yet. It may have been added again. */
    void renewFiles() {
        for (SimHost host : cluster.hosts()) {
            if (clusterId(host.id()) == 0) {
                renewFile(host);
                cluster.proposer().restartIfWaiting(host);
            }
        }
    }
}
