package flip.membership.wire;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.OwnerHistory;
import flip.membership.protocol.Owners;
import flip.membership.protocol.PrimaryHistory;
import flip.membership.protocol.RecoveryHistory;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.ServerStates;
import flip.membership.protocol.View;
import flip.membership.protocol.ViewExtensions;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Writes and reads views, server states and exclusions as bytes.
 *
 * <p>A view has six fixed fields, and then sections in the order of their tags. Each has a length, like a field of
 * Protocol Buffers. An empty section is left out. A known section never grows: a later version adds another one.
 */
public final class ViewCodec {
    /** Longest name of a system or a group, in bytes. */
    static final int MAX_NAME_LENGTH = 256;

    private static final int VOTER = 4;
    private static final int STATE = 3;
    private static final int LEAVING = 3;

    /** Most sections of a view, far more than any version will need. */
    private static final int MAX_SECTIONS = 64;

    /** The shortest exclusion has an id of one letter and two empty names. */
    static final WireList<Exclusion> EXCLUSIONS = new WireList<>(
            "exclusions", View.MAX_EXCLUSIONS, 2 + 1 + 1, ViewCodec::writeExclusion, ViewCodec::readExclusion);

    /** The shortest state has an id of one letter, the flags, the identity and the incarnation. */
    private static final WireList<Map.Entry<ServerId, ServerState>> SERVER_STATES = new WireList<>(
            "server states",
            View.MAX_SERVERS,
            2 + 1 + 8 + 1,
            ViewCodec::writeServerState,
            in -> Map.entry(in.id("a server state's server"), readServerState(in)));

    private static final Section<Map<ServerId, ServerState>> SERVER_SECTION = new Section<>(
            1,
            ImmutableSortedMap.of(),
            (out, it) -> SERVER_STATES.write(out, it.entrySet()),
            ViewCodec::readServerStates);

    private static final Section<ImmutableSortedSet<Exclusion>> EXCLUSION_SECTION = new Section<>(
            2,
            ImmutableSortedSet.of(),
            EXCLUSIONS::write,
            in -> ImmutableSortedSet.copyOf(EXCLUSIONS.readSorted(in, Function.identity())));

    private static final Section<ImmutableSortedMap<ServerId, ServerConditions>> CONDITION_SECTION = new Section<>(
            3,
            ImmutableSortedMap.of(),
            (out, it) -> ConditionCodec.BY_SERVER.write(out, it.entrySet()),
            in -> ImmutableSortedMap.copyOf(ConditionCodec.BY_SERVER.readSorted(in, Map.Entry::getKey)));

    private static final Section<RecoveryHistory> HISTORY_SECTION =
            new Section<>(4, RecoveryHistory.NONE, RecoveryCodec::writeHistory, RecoveryCodec::readHistory);

    private static final Section<Long> WITNESS_SECTION =
            new Section<>(5, 0L, WireWriter::fixed, in -> in.fixed("a view's witness"));

    private static final Section<Long> LEVEL_SECTION = new Section<>(
            6, ViewExtensions.NONE.level(), WireWriter::number, in -> in.number("a view's protocol level"));

    private static final Section<Owners> OWNER_SECTION =
            new Section<>(7, Owners.DEFAULT, OwnersCodec::write, OwnersCodec::read);

    /** Needs no new protocol level, because all versions read the same owners from a view, with or without it. */
    private static final Section<PrimaryHistory> PRIMARY_SECTION =
            new Section<>(8, PrimaryHistory.NONE, OwnersCodec::writeHistory, OwnersCodec::readHistory);

    /** Needs no new protocol level either. */
    private static final Section<OwnerHistory> LAST_OWNER_SECTION =
            new Section<>(9, OwnerHistory.NONE, OwnersCodec::writeLastOwners, OwnersCodec::readLastOwners);

    /** Known kind of section. A view without it has the value {@code absent}. */
    private record Section<T>(long tag, T absent, BiConsumer<WireWriter, T> writer, WireList.Reader<T> reader) {
        void put(Map<Long, WireWriter> sections, T value) {
            if (!value.equals(absent)) {
                writer.accept(sections.computeIfAbsent(tag, it -> new WireWriter()), value);
            }
        }

        /** Removes this section from the map, and reads it. */
        T take(Map<Long, WireReader> sections) throws WireException {
            WireReader in = sections.remove(tag);
            if (in == null) {
                return absent;
            }
            T value = reader.read(in);
            if (value.equals(absent) || !in.rest().isEmpty()) {
                throw in.refusal("section " + tag + " of a view must not be empty, or longer than its content");
            }
            return value;
        }
    }

    private ViewCodec() {}

    static void write(WireWriter out, View view) {
        out.fixed(view.clusterId());
        out.number(view.generation());
        out.number(view.epoch());
        writeConfigVersion(out, view.configVersion());
        out.duration(view.longestBinding());
        out.number(view.quorum());
        Map<Long, WireWriter> sections = new TreeMap<>();
        SERVER_SECTION.put(sections, view.serverStates());
        EXCLUSION_SECTION.put(sections, view.exclusions());
        CONDITION_SECTION.put(sections, view.conditions());
        HISTORY_SECTION.put(sections, view.recoveryHistory());
        WITNESS_SECTION.put(sections, view.witness());
        LEVEL_SECTION.put(sections, view.extensions().level());
        OWNER_SECTION.put(sections, view.owners().with(PrimaryHistory.NONE).with(OwnerHistory.NONE));
        PRIMARY_SECTION.put(sections, view.owners().history());
        LAST_OWNER_SECTION.put(sections, view.owners().lastOwners());
        view.extensions().sections().forEach((tag, bytes) -> {
            WireWriter section = new WireWriter();
            bytes.forEach(section::octet);
            sections.put(tag, section);
        });
        out.count(sections.size(), MAX_SECTIONS, "sections of a view");
        sections.forEach((tag, section) -> {
            out.number(tag);
            out.part(section);
        });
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
        Map<Long, WireReader> sections = readSections(in);
        return new View(
                clusterId,
                generation,
                epoch,
                configVersion,
                longestBinding,
                quorum,
                new ServerStates(SERVER_SECTION.take(sections)),
                EXCLUSION_SECTION.take(sections),
                CONDITION_SECTION.take(sections),
                HISTORY_SECTION.take(sections),
                WITNESS_SECTION.take(sections),
                OWNER_SECTION
                        .take(sections)
                        .with(PRIMARY_SECTION.take(sections))
                        .with(LAST_OWNER_SECTION.take(sections)),
                new ViewExtensions(
                        LEVEL_SECTION.take(sections),
                        ImmutableSortedMap.copyOf(Maps.transformValues(sections, WireReader::rest))));
    }

    private static Map<Long, WireReader> readSections(WireReader in) throws WireException {
        TreeMap<Long, WireReader> sections = new TreeMap<>();
        for (int left = in.count(MAX_SECTIONS, 2, "sections of a view"); left > 0; left--) {
            long tag = in.number("the tag of a section");
            if (sections.ceilingKey(tag) != null) {
                throw in.refusal("sections of a view must be sorted, each there once");
            }
            sections.put(tag, in.part("a section of a view"));
        }
        return sections;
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
        int flags = in.choice(VOTER + STATE, "a server state's flags");
        ServerState.State state = switch (flags & STATE) {
            case 1 -> ServerState.State.DOWN;
            case 2 -> ServerState.State.OUT;
            default -> ServerState.State.UP;
        };
        return new ServerState(readIncarnation(in), state, (flags & VOTER) != 0, (flags & STATE) == LEAVING);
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
