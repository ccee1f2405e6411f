package flip.lab.check;

import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * I4: {@code alive} starts only with a lease, in a view where this incarnation of the server is up, and after everybody
 * released who may hold the datum.
 */
final class AliveIsEntitled implements Invariant {
    private record Claim(ServerId server, String system, String lot) implements Comparable<Claim> {
        @Override
        public int compareTo(Claim other) {
            int byServer = server.compareTo(other.server);
            int bySystem = byServer != 0 ? byServer : system.compareTo(other.system);
            return bySystem != 0 ? bySystem : lot.compareTo(other.lot);
        }
    }

    private final GroundTruth truth;

    /** Start of the time for which the plan has given a group to a server without a break. */
    private final TreeMap<Claim, Duration> since = new TreeMap<>();

    AliveIsEntitled(GroundTruth truth) {
        this.truth = truth;
    }

    @Override
    public void started(ServerId server) {
        since.keySet().removeIf(claim -> claim.server().equals(server));
    }

    @Override
    public void installed(ServerId server, NodeStatus status) {
        for (Map.Entry<String, NodeStatus.SystemStatus> system :
                status.systems().entrySet()) {
            system.getValue().groups().forEach((lot, of) -> {
                Claim claim = new Claim(server, system.getKey(), lot);
                if (of.owners().contains(server)) {
                    since.putIfAbsent(claim, truth.elapsed());
                } else {
                    since.remove(claim);
                }
            });
        }
    }

    @Override
    public void running(ServerId server, Run run, NodeStatus status) {
        if (run.verb() != Verb.ALIVE) {
            return;
        }
        DatumName datum = new DatumName(run.system(), run.datum());
        require(status.leased() && !status.leaseLeft().isNegative(), server, datum, "no lease");
        require(
                status.view().isUp(server, status.incarnation()),
                server,
                datum,
                "incarnation " + status.incarnation().number() + " is not up in " + status.view());
        NodeStatus.SystemStatus system = status.systems().get(run.system());
        require(system != null, server, datum, "no such system");
        if (system == null) {
            return;
        }
        boolean given = false;
        for (Map.Entry<String, NodeStatus.GroupStatus> lot : system.groups().entrySet()) {
            if (lot.getValue().owners().contains(server)
                    && lot.getValue().data().containsKey(run.datum())) {
                given = true;
                requireRelease(server, datum, status, new Claim(server, run.system(), lot.getKey()));
            }
        }
        require(given, server, datum, "the plan does not give it");
    }

    private void requireRelease(ServerId server, DatumName datum, NodeStatus status, Claim claim) {
        SystemSpec spec = truth.system(datum.system()).orElseThrow();
        if (spec.kind() == SystemSpec.Kind.REPLICATE) {
            return;
        }
        Duration waited = truth.elapsed()
                .minus(since.getOrDefault(claim, truth.elapsed()))
                .multipliedBy(101);
        boolean mayTake = spec.policy() == SystemSpec.NoQuorumPolicy.FREEZE
                && waited.compareTo(spec.handoverTimeout().multipliedBy(100)) >= 0;
        for (Hold other : truth.holds().of(datum)) {
            ServerState serverState = status.view().serverStates().get(other.server());
            boolean isUp = serverState != null
                    && serverState.isUp(other.incarnation())
                    && !other.server().equals(server);
            require(!isUp || mayTake, server, datum, "not released: " + other);
        }
    }

    private static void require(boolean holds, ServerId server, DatumName datum, String otherwise) {
        if (!holds) {
            throw new Violation("I4", server + " starts alive of " + datum + ": " + otherwise);
        }
    }
}
