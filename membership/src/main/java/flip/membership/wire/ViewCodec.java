package flip.membership.wire;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.primitives.Ints;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.RecoveryHistory;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.ServerStates;
import flip.membership.protocol.View;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;

/** Writes and reads views, server states and exclusions as bytes. */
public final class ViewCodec {
    /** Longest name of a system or a group, in bytes. */
    static final int MAX_NAME_LENGTH = 256;

    private static final int VOTER = 4;
    private static final int STATE = 3;
    private static final int LEAVING = 3;

    /** Stands in the place of the quorum, which is then two. Versions without a witness refuse such a view. */
    private static final int WITH_WITNESS = 1 << 12;

    /** The shortest has an id of one letter and two empty names. */
    static final WireList<Exclusion> EXCLUSIONS = new WireList<>(
            "exclusions", View.MAX_EXCLUSIONS, 2 + 1 + 1, ViewCodec::writeExclusion, ViewCodec::readExclusion);

    /** The shortest has an id of one letter, the marks, the identity and the incarnation. */
    private static final WireList<Map.Entry<ServerId, ServerState>> SERVER_STATES = new WireList<>(
            "server states",
            View.MAX_SERVERS,
            2 + 1 + 8 + 1,
            ViewCodec::writeServerState,
            in -> Map.entry(in.id("a server state's server"), readServerState(in)));

    private ViewCodec() {}

    static void write(WireWriter out, View view) {
        out.fixed(view.clusterId());
        out.number(view.generation());
        out.number(view.epoch());
        writeConfigVersion(out, view.configVersion());
        out.duration(view.longestBinding());
        out.count(view.hasWitness() ? WITH_WITNESS : view.quorum(), WITH_WITNESS, "voters for a quorum");
        if (view.hasWitness()) {
            out.fixed(view.witness());
        }
        if (!view.recoveryHistory().equals(RecoveryHistory.NONE)) {
            // A view of a cluster always has servers. So a count of 0 can tell that a recovery
            // history follows.
            out.count(0, View.MAX_SERVERS, "server states");
            RecoveryCodec.writeHistory(out, view.recoveryHistory());
        }
        SERVER_STATES.write(out, view.serverStates().entrySet());
        EXCLUSIONS.write(out, view.exclusions());
        ConditionCodec.BY_SERVER.write(out, view.conditions().entrySet());
    }

    static View read(WireReader in) throws WireException {
        View view = readFields(in);
        if (!view.isFormed() && !view.equals(View.NONE)) {
            throw in.refusal("a view without a cluster id must be empty");
        }
        int voters = view.countVoters();
        if (view.hasWitness() && voters != 2) {
            throw in.refusal("a view with a witness must have two voters, not " + voters);
        }
        int majority = voters / 2 + 1;
        if (view.isFormed() && (view.quorum() < majority || view.quorum() > voters)) {
            throw in.refusal("a view's quorum must be %d to %d, a majority of its voters, not %d"
                    .formatted(majority, voters, view.quorum()));
        }
        return view;
    }

    static void writeConfigVersion(WireWriter out, ConfigVersion configVersion) {
        out.number(configVersion.version());
        out.fixed(configVersion.digest());
    }

    static ConfigVersion readConfigVersion(WireReader in) throws WireException {
        return new ConfigVersion(in.number("a configuration's version"), in.fixed("a configuration's digest"));
    }

    static void writeIncarnation(WireWriter out, Incarnation incarnation) {
        out.fixed(incarnation.identity());
        out.number(incarnation.number());
    }

    static Incarnation readIncarnation(WireReader in) throws WireException {
        return new Incarnation(in.fixed("an identity"), in.number("an incarnation"));
    }

    private static View readFields(WireReader in) throws WireException {
        long clusterId = in.fixed("a view's cluster id");
        long generation = in.number("a view's generation");
        long epoch = in.number("a view's epoch");
        ConfigVersion configVersion = readConfigVersion(in);
        Duration longestBinding = in.duration("a view's longest grant");
        int quorum = Ints.saturatedCast(in.number("a view's quorum"));
        long witness = quorum == WITH_WITNESS ? in.fixed("a view's witness") : 0;
        ImmutableSortedMap<ServerId, ServerState> serverStates = readServerStates(in);
        boolean recovered = clusterId != 0 && serverStates.isEmpty();
        RecoveryHistory recoveryHistory = recovered ? RecoveryCodec.readHistory(in) : RecoveryHistory.NONE;
        return new View(
                clusterId,
                generation,
                epoch,
                configVersion,
                longestBinding,
                witness == 0 ? quorum : 2,
                new ServerStates(recovered ? readServerStates(in) : serverStates),
                ImmutableSortedSet.copyOf(EXCLUSIONS.readSorted(in, Function.identity())),
                ImmutableSortedMap.copyOf(ConditionCodec.BY_SERVER.readSorted(in, Map.Entry::getKey)),
                recoveryHistory,
                witness);
    }

    /** Writes a second view. Often it equals the first, and then takes one byte. */
    static void writeSecond(WireWriter out, View other, View view) {
        boolean same = view.equals(other);
        out.flag(same);
        if (!same) {
            write(out, view);
        }
    }

    static View readSecond(WireReader in, View other) throws WireException {
        if (in.flag("whether the second view is the first")) {
            return other;
        }
        View view = read(in);
        if (view.equals(other)) {
            throw in.refusal("a second view that equals the first must be written as one byte");
        }
        return view;
    }

    private static void writeServerState(WireWriter out, Map.Entry<ServerId, ServerState> entry) {
        ServerState serverState = entry.getValue();
        int state = switch (serverState.state()) {
            case UP -> serverState.leaving() ? LEAVING : 0;
            case DOWN -> 1;
            case OUT -> 2;
        };
        out.id(entry.getKey());
        out.octet(state | (serverState.voter() ? VOTER : 0));
        writeIncarnation(out, serverState.incarnation());
    }

    private static ImmutableSortedMap<ServerId, ServerState> readServerStates(WireReader in) throws WireException {
        return ImmutableSortedMap.copyOf(SERVER_STATES.readSorted(in, Map.Entry::getKey));
    }

    private static ServerState readServerState(WireReader in) throws WireException {
        int marks = in.choice(VOTER + STATE, "a server state's marks");
        ServerState.State state = switch (marks & STATE) {
            case 1 -> ServerState.State.DOWN;
            case 2 -> ServerState.State.OUT;
            default -> ServerState.State.UP;
        };
        return new ServerState(readIncarnation(in), state, (marks & VOTER) != 0, (marks & STATE) == LEAVING);
    }

    static void writeExclusion(WireWriter out, Exclusion exclusion) {
        out.id(exclusion.server());
        out.text(exclusion.system(), MAX_NAME_LENGTH);
        out.text(exclusion.group(), MAX_NAME_LENGTH);
    }

    static Exclusion readExclusion(WireReader in) throws WireException {
        return new Exclusion(
                in.id("an exclusion's server"),
                in.text("an exclusion's system", MAX_NAME_LENGTH),
                in.text("an exclusion's group", MAX_NAME_LENGTH));
    }
}
