package flip.systems.reconciler;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import flip.membership.Notice;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Message;
import flip.membership.protocol.ReleaseProgress;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.event.Passing;
import flip.systems.event.Run;
import flip.systems.event.StateChange;
import java.time.Duration;

/** Request of the reconciler to the node. */
public sealed interface Action {

    /** Start this run. */
    record Start(Run run) implements Action {}

    /** End the run early, after a grace period in which it may end by itself. */
    record Cancel(long run, Duration grace) implements Action {}

    /** Shorten the time that a driver has to answer a {@code down} request. */
    record Hurry(long run, Duration limit) implements Action {}

    /**
     * Tell the others that this server has settled: it holds nothing outside the plan of that epoch.
     *
     * @param isNews whether another server may wait for that
     */
    record Settle(long epoch, boolean isNews) implements Action {}

    /** Tell the others which groups are released, while this server has not settled. */
    record ReportProgress(ReleaseProgress progress) implements Action {}

    /** Watch these servers: they must release something before this one acquires it. */
    record Await(ImmutableSet<ServerId> servers) implements Action {}

    /** Tell the membership that all is released, or each {@code down} that is left has failed. */
    record ReportReleased() implements Action {}

    /**
     * Ask that this server is not given these groups for now, and report its conditions. This replaces the previous
     * request.
     */
    record Exclude(ImmutableList<Exclusion> exclusions, ServerConditions conditions) implements Action {}

    /** Send a report to these servers. */
    record Report(ImmutableList<ServerId> to, Message.Report report) implements Action {}

    /** Forget that the {@code alive} script of this datum has run. */
    record ForgetStarted(DatumName name) implements Action {}

    /** Pass the packets of old connections to the former owner of an address. */
    record Pass(Passing passing) implements Action {}

    /** Announce to the network that this server holds the datum. */
    record Defend(DatumName name) implements Action {}

    /** Look whether the address is on this host. */
    record LookForAddress(DatumName name) implements Action {}

    /** Ask whether another machine has the datum. */
    record ProbeAddress(DatumName name, String configJson) implements Action {}

    /** Run the hook {@code notify}. */
    record Notify(StateChange change) implements Action {}

    /** Report a notice. */
    record Publish(Notice notice) implements Action {}
}
