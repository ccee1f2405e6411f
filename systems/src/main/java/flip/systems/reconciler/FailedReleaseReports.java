package flip.systems.reconciler;

import com.google.common.base.Utf8;
import com.google.common.collect.ImmutableList;
import flip.membership.MemberStatus;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Exchanges the errors of the {@code down} scripts that block a takeover, so that the status can name them on every
 * server. Nothing else depends on these reports, because the headers say what is blocked.
 */
final class FailedReleaseReports {
    /** Room for the names and errors in one report, so that it fits into a datagram. */
    private static final int MAX_BYTES = 800;

    /** A report is repeated once in each {@code ping_timeout}, and counts for this many, because some may be lost. */
    private static final int RETENTION = 4;

    private record Heard(Message.FailedReleases report, Moment until) {}

    private final DesiredState desiredState;
    private final List<Action> actions;
    private final Map<ServerId, Heard> heard = new TreeMap<>();
    private Moment repeatAt = Moment.FOREVER;

    FailedReleaseReports(DesiredState desiredState, List<Action> actions) {
        this.desiredState = desiredState;
        this.actions = actions;
    }

    /** Sends the failures of this server if that is due. */
    void send(Moment now, List<BlockingRelease> failures) {
        if (failures.isEmpty()) {
            repeatAt = Moment.FOREVER;
        } else if (repeatAt.equals(Moment.FOREVER) || !repeatAt.isAfter(now)) {
            repeatAt = now.plus(desiredState.plan().timing().pingTimeout());
            ImmutableList<ServerId> others = desiredState.plan().servers().stream()
                    .filter(it -> !it.equals(desiredState.self()))
                    .collect(ImmutableList.toImmutableList());
            actions.add(new Action.Report(others, report(failures)));
        }
    }

    /** Makes a report of as many failures as fit. The status of their own server lists the rest. */
    private static Message.FailedReleases report(List<BlockingRelease> failures) {
        ImmutableList.Builder<Message.FailedDown> entries = ImmutableList.builder();
        int bytes = 0;
        for (BlockingRelease failure :
                failures.subList(0, Math.min(failures.size(), Message.FailedReleases.MAX_ENTRIES))) {
            Message.FailedDown entry = new Message.FailedDown(
                    failure.name().system(), failure.name().datum(), failure.reason());
            bytes += Utf8.encodedLength(entry.system() + entry.datum() + entry.reason());
            if (bytes > MAX_BYTES) {
                break;
            }
            entries.add(entry);
        }
        return new Message.FailedReleases(entries.build());
    }

    void received(Moment now, ServerId from, Message.FailedReleases report) {
        heard.put(
                from,
                new Heard(
                        report,
                        now.plus(desiredState.plan().timing().pingTimeout().multipliedBy(RETENTION))));
    }

    /** Returns the recent failures of the other servers, as far as their latest headers still confirm them. */
    Stream<BlockingRelease> list(Moment now, Map<ServerId, MemberStatus> members) {
        return heard.entrySet().stream()
                .filter(it -> it.getValue().until().isAfter(now))
                .flatMap(it -> it.getValue().report().entries().stream()
                        .map(entry -> new BlockingRelease(
                                it.getKey(), new DatumName(entry.system(), entry.datum()), entry.reason())))
                .filter(it -> Stream.ofNullable(members.get(it.server()))
                        .anyMatch(member -> UnreleasedDigests.covers(member.unreleased(), it.name())));
    }

    Moment wakeAt() {
        return repeatAt;
    }
}
