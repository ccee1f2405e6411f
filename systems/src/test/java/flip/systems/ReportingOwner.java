package flip.systems;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.primitives.Ints;
import flip.membership.MemberStatus;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Header;
import flip.membership.protocol.Moment;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroupName;
import flip.systems.placement.Plan;
import flip.systems.placement.PlanHistory;
import flip.systems.status.OwnerReports;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The server b, as a sees it. It always owns the group old, whose policy is {@code freeze}. The group new has the
 * policy {@code stop}, and belongs to b in some plans and to a in the others.
 */
public final class ReportingOwner {
    /** The index of the group old. */
    public static final int OLD = 0;

    public static final DataGroupName OLD_GROUP = new DataGroupName("freezing", "old");
    public static final DataGroupName NEW_GROUP = new DataGroupName("stopping", "new");

    private static final ServerId B = Given.id("b");
    private static final ClusterSpec FILE = Given.clusterSpec(
            List.of(Given.server("a", 2), Given.server("b", 1)),
            Given.named(Given.spec(List.of("b"), "old"), "freezing"),
            Given.named(Given.stopping(Given.spec(List.of("b", "a"), "new")), "stopping"));

    private final PlanHistory history = new PlanHistory();
    private Plan plan = new Plan(FILE, View.NONE, Given.id("a"));
    private Moment now = Given.at(0);
    private OwnerReports reports = new OwnerReports(now, plan, history);
    private Map<ServerId, MemberStatus> members = Map.of();
    private long epoch;
    private boolean leased = true;
    private boolean suspected;

    /** Begins with the plan of epoch 1, in which b does not own the group new. */
    public ReportingOwner() {
        plan(1, false);
    }

    public void plan(long planEpoch, boolean ownsNew) {
        View view = Given.view(planEpoch, FILE, "a", "b");
        view = ownsNew ? view : Given.excluding(view, new Exclusion(B, "stopping", "new"));
        plan = new Plan(FILE, Given.placed(FILE, view), Given.id("a"));
        history.add(plan);
        reports = reports.next(now, plan, history, members);
    }

    /** Lets the following headers speak of that epoch. */
    public ReportingOwner says(long settled) {
        epoch = settled;
        return this;
    }

    public ReportingOwner after(long millis) {
        now = now.plus(Duration.ofMillis(millis));
        return this;
    }

    public ReportingOwner withoutLease() {
        leased = false;
        return this;
    }

    public ReportingOwner suspected() {
        suspected = true;
        return this;
    }

    /** Sends a header that says that b lacks nothing. */
    public void complete() {
        send(ImmutableSet.of(), OverdueGroups.NONE);
    }

    /** Sends a header that says that b lacks something, and names the groups with these indexes. */
    public void lacking(int... overdue) {
        send(
                ImmutableSet.of(Header.Flag.DATA_MISSING),
                new OverdueGroups(plan.view().configVersion().version(), ImmutableList.copyOf(Ints.asList(overdue))));
    }

    public OwnerReports reports() {
        return reports;
    }

    /** Returns the answers for the groups old and new. */
    public List<OwnerReports.Answer> answers() {
        return plan.groups().values().stream().map(it -> reports.about(B, it)).toList();
    }

    private void send(ImmutableSet<Header.Flag> flags, OverdueGroups overdue) {
        MemberStatus usual = Given.member("b", epoch);
        members = Map.of(
                B,
                new MemberStatus(
                        usual.incarnation(),
                        epoch,
                        epoch,
                        leased,
                        flags,
                        !suspected,
                        usual.silent(),
                        now,
                        usual.roundTrip(),
                        suspected,
                        false,
                        usual.releaseProgress(),
                        overdue,
                        false,
                        usual.version(),
                        usual.unreleased()));
        reports = reports.next(now, plan, history, members);
    }
}
