package flip.membership.wire;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.OwnerHistory;
import flip.membership.protocol.Owners;
import flip.membership.protocol.PrimaryHistory;
import flip.membership.protocol.Roster;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Writes and reads the owners of a view as bytes. */
final class OwnersCodec {
    private static final WireList<Integer> SERVERS = new WireList<>(
            "indexes of servers", Roster.MAX_SERVERS, 1, WireWriter::octet, in -> in.octet("the index of a server"));

    private static final WireList<Map.Entry<Integer, ImmutableSortedSet<Integer>>> GROUPS = new WireList<>(
            "groups with other owners",
            ClusterConfig.MAX_BYTES,
            2,
            (out, group) -> {
                out.number(group.getKey());
                SERVERS.write(out, group.getValue());
            },
            in -> Map.entry(in.count(ClusterConfig.MAX_BYTES, 0, "groups before this one"), readServers(in)));

    private static final WireList<Map.Entry<String, Owners.Overrides>> SYSTEMS = new WireList<>(
            "systems with other owners",
            ClusterConfig.MAX_BYTES,
            3,
            (out, system) -> {
                out.text(system.getKey(), ViewCodec.MAX_NAME_LENGTH);
                SERVERS.write(out, system.getValue().skipped());
                GROUPS.write(out, system.getValue().groups().entrySet());
            },
            in -> Map.entry(
                    in.text("a system's name", ViewCodec.MAX_NAME_LENGTH),
                    new Owners.Overrides(
                            readServers(in), ImmutableSortedMap.copyOf(GROUPS.readSorted(in, Map.Entry::getKey)))));

    private static final WireList<ServerId> AVAILABLE = new WireList<>(
            "available servers", View.MAX_SERVERS, 2, WireWriter::id, in -> in.id("an available server"));

    private static final WireList<Map.Entry<String, PrimaryHistory.Entry>> HISTORIES = new WireList<>(
            "systems with a history of primaries",
            ClusterConfig.MAX_BYTES,
            4,
            (out, system) -> {
                out.text(system.getKey(), ViewCodec.MAX_NAME_LENGTH);
                SERVERS.write(out, system.getValue().stale());
                SERVERS.write(out, system.getValue().lastOwners());
                SERVERS.write(out, system.getValue().replicas());
            },
            in -> Map.entry(
                    in.text("a system's name", ViewCodec.MAX_NAME_LENGTH),
                    new PrimaryHistory.Entry(readServers(in), readServers(in), readServers(in))));

    private static final WireList<Map.Entry<String, ImmutableSortedMap<Integer, ImmutableSortedSet<Integer>>>>
            LAST_OWNERS = new WireList<>(
                    "systems with last owners",
                    ClusterConfig.MAX_BYTES,
                    2,
                    (out, system) -> {
                        out.text(system.getKey(), ViewCodec.MAX_NAME_LENGTH);
                        GROUPS.write(out, system.getValue().entrySet());
                    },
                    in -> Map.entry(
                            in.text("a system's name", ViewCodec.MAX_NAME_LENGTH),
                            ImmutableSortedMap.copyOf(GROUPS.readSorted(in, Map.Entry::getKey))));

    private OwnersCodec() {}

    static void write(WireWriter out, Owners owners) {
        SYSTEMS.write(out, owners.systems().entrySet());
        out.flag(owners.isDue());
        owners.formerlyAvailable().ifPresent(it -> AVAILABLE.write(out, it));
    }

    static Owners read(WireReader in) throws WireException {
        return new Owners(
                ImmutableSortedMap.copyOf(SYSTEMS.readSorted(in, Map.Entry::getKey)),
                in.flag("whether a placement is due")
                        ? Optional.of(ImmutableSortedSet.copyOf(AVAILABLE.readSorted(in, Function.identity())))
                        : Optional.empty());
    }

    static void writeHistory(WireWriter out, PrimaryHistory history) {
        out.number(history.epoch());
        HISTORIES.write(out, history.systems().entrySet());
    }

    static PrimaryHistory readHistory(WireReader in) throws WireException {
        return new PrimaryHistory(
                in.number("the epoch of a history of primaries"),
                ImmutableSortedMap.copyOf(HISTORIES.readSorted(in, Map.Entry::getKey)));
    }

    static void writeLastOwners(WireWriter out, OwnerHistory history) {
        out.number(history.epoch());
        LAST_OWNERS.write(out, history.systems().entrySet());
    }

    static OwnerHistory readLastOwners(WireReader in) throws WireException {
        return new OwnerHistory(
                in.number("the epoch of a history of owners"),
                ImmutableSortedMap.copyOf(LAST_OWNERS.readSorted(in, Map.Entry::getKey)));
    }

    private static ImmutableSortedSet<Integer> readServers(WireReader in) throws WireException {
        return ImmutableSortedSet.copyOf(SERVERS.readSorted(in, Function.identity()));
    }
}
