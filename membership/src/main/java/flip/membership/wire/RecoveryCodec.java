package flip.membership.wire;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.RecoveryHistory;
import flip.membership.protocol.RecoveryOrder;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import java.util.function.Function;

/** Writes and reads recovery orders and recovery histories as bytes. */
public final class RecoveryCodec {
    private static final WireList<Long> CLUSTER_IDS = new WireList<>(
            "former clusters",
            RecoveryHistory.MAX_RECOVERIES,
            8,
            WireWriter::fixed,
            in -> in.fixed("the id of a former cluster"));

    private static final WireList<ServerId> IDS =
            new WireList<>("lost voters", View.MAX_SERVERS, 2, WireWriter::id, in -> in.id("a lost voter"));

    private RecoveryCodec() {}

    static void write(WireWriter out, RecoveryOrder recovery) {
        writeOrder(out, recovery);
        out.number(recovery.epoch());
        out.duration(recovery.longestBinding());
    }

    /** Writes the part of an order that must be equal on all servers. */
    public static void writeOrder(WireWriter out, RecoveryOrder recovery) {
        IDS.write(out, recovery.lost());
        CLUSTER_IDS.write(out, recovery.formerClusterIds());
    }

    static RecoveryOrder read(WireReader in) throws WireException {
        ImmutableSortedSet<ServerId> lost = readIds(in);
        if (lost.isEmpty()) {
            throw in.refusal("a recovery order must name a lost voter");
        }
        return new RecoveryOrder(
                lost,
                readClusterIds(in),
                in.number("the epoch of a recovery"),
                in.duration("the longest grant of a recovery"));
    }

    static void writeHistory(WireWriter out, RecoveryHistory recoveryHistory) {
        CLUSTER_IDS.write(out, recoveryHistory.formerClusterIds());
        out.number(recoveryHistory.baseEpoch());
        IDS.write(out, recoveryHistory.vacant());
    }

    static RecoveryHistory readHistory(WireReader in) throws WireException {
        return new RecoveryHistory(CLUSTER_IDS.read(in), in.number("the base epoch of a recovery"), readIds(in));
    }

    private static ImmutableList<Long> readClusterIds(WireReader in) throws WireException {
        ImmutableList<Long> formerClusterIds = CLUSTER_IDS.read(in);
        if (formerClusterIds.isEmpty()) {
            throw in.refusal("a recovery order must name a former cluster");
        }
        return formerClusterIds;
    }

    private static ImmutableSortedSet<ServerId> readIds(WireReader in) throws WireException {
        return ImmutableSortedSet.copyOf(IDS.readSorted(in, Function.identity()));
    }
}
