package flip.systems.election;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.wire.WireException;
import flip.membership.wire.WireReader;
import flip.membership.wire.WireWriter;
import java.time.Duration;
import java.util.Optional;

/** Turns packets into bytes, and back. The agent seals them. */
public final class PacketCodec {
    /** Room for the updates of one packet. With the longest header and the seal, they fit one datagram. */
    static final int MAX_UPDATE_BYTES = 920;

    /** First byte of each packet. It is far from the versions of the membership's messages, which use the same port. */
    private static final int VERSION = 0xE2;

    private static final int CLAIM = 0;
    private static final int WITHDRAW = 1;
    private static final int REPORTED = 2;
    private static final int GRANT = 3;
    private static final int ANNOUNCE = 4;
    private static final int STORE = 5;
    private static final int SYNCED = 6;
    private static final int DENY = 7;
    private static final int RESIGN = 8;

    private PacketCodec() {}

    /** Returns whether a payload is meant for elections, by its first byte. */
    public static boolean isPacket(byte[] payload) {
        return payload.length > 0 && Byte.toUnsignedInt(payload[0]) == VERSION;
    }

    public static byte[] encode(Packet packet) {
        WireWriter out = new WireWriter();
        out.octet(VERSION);
        out.fixed(packet.term());
        out.id(packet.from());
        out.id(packet.to());
        out.flag(packet.relay().isPresent());
        packet.relay().ifPresent(out::id);
        out.number(packet.ack());
        out.number(packet.sequence());
        out.count(packet.updates().size(), MAX_UPDATE_BYTES, "updates");
        packet.updates().forEach(update -> write(out, update));
        return out.toBytes();
    }

    /**
     * Decodes a packet. What follows the known fields is skipped.
     *
     * @throws WireException when the bytes are no packet
     */
    public static Packet decode(byte[] bytes) throws WireException {
        WireReader in = new WireReader(bytes, Long.MAX_VALUE);
        if (in.octet("the version") != VERSION) {
            throw in.refusal("the version of an election packet must be " + VERSION);
        }
        long term = in.fixed("the term");
        ServerId from = in.id("the sender");
        ServerId to = in.id("the receiver");
        Optional<ServerId> relay =
                in.flag("the flag of the relay") ? Optional.of(in.id("the relay")) : Optional.empty();
        long ack = in.number("the acknowledgement");
        long sequence = in.number("the sequence number");
        ImmutableList.Builder<Update> updates = ImmutableList.builder();
        for (int left = in.count(MAX_UPDATE_BYTES, 1, "updates"); left > 0; left--) {
            updates.add(readUpdate(in));
        }
        return new Packet(term, from, to, relay, ack, sequence, updates.build());
    }

    static int sizeOf(Update update) {
        WireWriter out = new WireWriter();
        write(out, update);
        return out.toBytes().length;
    }

    private static void write(WireWriter out, Update update) {

        switch (update) {
            case Update.Claim claim -> {
                out.octet(CLAIM);
                writePath(out, claim.path());
                out.number(claim.ticket());
                writeCandidacy(out, claim.candidacy());
                out.number(claim.token());
                out.number(claim.formerToken());
                out.flag(claim.canServe());
                out.number(claim.waited().toMillis());
                out.signed(claim.knownToken());
            }
            case Update.Grant grant -> {
                out.octet(GRANT);
                out.number(grant.ticket());
                out.number(grant.token());
            }
            case Update.Announce announce -> {
                out.octet(ANNOUNCE);
                writePath(out, announce.path());
                out.number(Leader.tokenOf(announce.leader()));
                announce.leader().ifPresent(leader -> writeLeader(out, leader));
            }
            case Update.Withdraw withdraw -> {
                out.octet(WITHDRAW);
                writePath(out, withdraw.path());
            }
            case Update.Store store -> {
                out.octet(STORE);
                writePath(out, store.path());
                out.number(store.lock().map(LockRecord::token).orElse(Leader.VACANT));
                store.lock().ifPresent(lock -> writeLock(out, lock));
            }
            case Update.Synced synced -> {
                out.octet(SYNCED);
                out.number(synced.unknownPermitsFor().toNanos());
            }
            case Update.Deny deny -> {
                out.octet(DENY);
                out.number(deny.ticket());
            }
            case Update.Resign resign -> {
                out.octet(RESIGN);
                writePath(out, resign.path());
                out.number(resign.token());
            }
            case Update.Reported report -> {
                out.octet(REPORTED);
                out.flag(report.unknownPermitsFor().isPresent());
                report.unknownPermitsFor().ifPresent(it -> out.number(it.toNanos()));
            }
        }
    }

