package flip.agent.api;

import com.google.common.collect.Lists;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.Move;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Answer to {@code POST /v1/orders} for a command that was not refused.
 *
 * @param outcome {@link #DONE}, {@link #PREVIEW} or {@link #UNCHANGED}
 * @param revision in force now
 * @param message what happened, as one line
 * @param undo command that takes it back; empty if there is none
 * @param differences a line for each value of the configuration that changes
 * @param moves data that get other owners
 * @param unserved in a dry run: data that would not be served afterwards
 * @param warnings protection that the change takes away
 * @param restartNeeded after a reload: changed keys of this server that count only after a restart
 * @param complete false if the cluster has agreed, and some server has not acted on that yet
 * @param operation id under which the agent goes on with the command; empty in a final answer
 */
public record CommandResponse(
        String outcome,
        long revision,
        String message,
        String undo,
        List<String> differences,
        List<Moved> moves,
        List<Unserved> unserved,
        List<String> warnings,
        List<String> restartNeeded,
        boolean complete,
        String operation) {
    /** A quorum has the change on its disks. */
    public static final String DONE = "done";

    /** This was a dry run. */
    public static final String PREVIEW = "preview";

    /** Everything is as the command wants it already. */
    public static final String UNCHANGED = "unchanged";

    /** Answer of a command that changes nothing in the agreed document. */
    public static CommandResponse ofMessage(String outcome, long revision, String message) {
        return new CommandResponse(
                outcome, revision, message, "", List.of(), List.of(), List.of(), List.of(), List.of(), true, "");
    }

    /** Answer of a dry run that would move these data, and leave the configuration as it is. */
    public static CommandResponse previewOfMoves(
            long revision, String message, List<Moved> moves, List<String> warnings) {
        return new CommandResponse(
                PREVIEW, revision, message, "", List.of(), moves, List.of(), warnings, List.of(), true, "");
    }

    /** Returns a copy that is marked as incomplete, with the reason as its message. */
    public CommandResponse incomplete(String why) {
        return new CommandResponse(
                outcome, revision, why, undo, differences, moves, unserved, warnings, restartNeeded, false, operation);
    }

    /** The same answer with another outcome and message. */
    public CommandResponse with(String newOutcome, String newMessage) {
        return new CommandResponse(
                newOutcome,
                revision,
                newMessage,
                undo,
                differences,
                moves,
                unserved,
                warnings,
                restartNeeded,
                complete,
                operation);
    }

    public CommandResponse withOperation(String id) {
        return new CommandResponse(
                outcome, revision, message, undo, differences, moves, unserved, warnings, restartNeeded, complete, id);
    }

    /** One datum, with its owners before and after. Either list may be empty. */
    public record Moved(String system, String datum, String group, List<String> from, List<String> to) {
        /** Converts moves that lead to that document. */
        public static List<Moved> of(List<Move> moves, ClusterSpec next) {
            Map<DatumName, String> groups = new TreeMap<>();
            for (SystemSpec spec : next.systems().values()) {
                for (DataGroup group : spec.groups()) {
                    group.data().forEach(it -> groups.put(new DatumName(spec.name(), it.id()), group.name()));
                }
            }
            return moves.stream()
                    .map(it -> new Moved(
                            it.datum().system(),
                            it.datum().datum(),
                            groups.getOrDefault(it.datum(), ""),
                            Lists.transform(it.from(), ServerId::value),
                            Lists.transform(it.to(), ServerId::value)))
                    .toList();
        }
    }
}
