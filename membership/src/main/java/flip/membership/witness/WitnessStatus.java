package flip.membership.witness;

import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Witness;
import java.time.Duration;
import java.util.Optional;

/**
 * One server's knowledge of the witness of its generation.
 *
 * @param reason why this server's last request failed; empty unless the state is {@link State#UNREACHED}
 * @param notReadyOn other voters that say that their own test has not passed
 * @param winner voter that has the casting vote; the store may name one that is off
 * @param yielded voters that cannot win in this generation
 * @param isAddressInUse whether this server stays passive, because another host has answered its last probe
 * @param slowAnswer time that the store needs to answer, if that is so long that the owner would lose its lease;
 *     otherwise zero
 * @param rejectedRecord why the winner's handoff record is ignored; empty if none was found
 * @param recovery whether a possible recovery keeps this server from using the casting vote
 */
public record WitnessStatus(
        Witness witness,
        State state,
        String reason,
        ImmutableSortedSet<ServerId> notReadyOn,
        Optional<ServerId> winner,
        ImmutableSortedSet<ServerId> yielded,
        boolean isAddressInUse,
        Duration slowAnswer,
        String rejectedRecord,
        Recovery recovery) {

    /** What a server that has started without its peer knows about a recovery in its absence (W11). */
    public enum Recovery {
        /** Nothing of that kind holds this server back. */
        NONE,
        /** This server has the casting vote, and waits for the store's answer before it uses it. */
        CHECKING,
        /** The store says that a new cluster has replaced this server's. */
        FOUND
    }

    /** Result of this server's test (W7). A server without a vote does not test, and is always ready. */
    public enum State {
        READY,
        /** This server or its peer has not completed the test yet. */
        UNTESTED,
        UNREACHED,
        /**
         * The store has named a different winner to each voter, so they use two different stores, or one that
         * overwrites.
         */
        SPLIT
    }

    /** Returns whether either voter could get the casting vote. */
    public boolean isReady() {
        return state == State.READY && notReadyOn.isEmpty() && winner.isEmpty() && yielded.isEmpty();
    }
}
