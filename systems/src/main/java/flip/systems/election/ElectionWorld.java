package flip.systems.election;

import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import java.time.Duration;

/**
 * Operations that an {@link Elector} calls. The agent and the simulator carry them out. None may block, or call the
 * elector.
 */
public interface ElectionWorld {
    /** Sends a packet to a server, which may be a relay. The packet may be lost. */
    void send(ServerId to, Packet packet);

    /** Writes a line to a program. */
    void reply(long connection, ClientEvent event);

    /** Closes a connection. */
    void close(long connection, EndReason reason);

    /**
     * Asks the node for its state. Exactly one {@link ElectionEvent.NodeAnswered} must follow, also if the node has
     * ended.
     */
    void askNode();

    /**
     * Watches the process of a connection that is closed, or about to be. An {@link ElectionEvent.Exited} follows if it
     * is seen to exit within that time. Calls for one connection may repeat.
     */
    void awaitExit(long connection, Duration timeout);

    /** Tells the node that a leader wants to resume, so that this server comes up before it is mature. */
    void leaderReturned();

    /** Asks for any new view, because the tokens of this epoch run out. The call is repeated if none comes. */
    void requestView();

    /**
     * Asks for a document that forgets the permits beyond {@code max_ttl}, because all of them have ended. That holds
     * only for the document of this view. The call is repeated if none comes.
     */
    void longerPermitsEnded(View view);

    /** Tells the node which of its followed paths have their leader on this server. */
    void followedLocksChanged(ImmutableSortedSet<String> paths);

    /** Reports that a candidate of this server has got a lock. */
    void elected(String path, Leader leader);

    /** Reports that a leader has kept its lock from an earlier incarnation of this server. */
    void resumed(String path, Leader leader);

    /** Reports that a leader of this server has left, or that its last permit is over. */
    void deposed(String path, Leader leader, EndReason reason);
}
