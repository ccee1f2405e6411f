package flip.membership.witness;

import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Header;
import flip.membership.protocol.Moment;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.View;
import flip.membership.protocol.Witness;
import flip.membership.protocol.WitnessState;
import java.time.Duration;
import java.util.Optional;

/** This server, as far as the casting vote depends on it. */
public interface PairMember {
    /** A write of the state: when it became durable, and how long it had taken by then. */
    record Write(Moment endedAt, Duration took) {}

    ServerId id();

    /** The other voter; empty unless this server is one of two voters that have a witness. */
    Optional<Peer> peer();

    /** Newest view that is known to be chosen, whether or not it is durable. */
    View knownView();

    /** The configuration of the known view; empty until this server has fetched it. */
    Optional<ClusterConfig> configuration();

    /** The last configuration that was active here, or that of the local file if there was none. */
    ClusterConfig latestConfiguration();

    /**
     * Parses the text of a configuration.
     *
     * @throws IllegalArgumentException if this server cannot use it
     */
    ClusterConfig parse(String text);

    /** The state of this server, including changes that are not yet on its disk. */
    PersistentState state();

    /** The state that this server would find after a crash. */
    PersistentState durableState();

    /** Changes the witness's part of the state, which is written at the end of the present event. */
    void remember(WitnessState state);

    /** Writes the state although it has not changed, to find out whether the disk works. */
    void rewriteState();

    /** Returns whether the disk has completed a write that began at that moment or later. */
    boolean hasWrittenSince(Moment moment);

    /** The last write that the disk has completed. */
    Write lastWrite();

    /** Expected time for the next write. It grows while a write takes longer than the last one did. */
    Duration writeLatency(Moment now);

    /** Returns whether this server reports that its disk fails or hangs. */
    boolean isDiskFailing();

    /** Returns whether the disk has a view of the present generation. */
    boolean isGenerationDurable();

    /** Returns whether a voter is known to have the casting vote in the present generation, and on its disk. */
    boolean hasCastingVote(ServerId voter);

    /** Sets whether this server's own casting vote is left out of quorums and leases (W11). */
    void suspendVote(boolean isSuspended);

    /** Returns whether another voter has set that flag in the present generation. */
    boolean hasFlag(ServerId voter, Header.Flag flag);

    /** The results of this server's health checks. */
    ServerConditions conditions();

    /** End of this server's lease; {@link Moment#NEVER} without one. */
    Moment leaseUntil();

    /** Returns whether a clean shutdown has begun. */
    boolean isStopping();

    /** Moment at which a server that is stopping had released everything. */
    Moment releasedAt();

    /** The witness of the known view; {@link Witness#NONE} until this server has fetched the configuration. */
    default Witness witness() {
        return knownView().hasWitness()
                ? configuration().map(ClusterConfig::witness).orElse(Witness.NONE)
                : Witness.NONE;
    }

    default Timing timing() {
        return latestConfiguration().timing();
    }

    default Duration pingTimeout() {
        return timing().pingTimeout();
    }
}
