package flip.membership.wire;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Range;
import com.google.common.collect.Sets;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Header;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.ReleaseProgress;
import flip.membership.protocol.UnreleasedData;
import java.util.Arrays;
import java.util.function.Function;

/** Writes and reads a header as bytes. */
final class HeaderCodec {
    private static final int WANTS_OUT = 1;
    private static final int LEASED = 2;
    private static final int HAS_OVERDUE_GROUPS = 1 << 12;
    private static final int HAS_UNRELEASED_DATA = 1 << 18;

    private static final WireList<Integer> DIGESTS = new WireList<>(
            "digests of unreleased data",
            UnreleasedData.MAX_DIGESTS,
            1,
            (out, digest) -> out.number(digest),
            in -> in.count(UnreleasedData.MAX_DIGEST, 0, "the digest of unreleased data"));

    private HeaderCodec() {}

    static void write(WireWriter message, Header header) {
        WireWriter out = new WireWriter();
        boolean hasOverdue = !header.overdueGroups().equals(OverdueGroups.NONE);
        out.number((header.wants() == Header.Wants.OUT ? WANTS_OUT : 0)
                | (header.leased() ? LEASED : 0)
                | (hasOverdue ? HAS_OVERDUE_GROUPS : 0)
                | (header.unreleased().isEmpty() ? 0 : HAS_UNRELEASED_DATA)
                | bits(header.flags()));
        out.id(header.sender());
        out.fixed(header.identity());
        out.number(header.incarnation());
        out.fixed(header.sequenceNumber());
        out.fixed(header.echo());
        out.fixed(header.clusterId());
        out.number(header.generation());
        out.number(header.epoch());
        out.signed(header.settled());
        ViewCodec.writeConfigVersion(out, header.configVersion());
        out.duration(header.writeLatency());
        writeProgress(out, header.releaseProgress());
        if (hasOverdue) {
            writeOverdue(out, header.overdueGroups());
        }
        out.number(header.version().level());
        out.text(header.version().name(), AgentVersion.MAX_NAME_BYTES);
        if (!header.unreleased().isEmpty()) {
            DIGESTS.write(out, header.unreleased().digests());
        }
        message.part(out);
    }

    static Header read(WireReader message) throws WireException {
        WireReader in = message.part("a header");
        long bits = in.number("a header's flags");
        return new Header(
                in.id("the sender"),
                in.fixed("the sender's identity"),
                in.number("the sender's incarnation"),
                in.fixed("the sequence number"),
                in.fixed("the echo"),
                in.fixed("the cluster id"),
                in.number("the generation"),
                in.number("the epoch"),
                in.signed("the settled epoch"),
                ViewCodec.readConfigVersion(in),
                (bits & WANTS_OUT) != 0 ? Header.Wants.OUT : Header.Wants.UP,
                (bits & LEASED) != 0,
                flags(bits),
                in.duration("the latency of a write"),
                readProgress(in),
                (bits & HAS_OVERDUE_GROUPS) != 0 ? readOverdue(in) : OverdueGroups.NONE,
                new AgentVersion(
                        in.number("a protocol level"), in.text("a version of flip", AgentVersion.MAX_NAME_BYTES)),
                (bits & HAS_UNRELEASED_DATA) != 0
                        ? new UnreleasedData(ImmutableSortedSet.copyOf(DIGESTS.readSorted(in, Function.identity())))
                        : UnreleasedData.NONE);
    }

    /** Writes each range as its distance from the one before, and its length. */
    private static void writeProgress(WireWriter out, ReleaseProgress progress) {
        out.number(progress.epoch());
        out.count(progress.pending().asRanges().size(), ReleaseProgress.MAX_RANGES, "ranges");
        int end = -1;
        for (Range<Integer> range : progress.pending().asRanges()) {
            out.number(range.lowerEndpoint() - end - 1L);
            end = range.upperEndpoint();
            out.number(end - range.lowerEndpoint() - 1L);
        }
    }

    private static ReleaseProgress readProgress(WireReader in) throws WireException {
        long epoch = in.number("the epoch of a release");
        ImmutableRangeSet.Builder<Integer> pending = ImmutableRangeSet.builder();
        int end = -1;
        for (int left = in.count(ReleaseProgress.MAX_RANGES, 2, "ranges"); left > 0; left--) {
            int start = end + 1 + in.count(ClusterConfig.MAX_BYTES, 0, "released groups");
            end = start + 1 + in.count(ClusterConfig.MAX_BYTES, 0, "pending groups");
            pending.add(Range.closedOpen(start, end));
        }
        return new ReleaseProgress(epoch, pending.build());
    }

    private static void writeOverdue(WireWriter out, OverdueGroups overdue) {
        out.number(overdue.configVersion());
        out.count(overdue.indexes().size(), OverdueGroups.MAX_GROUPS, "overdue groups");
        overdue.indexes().forEach(out::number);
    }

    private static OverdueGroups readOverdue(WireReader in) throws WireException {
        long version = in.number("the version of overdue groups");
        ImmutableList.Builder<Integer> indexes = ImmutableList.builder();
        for (int left = in.count(OverdueGroups.MAX_GROUPS, 1, "overdue groups"); left > 0; left--) {
            indexes.add(in.count(ClusterConfig.MAX_BYTES, 0, "groups before an overdue one"));
        }
        return new OverdueGroups(version, indexes.build());
    }

    private static int bits(ImmutableSet<Header.Flag> flags) {
        int bits = 0;
        for (Header.Flag flag : flags) {
            bits |= bit(flag);
        }
        return bits;
    }

    private static ImmutableSet<Header.Flag> flags(long bits) {
        if ((bits & ~(WANTS_OUT | LEASED)) == 0) {
            return ImmutableSet.of();
        }
        return Arrays.stream(Header.Flag.values())
                .filter(flag -> (bits & bit(flag)) != 0)
                .collect(Sets.toImmutableEnumSet());
    }

    private static int bit(Header.Flag flag) {
        return switch (flag) {
            case DATA_MISSING -> 4;
            case DETOUR -> 8;
            case DISK -> 32;
            case SLOW_DISK -> 64;
            case LEAVING -> 128;
            case OUTDATED_SETTINGS -> 1024;
            case CASTING_VOTE -> 2048;
            case YIELDED -> 1 << 13;
            case STOPPING -> 1 << 14;
            case WITNESS_NOT_READY -> 1 << 15;
            case VOTE_UNCONFIRMED -> 1 << 16;
            case DRIVER_FAILED -> 1 << 17;
        };
    }
}
