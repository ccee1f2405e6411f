package flip.agent.net;

import flip.membership.protocol.Header;
import flip.membership.protocol.Message;
import flip.membership.protocol.Roster;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import java.net.InetSocketAddress;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Last address of each server that the roster in force does not have: where an older roster had it, or where its
 * messages came from. A server that was removed from the configuration must hear of that, because until then it holds
 * data that belong to others.
 *
 * <p>Only messages with a valid seal arrive here. A recorded message that is sent again from elsewhere must not divert
 * any answer. So only a newer message changes an address. A message is newer if it echoes a later sequence number of
 * this process. With equal echoes, its own number decides. A message from before this process started echoes nothing of
 * it. Such a message counts only while no better one is known. The first message of a server after a restart is like
 * that, too.
 *
 * <p>An attacker can still divert the answers to a server until that server sends its next message. That takes a
 * message that was held back, or one that was recorded before the removal. So an address that only a message tells gets
 * few answers to each message, as in QUIC (RFC 9000 §8).
 *
 * <p>Only on the event loop.
 */
final class UnlistedAddresses {
    /**
     * Most servers that are kept: more than are usually removed at a time. Beyond that, those that were heard last are
     * kept. The others get an answer, too, at the moment when they send a message.
     */
    static final int MAX_SERVERS = 64;

    /** Most messages to an address that no roster had, until the next message of its server. */
    static final int MAX_ANSWERS = 8;

    /** In the order in which the servers were heard. */
    private final LinkedHashMap<ServerId, Entry> known = new LinkedHashMap<>();

    // Range of sequence numbers that this process has sent.
    private long first = Long.MAX_VALUE;
    private long last = Long.MIN_VALUE;

    /** What is known of one server. */
    private static final class Entry {
        /** Address in the last roster that had the server; empty if this process saw none. */
        private final Set<InetSocketAddress> listed;

        private KnownAddress address;
        private int answers;

        Entry(KnownAddress address, Set<InetSocketAddress> listed) {
            this.address = address;
            this.listed = listed;
        }
    }

    /**
     * Address of one server, and how it is known.
     *
     * @param proven true if the server has heard this process at that address, or the roster had it there
     */
    private record KnownAddress(InetSocketAddress at, boolean proven, long echo, long sequenceNumber) {
        /** Tells whether a newer message proves its address better. */
        boolean isReplacedBy(KnownAddress now) {
            if (!proven || !now.proven) {
                return !proven;
            }
            return now.echo > echo || (now.echo == echo && now.sequenceNumber > sequenceNumber);
        }
    }

    /** Notes a message that this process sends. */
    void sent(Message message) {
        first = Math.min(first, message.header().sequenceNumber());
        last = Math.max(last, message.header().sequenceNumber());
    }

    /** Notes a message from a server that the roster in force does not have. */
    void received(InetSocketAddress from, Message message) {
        if (message.body() instanceof Message.LastWill) {
            return; // A driver sends a last will from a port of its own.
        }
        Header header = message.header();
        boolean proven = header.echo() >= first && header.echo() <= last;
        KnownAddress now = new KnownAddress(from, proven, header.echo(), header.sequenceNumber());
        Entry entry = Objects.requireNonNullElse(known.remove(header.sender()), new Entry(now, Set.of()));
        if (entry.address.isReplacedBy(now)) {
            entry.address = now;
        }
        entry.answers = 0;
        put(header.sender(), entry);
    }

    /** Keeps the address of a server that the roster in force no longer has. */
    void removed(ServerId server, InetSocketAddress at) {
        known.remove(server);
        put(server, new Entry(new KnownAddress(at, true, 0, 0), Set.of(at)));
    }

    /** Drops the servers of the roster that is in force now, which tells their addresses itself. */
    void forget(Roster roster) {
        roster.servers().stream().map(Server::id).forEach(known::remove);
    }

    /** Address of a server; empty if none is known, or if that has had its answers. */
    Optional<InetSocketAddress> of(ServerId server) {
        return Optional.ofNullable(known.get(server))
                .filter(entry -> entry.answers < MAX_ANSWERS || entry.listed.contains(entry.address.at()))
                .map(entry -> entry.address.at());
    }

    /** Counts a message to a server. */
    void sentTo(ServerId server) {
        Entry entry = known.get(server);
        if (entry != null && entry.answers < MAX_ANSWERS) {
            entry.answers++;
        }
    }

    private void put(ServerId server, Entry entry) {
        known.put(server, entry);
        if (known.size() > MAX_SERVERS) {
            Iterator<ServerId> eldest = known.keySet().iterator();
            eldest.next();
            eldest.remove();
        }
    }
}
