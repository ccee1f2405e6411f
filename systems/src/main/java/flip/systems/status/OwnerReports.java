package flip.systems.status;

import com.google.common.primitives.ImmutableLongArray;
import flip.membership.MemberStatus;
import flip.membership.protocol.Header;
import flip.membership.protocol.Moment;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import flip.systems.placement.PlanHistory;
import flip.systems.reconciler.Reconciler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The one place that tells whether another server holds a group, from what that server says in its headers. The
 * commands, the status and the downtimes all ask it, and no decision of the node depends on it.
 *
 * <p>A header does not list what its sender holds. It says at once whether the sender lacks anything, but names a group
 * only after {@link Reconciler#OUTAGE_GRACE}. So an owner confirms its groups by lacking nothing, or by leaving them
 * out of that list although it has known of them for long enough. The second way needs a memory of earlier headers,
 * which each instance takes over from the one before. Instances are immutable, and making one costs nothing per group.
 *
 * <p>A group also counts as held while its owner goes on without a newly added datum that has failed, or with former
 * settings. The header then has {@link Header.Flag#OUTDATED_SETTINGS}, but does not say for which group, so
 * {@link #hasApplied} relies on the last confirmation from a time without that flag.
 */
public final class OwnerReports {
    /** What is known of one group on one of its owners. */
    public enum Answer {
        HELD,
        /** The owner has lacked the group for longer than a handover takes. */
        MISSING,
        UNKNOWN
    }

    /**
     * The word of a server that it has held its groups, at or after some moment.
     *
     * @param epoch the word covers the groups that the server was given up to this epoch
     * @param viewEpoch the latest view that the server knew, which may have taken groups away from it
     * @param except groups that the server lacked
     */
    public record Confirmation(long epoch, long viewEpoch, Moment at, boolean leased, OverdueGroups except) {
        /** Returns whether this says all that an earlier confirmation of the same server says. */
        public boolean replaces(Confirmation earlier) {
            return epoch >= earlier.epoch
                    && !at.isBefore(earlier.at)
                    && (leased || !earlier.leased)
                    && except.indexes().stream().allMatch(it -> earlier.except.contains(except.configVersion(), it));
        }
    }

    /**
     * What is remembered of one server.
     *
     * @param seenEpoch a plan on which it has acted since {@code seenAt} at the latest
     * @param listedEpoch the latest plan whose groups it would have named by now, if it lacked them
     */
    private record Owner(
            MemberStatus header, long seenEpoch, Moment seenAt, long listedEpoch, Optional<Confirmation> confirmation) {
        Owner(MemberStatus header) {
            this(header, MemberStatus.NOT_SETTLED, Moment.NEVER, MemberStatus.NOT_SETTLED, Optional.empty());
        }
    }

    /**
     * How far a server has followed the changes of the configuration.
     *
     * @param outdatedAt the moment of its latest header with {@link Header.Flag#OUTDATED_SETTINGS}
     * @param confirmation its latest one that includes all data of the groups, with the settings of that time
     */
    private record Applied(Moment outdatedAt, Optional<Confirmation> confirmation) {
        static final Applied NOTHING = new Applied(Moment.NEVER, Optional.empty());

        Applied next(Owner owner, long revisedIn) {
            if (owner.header().flags().contains(Header.Flag.OUTDATED_SETTINGS)) {
                return new Applied(owner.header().statedAfter(), confirmation);
            }
            // The flag is also absent while a job restarts, and while a new revision gives a failed datum another try.
            // The server then lacks data, and its confirmation is one from before, which must not count.
            return new Applied(
                    outdatedAt,
                    owner.confirmation()
                            .filter(it -> it.epoch() >= revisedIn && it.at().isAfter(outdatedAt))
                            .or(() -> confirmation));
        }
    }

    private final Plan plan;
    private final ImmutableLongArray ownedSince;
    private final Map<ServerId, Owner> owners = new TreeMap<>();
    private final Map<ServerId, Applied> applied = new TreeMap<>();
    private final Moment readAt;

    /** Starts without any knowledge. The plan is the latest one of the history. */
    public OwnerReports(Moment now, Plan plan, PlanHistory history) {
        this.plan = plan;
        ownedSince = history.ownedSince();
        readAt = now;
    }

    /** Returns what is known once these headers are read too, under a plan that may be new. */
    public OwnerReports next(Moment now, Plan present, PlanHistory history, Map<ServerId, MemberStatus> members) {
        OwnerReports next = new OwnerReports(now, present, history);
        boolean isSameCluster = plan.view().clusterId() == present.view().clusterId();
        members.forEach((id, member) -> {
            Owner before = owners.get(id);
            Owner known = before != null && isSameCluster && isUninterrupted(before.header(), member)
                    ? before
                    : new Owner(member);
            Owner owner = next.isCredible(id, member) ? next.read(member, known, history.first()) : new Owner(member);
            next.owners.put(id, owner);
            Applied earlier = isSameCluster ? applied.getOrDefault(id, Applied.NOTHING) : Applied.NOTHING;
            next.applied.put(id, earlier.next(owner, history.revisedIn()));
        });
        return next;
    }

    /** Returns whether it is time for {@link #next}, so that hardly a header goes unread. */
    public boolean isOld(Moment now) {
        return !readAt.plus(plan.timing().gossipInterval().dividedBy(2)).isAfter(now);
    }

    public Plan plan() {
        return plan;
    }

    /** Returns whether {@link #about}, {@link #isAware} and {@link #isCredible} answer here as they do there. */
    public boolean answersLike(OwnerReports other) {
        return plan.equals(other.plan) && statements().equals(other.statements());
    }

    /** What those answers need of a server. It has no moments, so it stays the same from one header to the next. */
    private record Statement(
            OverdueGroups overdue, Optional<Confirmation> confirmation, long actsOn, boolean isCredible) {}

    private Map<ServerId, Statement> statements() {
        Map<ServerId, Statement> statements = new TreeMap<>();
        owners.forEach((id, owner) -> statements.put(
                id,
                new Statement(
                        overdueOn(id, owner),
                        owner.confirmation()
                                .map(it -> new Confirmation(
                                        it.epoch(), it.viewEpoch(), Moment.NEVER, it.leased(), it.except())),
                        actsOn(owner.header()),
                        isCredible(id, owner.header()))));
        return statements;
    }

    /** Tells whether one of the owners of a group of {@link #plan} holds it. */
    public Answer about(ServerId server, PlacedGroup placed) {
        Owner owner = owners.get(server);
        if (owner == null) {
            return Answer.UNKNOWN;
        }
        if (overdueOn(server, owner).contains(configVersion(), plan.indexOf(placed))) {
            return Answer.MISSING;
        }
        return owner.confirmation().filter(it -> covers(it, placed)).isPresent() ? Answer.HELD : Answer.UNKNOWN;
    }

    /**
     * Returns whether an owner of a group has carried out the changes of its data and settings up to that epoch. The
     * answer {@link Answer#HELD} does not imply that.
     */
    public boolean hasApplied(ServerId server, PlacedGroup placed, long epoch) {
        return applied.getOrDefault(server, Applied.NOTHING)
                .confirmation()
                .filter(it -> it.epoch() >= epoch
                        && isWhole(it.except())
                        && !it.except().indexes().contains(plan.indexOf(placed)))
                .isPresent();
    }

    /** Returns the few groups for which the answer is {@link Answer#MISSING}. */
    public Stream<DataGroupName> missingOn(ServerId server) {
        List<DataGroupName> all = plan.groups().keySet().asList();
        return Stream.ofNullable(owners.get(server))
                .map(it -> overdueOn(server, it))
                .filter(it -> it.configVersion() == configVersion())
                .flatMap(it -> it.indexes().stream())
                .filter(index -> index >= 0 && index < all.size())
                .map(all::get);
    }

    /**
     * Returns the groups that a server is known to lack. With {@code "ping_per_interval": 0}, servers without a vote
     * hear each other only now and then, so an old list would show an outage long after its end.
     */
    private OverdueGroups overdueOn(ServerId server, Owner owner) {
        MemberStatus header = owner.header();
        boolean isUnwatched = plan.timing().pingPerInterval() == 0
                && !plan.view().voters().contains(server)
                && !header.reached()
                && !header.suspected();
        return isUnwatched ? OverdueGroups.NONE : header.overdueGroups();
    }

    /** Returns whether the latest header of a server still tells what that server does. */
    boolean isCredible(ServerId server) {
        Owner owner = owners.get(server);
        return owner != null && isCredible(server, owner.header());
    }

    /** Returns whether an owner acts on a view that gives it the group. */
    boolean isAware(ServerId server, PlacedGroup placed) {
        Owner owner = owners.get(server);
        return owner != null && actsOn(owner.header()) >= ownedSince.get(plan.indexOf(placed));
    }

    /** Passes on the confirmations from which the answer {@link Answer#HELD} follows. */
    public void forEachConfirmation(BiConsumer<ServerId, Confirmation> action) {
        owners.forEach((id, owner) -> owner.confirmation().ifPresent(it -> action.accept(id, it)));
    }

    /** Returns whether a confirmation by one of the owners of a group of {@link #plan} includes that group. */
    public boolean covers(Confirmation confirmation, PlacedGroup placed) {
        int index = plan.indexOf(placed);
        return confirmation.epoch() >= ownedSince.get(index)
                && (confirmation.leased() || placed.spec().policy() != SystemSpec.NoQuorumPolicy.STOP)
                && isWhole(confirmation.except())
                && !confirmation.except().indexes().contains(index);
    }

    /** A full list may have been cut short, and the indexes of another configuration stand for other groups. */
    private boolean isWhole(OverdueGroups list) {
        return list.indexes().isEmpty()
                || (list.configVersion() == configVersion() && list.indexes().size() < OverdueGroups.MAX_GROUPS);
    }

    /** A server that has restarted or lost its lease has released data, and needs time before it names them. */
    private static boolean isUninterrupted(MemberStatus before, MemberStatus member) {
        return before.incarnation().equals(member.incarnation()) && before.leased() == member.leased();
    }

    /** A crashed server answers again long before it holds anything, and a stalled one learns late what it has lost. */
    private boolean isCredible(ServerId id, MemberStatus member) {
        return plan.view().isUp(id, member.incarnation())
                && (member.reached() || !member.suspected()) // A suspicion is lifted only at the next probe.
                && !member.silentSinceLastWill()
                && !member.inOtherCluster();
    }

    /**
     * Reads the latest header of a server.
     *
     * @param firstEpoch the epoch since which this server has seen every plan
     */
    private Owner read(MemberStatus member, Owner before, long firstEpoch) {
        long epoch = actsOn(member);
        if (member.epoch() > plan.epoch() || epoch < firstEpoch) {
            // The server may lack nothing only because a view that is unknown here has taken the group away. So its
            // earlier word stands.
            return new Owner(member, before.seenEpoch(), before.seenAt(), before.listedEpoch(), before.confirmation());
        }
        Owner known = before.seenEpoch() < firstEpoch || hasLostSomething(before, member) ? new Owner(member) : before;
        // A header has the list from the server's previous step, which may be one interval old.
        Duration listingDelay = Reconciler.OUTAGE_GRACE.plus(plan.timing().gossipInterval());
        Moment listedAt = member.statedAfter().minus(listingDelay);
        boolean isListed = listedAt.isAfter(known.seenAt());
        long listedEpoch = isListed ? known.seenEpoch() : known.listedEpoch();
        Optional<Confirmation> confirmation = lacksData(member)
                ? confirmTheRest(member, listedEpoch, listedAt, known)
                : Optional.of(confirm(member, epoch, member.statedAfter()));
        // A new view must not restart a wait that is under way, because a broken group brings one view after another.
        return isListed && epoch != known.seenEpoch()
                ? new Owner(member, epoch, readAt, listedEpoch, confirmation)
                : new Owner(member, known.seenEpoch(), known.seenAt(), listedEpoch, confirmation);
    }

    /** If a server begins to lack data without a new view that gives it some, any of its groups may have failed. */
    private static boolean hasLostSomething(Owner before, MemberStatus member) {
        return lacksData(member)
                && !lacksData(before.header())
                && before.confirmation()
                        .filter(it -> it.epoch() == member.epoch())
                        .isPresent();
    }

    /** A server that lacks data confirms what it had confirmed before, and what it would have named by now. */
    private Optional<Confirmation> confirmTheRest(MemberStatus member, long listedEpoch, Moment listedAt, Owner known) {
        if (!isWhole(member.overdueGroups())) {
            return Optional.empty();
        }
        return known.confirmation()
                .filter(it -> it.epoch() > listedEpoch
                        || (it.epoch() == listedEpoch && it.at().isAfter(listedAt)))
                .map(it -> confirm(member, it.epoch(), it.at()))
                .or(() -> Optional.of(confirm(member, listedEpoch, listedAt)));
    }

    private static Confirmation confirm(MemberStatus member, long epoch, Moment at) {
        return new Confirmation(epoch, member.epoch(), at, member.leased(), member.overdueGroups());
    }

    private static boolean lacksData(MemberStatus member) {
        return member.flags().contains(Header.Flag.DATA_MISSING);
    }

    /** Returns the epoch of the latest plan on which a server is known to act. */
    private static long actsOn(MemberStatus member) {
        return Math.max(member.settled(), member.releaseProgress().epoch());
    }

    private long configVersion() {
        return plan.view().configVersion().version();
    }
}