    private static void writeLock(WireWriter out, LockRecord lock) {
        out.id(lock.server());
        writeCandidacy(out, lock.candidacy());
        out.flag(lock.held());
        out.number(lock.reservedFor().toNanos());
    }

    private static void writeCandidacy(WireWriter out, Candidacy candidacy) {
        out.text(candidacy.id(), ElectionLimits.MAX_ID_BYTES);
        out.text(candidacy.peer().user(), Peer.MAX_USER_BYTES);
        out.number(candidacy.peer().pid());
        out.number(candidacy.ttl().toNanos());
        out.fixed(candidacy.secret());
    }

    private static void writePath(WireWriter out, String path) {
        out.text(path, ElectionLimits.MAX_PATH_LENGTH);
    }

    private static void writeLeader(WireWriter out, Leader leader) {
        out.text(leader.id(), ElectionLimits.MAX_ID_BYTES);
        out.text(leader.value(), ElectionLimits.MAX_VALUE_BYTES);
        out.id(leader.server());
    }

    private static Update readUpdate(WireReader in) throws WireException {

        return switch (in.choice(RESIGN, "the kind of update")) {
            case CLAIM ->
                new Update.Claim(
                        readPath(in),
                        in.number("the ticket"),
                        readCandidacy(in),
                        in.number("the token"),
                        in.number("the former token"),
                        in.flag("whether the server can serve"),
                        readWait(in),
                        in.signed("the known token"));
            case WITHDRAW -> new Update.Withdraw(readPath(in));
            case REPORTED ->
                new Update.Reported(
                        in.flag("whether the table is complete") ? Optional.of(readTime(in)) : Optional.empty());
            case STORE -> new Update.Store(readPath(in), readLock(in));
            case SYNCED -> new Update.Synced(readTime(in));
            case DENY -> new Update.Deny(in.number("the ticket"));
            case RESIGN -> new Update.Resign(readPath(in), in.number("the token"));
            case GRANT -> readGrant(in);
            default -> new Update.Announce(readPath(in), readLeader(in));
        };
    }

    private static Optional<LockRecord> readLock(WireReader in) throws WireException {
        long token = in.number("the token");
        if (token == Leader.VACANT) {
            return Optional.empty();
        }
        return Optional.of(new LockRecord(
                in.id("the server"), token, readCandidacy(in), in.flag("whether the lock is held"), readTime(in)));
    }

    private static Candidacy readCandidacy(WireReader in) throws WireException {
        return new Candidacy(
                in.text("the id", ElectionLimits.MAX_ID_BYTES),
                new Peer(in.text("the user", Peer.MAX_USER_BYTES), in.number("the process")),
                readTime(in),
                in.fixed("the secret"));
    }

    /** Reads a ttl, or what is left of a permit, in nanoseconds. */
    private static Duration readTime(WireReader in) throws WireException {
        Duration time = Duration.ofNanos(in.number("the time"));
        if (time.compareTo(Duration.ofDays(1)) > 0) {
            throw in.refusal("the time of a permit must be at most a day");
        }
        return time;
    }

    /** A standby may wait for years, which is more than {@link WireReader} allows for a duration. */
    private static Duration readWait(WireReader in) throws WireException {
        long maxMillis = Duration.ofNanos(Moment.FOREVER.nanos()).toMillis();
        return Duration.ofMillis(Math.min(in.number("the wait"), maxMillis));
    }

    private static Update readGrant(WireReader in) throws WireException {
        Update.Grant grant = new Update.Grant(in.number("the ticket"), in.number("the token"));
        if (grant.token() == Leader.VACANT) {
            throw in.refusal("the token of a grant must be positive");
        }
        return grant;
    }

    private static Optional<Leader> readLeader(WireReader in) throws WireException {
        long token = in.number("the token");
        if (token == Leader.VACANT) {
            return Optional.empty();
        }
        return Optional.of(new Leader(
                in.text("the id", ElectionLimits.MAX_ID_BYTES),
                in.text("the value", ElectionLimits.MAX_VALUE_BYTES),
                in.id("the server"),
                token));
    }

    private static String readPath(WireReader in) throws WireException {
        return in.text("the path", ElectionLimits.MAX_PATH_LENGTH);
    }
}
