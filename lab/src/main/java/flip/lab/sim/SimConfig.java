package flip.lab.sim;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.Roster;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.Witness;
import flip.systems.catalog.SystemSpec;
import flip.systems.election.ElectionLimits;
import java.time.Duration;

/**
 * Configuration of a simulated cluster, as values.
 *
 * @param version the higher one wins
 * @param quorum number of voters that must agree
 * @param timing durations of the protocol
 * @param servers all servers
 * @param systems all systems
 * @param witness counts while there are two voters
 * @param maxTtl longest ttl of a candidate
 */
record SimConfig(
        long version,
        int quorum,
        Timing timing,
        ImmutableList<Server> servers,
        ImmutableList<SystemSpec> systems,
        Witness witness,
        Duration maxTtl) {
    /** The longest ttl of the random programs. So a wait for max_ttl has the same bound as one for a lost leader. */
    static final Duration USUAL_MAX_TTL = ElectionLimits.DEFAULT_TTL;

    /** Creates a layout whose quorum is a majority of the voters. */
    static SimConfig of(long version, Timing timing, ImmutableList<Server> servers, ImmutableList<SystemSpec> systems) {
        int voters = (int) servers.stream().filter(Server::voter).count();
        return new SimConfig(version, voters / 2 + 1, timing, servers, systems, Witness.NONE, USUAL_MAX_TTL);
    }

    SimConfig witnessedBy(Witness other) {
        return new SimConfig(version, quorum, timing, servers, systems, other, maxTtl);
    }

    SimConfig withMaxTtl(Duration changed) {
        return new SimConfig(version + 1, quorum, timing, servers, systems, witness, changed);
    }

    ImmutableSortedSet<ServerId> voters() {
        return Roster.of(servers).voters();
    }

    /** Whether a system follows the leader of an election. */
    boolean hasFollower() {
        return systems.stream().anyMatch(SystemSpec::isFollower);
    }

    boolean has(ServerId server) {
        return servers.stream().anyMatch(it -> it.id().equals(server));
    }

    SimConfig with(ImmutableList<SystemSpec> changed) {
        return new SimConfig(version + 1, quorum, timing, servers, changed, witness, maxTtl);
    }

    SimConfig with(ImmutableList<Server> someServers, ImmutableList<SystemSpec> someSystems) {
        return new SimConfig(version + 1, quorum, timing, someServers, someSystems, witness, maxTtl);
    }

    SimConfig with(Timing changed) {
        return new SimConfig(version + 1, quorum, changed, servers, systems, witness, maxTtl);
    }
}
