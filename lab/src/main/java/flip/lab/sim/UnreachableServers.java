package flip.lab.sim;

import flip.membership.protocol.ServerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Servers that stay out of reach after the faults, so that the others must go on without them. There may also be broken
 * links: two of the others then reach each other only through relays.
 */
final class UnreachableServers {
    /** Way in which a server is out of reach. */
    enum Way {
        /** Its host is off. */
        OFF,
        /** The server neither hears others nor is heard. */
        CUT,
        /** Others hear the server, but it hears nobody. */
        DEAF,
        /** The server hears others, but nobody hears it. */
        MUTE
    }

    /** Broken link: these two servers reach each other only through relays. */
    private record Link(ServerId one, ServerId other) {}

    /** Limit for the number of pairs that are tried. */
    private static final int MAX_PAIRS = 4;

    private final Cluster cluster;
    private final TreeMap<ServerId, Way> ways = new TreeMap<>();
    private Optional<Link> broken = Optional.empty();

    private UnreachableServers(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Nobody is left out. */
    static UnreachableServers nobody(Cluster cluster) {
        return new UnreachableServers(cluster);
    }

    /** Leaves out some random servers, as long as the others can go on. */
    static UnreachableServers some(Cluster cluster, Chaos chaos, RandomGenerator random, RandomGenerator links) {
        UnreachableServers left = new UnreachableServers(cluster);
        List<SimHost> core = new ArrayList<>(cluster.hosts());
        boolean formed = core.stream()
                .anyMatch(host -> host.disk()
                        .persistentState()
                        .filter(it -> it.knownView().isFormed())
                        .isPresent());
        int most = random.nextInt(cluster.hosts().size());
        for (int tries = 0; formed && tries < most; tries++) {
            SimHost host = core.get(random.nextInt(core.size()));
            core.remove(host);
            if (chaos.survives(core) || hasVoterOfPair(cluster, core)) {
                left.ways.put(host.id(), Way.values()[random.nextInt(Way.values().length)]);
            } else {
                core.add(host);
            }
        }
        int pairs = formed ? links.nextInt(MAX_PAIRS) : 0;
        for (int tried = 0; tried < pairs; tried++) {
            left.breakLink(core, chaos, links);
        }
        return left;
    }

    /** Either voter can go on alone, if the pair has converged. */
    private static boolean hasVoterOfPair(Cluster cluster, List<SimHost> core) {
        return cluster.checks()
                .chosenViews()
                .highest()
                .filter(view -> view.hasWitness()
                        && core.stream().anyMatch(it -> view.voters().contains(it.id())))
                .isPresent();
    }

    /**
     * Breaks another link instead of the present one. Beside either end of it, a quorum that knows everything must be
     * left.
     */
    private void breakLink(List<SimHost> core, Chaos chaos, RandomGenerator random) {
        SimHost one = core.get(random.nextInt(core.size()));
        SimHost other = core.get(random.nextInt(core.size()));
        if (!one.equals(other) && chaos.survives(without(one, core)) && chaos.survives(without(other, core))) {
            broken = Optional.of(new Link(one.id(), other.id()));
        }
    }

    private static List<SimHost> without(SimHost host, List<SimHost> core) {
        return core.stream().filter(each -> !each.equals(host)).toList();
    }

    /** Begins or ends this. */
    void apply(boolean now) {
        broken.ifPresent(link -> cluster.part(List.of(link.one()), List.of(link.other()), now));
        for (ServerId one : ways.keySet()) {
            Way way = ways.get(one);
            cluster.witness().cut(one, now);
            for (ServerId other : cluster.servers()) {
                boolean both = ways.containsKey(other);
                if (both || way == Way.DEAF || way == Way.CUT) {
                    cluster.cut(other, one, now);
                }
                if (!both && (way == Way.MUTE || way == Way.CUT)) {
                    cluster.cut(one, other, now);
                }
            }
            if (way == Way.OFF && now) {
                cluster.turnOff(one);
            }
        }
        for (SimHost host : cluster.hosts()) {
            if (!now || ways.get(host.id()) != Way.OFF) {
                cluster.turnOn(host.id());
            }
        }
    }

    /** Servers that are not left out. */
    List<ServerId> connected() {
        return cluster.servers().stream().filter(id -> !ways.containsKey(id)).toList();
    }

    int size() {
        return ways.size();
    }

    @Override
    public String toString() {
        return (ways.isEmpty() ? "nobody is left out" : "left out: " + ways)
                + broken.map(link -> "; cut off from each other: " + link).orElse("");
    }
}
