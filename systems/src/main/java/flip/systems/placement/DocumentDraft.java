package flip.systems.placement;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServiceRole;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Datum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Document;
import flip.systems.catalog.FormerPermits;
import flip.systems.catalog.Order;
import flip.systems.catalog.RefusedChangeException;
import flip.systems.catalog.Revision;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The next revision of the agreed document, while it is being made. Every change takes this path: a file, a command,
 * and the end of an order. A refusal is a {@link RefusedChangeException} with a sentence for the operator.
 */
public final class DocumentDraft {
    private final ClusterSpec inForce;
    private final View view;
    private final List<Order> orders;
    private final List<Order> given = new ArrayList<>();
    private ClusterSpec file;
    private ImmutableList<String> keyIds;
    private String lostChange;
    private Predicate<String> failbacks = system -> false;

    /** Begins with the document that the view puts in force. */
    public DocumentDraft(ClusterSpec inForce, View view) {
        this.inForce = inForce;
        this.view = view;
        file = inForce;
        orders = new ArrayList<>(inForce.revision().orders());
        keyIds = inForce.revision().keyIds();
        lostChange = inForce.revision().lostChange();
    }

    /** The document with which a cluster of this file begins. */
    public static ClusterSpec first(ClusterSpec file) {
        return Document.of(file, file.configuration().file().version(), Revision.FIRST, Balancer.first(file)::of);
    }

    /** Replaces the configuration. Orders stay, unless their server or their data are gone. */
    public DocumentDraft configure(ClusterSpec next) {
        orders.replaceAll(order -> following(order, next));
        file = next;
        lostChange = "";
        return this;
    }

    /**
     * Returns the order with the new name of its group. A group is named after its first datum by default, so a
     * configuration can rename it.
     */
    private Order following(Order order, ClusterSpec next) {
        SystemSpec was = file.systems().get(order.system());
        SystemSpec spec = next.systems().get(order.system());
        if (was == null || spec == null || group(spec, order).isPresent()) {
            return order;
        }
        return group(was, order).stream()
                .flatMap(group -> group.data().stream())
                .flatMap(datum ->
                        spec.groups().stream().filter(it -> it.find(datum.id()).isPresent()))
                .findFirst()
                .map(it -> new Order(order.kind(), order.server(), order.system(), it.name(), order.note()))
                .orElse(order);
    }

    /** The configuration that the draft has now. */
    public ClusterConfig configuration() {
        return file.configuration();
    }

    public DocumentDraft keys(ImmutableList<String> ids) {
        keyIds = ids;
        return this;
    }

    /** Adds an order, in place of an earlier one about the same thing. */
    public DocumentDraft add(Order order) {
        whyInvalid(order).ifPresent(why -> {
            throw new RefusedChangeException(why);
        });
        orders.removeIf(order::replaces);
        for (Order other : orders) {
            if (order.kind() == Order.Kind.REBOOT && other.kind() == Order.Kind.REBOOT) {
                throw new RefusedChangeException(
                        "it is the turn of %1$s to reboot, until it is back, is healthy, and has waited out any failback delay. `flip undrain %1$s` ends its turn"
                                .formatted(other.server()));
            }
        }
        // A failback acts only once. If those of single groups stayed, they would use up Order.MAX_ORDERS.
        orders.removeIf(it -> it.kind() == Order.Kind.FAILBACK && !it.group().isEmpty());
        orders.add(order);
        given.add(order);
        if ((order.isWholeDrain() || order.kind() == Order.Kind.DRILL || order.kind() == Order.Kind.DISABLE)
                && inForce.revision().isPaused()) {
            throw new RefusedChangeException("flip is paused, so nothing would move: first run `flip resume`");
        }
        if (order.kind() == Order.Kind.FAILBACK && order.group().isEmpty()) {
            failbacks = system -> order.system().isEmpty() || order.system().equals(system);
            removeIf(it -> it.isMove() && failbacks.test(it.system()));
        }
        return this;
    }

    public DocumentDraft addAll(List<Order> more) {
        more.forEach(this::add);
        return this;
    }

    public DocumentDraft removeIf(Predicate<Order> which) {
        orders.removeIf(which);
        return this;
    }

    /** Returns whether an order or the keys differ from those in force. */
    public boolean hasOtherOrdersOrKeys() {
        return !orders.equals(inForce.revision().orders())
                || !keyIds.equals(inForce.revision().keyIds());
    }

    /** Returns whether the draft differs from the document in force. */
    public boolean isChanged() {
        return !file.configuration().file().equals(inForce.configuration().file()) || hasOtherOrdersOrKeys();
    }

    /** Reason why an order does not fit the configuration; empty if it fits. */
    private Optional<String> whyInvalid(Order order) {
        ImmutableSortedSet<ServerId> servers = file.configuration().roster().ids();
        if (!order.server().isEmpty() && !servers.contains(new ServerId(order.server()))) {
            return Optional.of("there is no server " + order.server() + "; the servers are " + servers);
        }
        SystemSpec spec = file.systems().get(order.system());
        if (spec == null) {
            return Optional.of("there is no system "
                            + order.system()
                            + "; the systems are "
                            + file.systems().keySet())
                    .filter(it -> !order.system().isEmpty());
        }
        if (!order.group().isEmpty() && group(spec, order).isEmpty()) {
            return Optional.of("system " + spec.name() + " has no address or job " + order.group());
        }
        if (!order.server().isEmpty() && !spec.servers().contains(new ServerId(order.server()))) {
            return Optional.of(
                    order.server() + " does not run system " + spec.name() + "; its servers are " + spec.servers());
        }
        if (order.kind() == Order.Kind.DISABLE && spec.isFollower()) {
            return Optional.of(
                    "system " + spec.name() + " follows the leader of an election: stop the candidates instead");
        }
        return order.isMove() && spec.kind() == SystemSpec.Kind.REPLICATE
                ? Optional.of(
                        "system " + spec.name() + " runs on all of its servers at once, so there is nothing to move")
                : Optional.empty();
    }

    private static Optional<DataGroup> group(SystemSpec spec, Order order) {
        return spec.groups().stream()
                .filter(it -> it.name().equals(order.group()))
                .findFirst();
    }

    /** Assigns the homes, and returns the document. */
    public ClusterSpec build(String author, String summary) {
        removeIf(order -> whyInvalid(order).isPresent());
        Revision revision =
                new Revision(author, summary, ImmutableList.copyOf(orders), keyIds, lostChange, formerPermits());
        long number = Math.max(
                inForce.configuration().version() + 1,
                file.configuration().file().version());
        ClusterSpec withoutHomes = Document.of(file, number, revision, (spec, group) -> List.of());
        ClusterSpec next = Document.of(
                file,
                number,
                revision,
                isOnlyDrill()
                        ? (spec, group) -> group.preferenceList()
                        : Balancer.after(inForce, withoutHomes, view, failbacks)::of);
        for (Order order : orders) {
            if (given.contains(order)) {
                requireEffect(order, next);
            }
        }
        requireNoneJoinsDisabled(next);
        if (revision.isPaused()) {
            requireHoldersStay(next);
        }
        return next;
    }

    /**
     * Remembers the former {@code max_ttl} if the draft lowers it. Leaders may still have permits of that length, and a
     * coordinator that did not wait for them could give a path two leaders (E1).
     */
    private FormerPermits formerPermits() {
        Duration longest = inForce.longestPermit();
        return new FormerPermits(
                longest.compareTo(file.maxTtl()) > 0 ? longest : Duration.ZERO,
                inForce.revision().formerPermits().clusterId());
    }

    /** Returns a document under the next number, with the same settings, orders and preference lists. */
    public static ClusterSpec unchanged(ClusterSpec inForce, String author, String summary) {
        return unchanged(inForce, author, summary, inForce.revision().lostChange());
    }

    /** Returns an unchanged document under the next number, with another {@link Revision#lostChange}. */
    public static ClusterSpec unchanged(ClusterSpec inForce, String author, String summary, String lostChange) {
        return with(inForce, lostChange, inForce.revision().formerPermits(), author, summary);
    }

    /**
     * Returns a document that differs only in saying that no permit is longer than its {@code max_ttl}.
     *
     * @param checked view in which the coordinator of the elections has seen all longer permits end
     * @return empty if that view has another document, which may have allowed longer permits since
     */
    public static Optional<ClusterSpec> withoutFormerPermits(ClusterSpec inForce, View checked, String author) {
        FormerPermits none = new FormerPermits(Duration.ZERO, checked.clusterId());
        return inForce.configuration().configVersion().equals(checked.configVersion())
                ? Optional.of(with(
                        inForce,
                        inForce.revision().lostChange(),
                        none,
                        author,
                        "all permits beyond max_ttl have ended"))
                : Optional.empty();
    }

    private static ClusterSpec with(
            ClusterSpec inForce, String lostChange, FormerPermits permits, String author, String summary) {
        Revision former = inForce.revision();
        return Document.of(
                inForce,
                inForce.configuration().version() + 1,
                new Revision(author, summary, former.orders(), former.keyIds(), lostChange, permits),
                (spec, group) -> group.preferenceList());
    }

    /**
     * Returns whether the draft only starts or ends a drill. The preference lists then stay as they are, because with
     * other stand-ins the group might not return to its owner.
     */
    private boolean isOnlyDrill() {
        Set<Order> changed = Sets.symmetricDifference(
                ImmutableSet.copyOf(orders),
                ImmutableSet.copyOf(inForce.revision().orders()));
        return !changed.isEmpty()
                && changed.stream().allMatch(it -> it.kind() == Order.Kind.DRILL)
                && file.equals(inForce);
    }

    /**
     * Refuses a configuration that puts a working datum into one group with a disabled one. The order would stop both,
     * and no alert would say so.
     */
    private void requireNoneJoinsDisabled(ClusterSpec next) {
        for (SystemSpec spec : next.systems().values()) {
            Set<String> stopped = spec.groups().stream()
                    .filter(it -> it.disabling()
                            .filter(order -> !given.contains(order))
                            .isPresent())
                    .flatMap(it -> it.data().stream().map(Datum::id))
                    .collect(ImmutableSet.toImmutableSet());
            Stream.ofNullable(inForce.systems().get(spec.name()))
                    .flatMap(was -> was.groups().stream())
                    .filter(it -> !it.isDisabled())
                    .flatMap(it -> it.data().stream().map(Datum::id))
                    .filter(stopped::contains)
                    .findFirst()
                    .ifPresent(it -> {
                        throw new RefusedChangeException(new DatumName(spec.name(), it)
                                + " would stop, because it would be in a disabled group: first run `flip enable`");
                    });
        }
    }

    /**
     * Refuses to remove a server that has data during a pause. It would release them anyway, and no other server would
     * take them before the pause ends.
     */
    private void requireHoldersStay(ClusterSpec next) {
        for (Move move : moves(next)) {
            if (!next.configuration().roster().ids().containsAll(move.from())) {
                throw new RefusedChangeException(
                        "flip is paused, so no server would take " + move.datum() + ": first run `flip resume`");
            }
        }
    }

    private void requireEffect(Order order, ClusterSpec next) {
        SystemSpec spec = next.systems().get(order.system());
        if (order.isMove() && spec != null) {
            if (spec.isFollower()) {
                throw new RefusedChangeException(
                        "system %s follows the leader of %s: to move it, stop that leader or drain its server"
                                .formatted(
                                        spec.name(),
                                        spec.supervision().ownership().follow().orElseThrow()));
            }
            ServerId to = new ServerId(order.server());
            DataGroup group = group(spec, order).orElseThrow();
            if (group.isDisabled()) {
                throw new RefusedChangeException(spec.label(group.name()) + " is disabled: first run `flip enable`");
            }
            if (!new Placement(spec, viewUnder(next))
                    .owners(spec.groups().indexOf(group))
                    .contains(to)) {
                throw new RefusedChangeException(to
                        + " cannot take "
                        + spec.label(group.name())
                        + " now, because it is "
                        + Obstacles.of(spec, viewUnder(next), to, group).orElse("not known to be healthy"));
            }
        } else if (order.isWholeDrain() || order.kind() == Order.Kind.BAN) {
            requireSuccessors(next);
        }
        if (order.kind() == Order.Kind.REBOOT) {
            requireEmpty(new ServerId(order.server()), next);
        }
    }

    /** Refuses a turn to reboot if a group would stay on the server, because no other server can take it. */
    private void requireEmpty(ServerId server, ClusterSpec next) {
        View later = viewUnder(next);
        for (SystemSpec spec : next.systems().values()) {
            Placement.of(spec, later).forEach((group, owners) -> {
                if (owners.contains(server)) {
                    throw new RefusedChangeException("no other server is ready to take %s from %s; %s"
                            .formatted(spec.label(group), server, howToSeeWhy(spec.displayName(group))));
                }
            });
        }
    }

    /** Refuses a document that takes a datum from a fit server, and has no other one for it. */
    public void requireSuccessors(ClusterSpec next) {
        for (Move move : moves(next)) {
            String system = move.datum().system();
            boolean isLost = move.to().isEmpty() || (isAnyFit(move.from(), system) && !isAnyFit(move.to(), system));
            if (isLost && !move.from().isEmpty() && !goesToNextLeader(move, next)) {
                SystemSpec spec = next.systems().get(system);
                boolean isOnlyPrimary = spec != null && Primaries.of(spec, view).equals(move.from());
                throw new RefusedChangeException("no other server is ready to take "
                        + move.datum()
                        + " from "
                        + move.from().get(0)
                        + (isOnlyPrimary
                                ? ", the only primary; first demote it and promote a replica"
                                : "; " + howToSeeWhy(move.datum().datum())));
            }
        }
    }

    private static String howToSeeWhy(String datum) {
        return "`flip why " + datum + "` shows why";
    }

    /** Returns whether the document deposes the datum's leader, and leaves a standby for it. */
    private boolean goesToNextLeader(Move move, ClusterSpec next) {
        SystemSpec spec = next.systems().get(move.datum().system());
        if (spec == null || !spec.isFollower()) {
            return false;
        }
        ServerId leader = move.from().get(0);
        boolean isDeposed = !next.configuration().roster().ids().contains(leader) || isDrained(leader);
        DataGroup group = spec.groupOf(move.datum().datum()).orElseThrow();
        List<ServerId> standbys = spec.servers().stream()
                .filter(it -> view.isAvailable(it) && Candidates.isEligible(spec, view, it, group))
                .toList();
        return isDeposed && isAnyFit(standbys, spec.name());
    }

    private boolean isAnyFit(List<ServerId> servers, String system) {
        return servers.stream().anyMatch(it -> !view.health(it, system).isOutOfService());
    }

    /** Returns how that document changes the plan. In a pause, these moves wait for its end. */
    public ImmutableList<Move> moves(ClusterSpec next) {
        return Move.between(inForce, view, next, viewUnder(next));
    }

    /** Returns the view that follows when that document comes into force, and the servers have acted on it. */
    public View viewUnder(ClusterSpec next) {
        View later = view.with(
                ImmutableSortedSet.copyOf(Sets.filter(view.exclusions(), it -> !failbacks.test(it.system()))),
                Maps.toMap(view.conditions().keySet(), it -> afterOrders(next, it, view.conditionsOf(it))));
        View first = PlacementRules.placed(inForce, view, next, later);
        // A server that joins a system gets nothing at first. The forecast assumes that it then passes its checks.
        return first.conditions().equals(later.conditions())
                ? first
                : later.with(PlacementRules.place(next, first, next, later));
    }

    /**
     * Predicts a server's conditions under the new orders. A failback clears failures, and a drained server gives up
     * its locks. A primary stays one, because flip does not demote it.
     */
    private ServerConditions afterOrders(ClusterSpec next, ServerId server, ServerConditions before) {
        Set<String> followers =
                Maps.filterValues(next.systems(), SystemSpec::isFollower).keySet();
        return new ServerConditions(
                ImmutableSortedMap.copyOf(Maps.toMap(
                        before.health().keySet(),
                        it -> followers.contains(it) && isDrained(server)
                                ? before.healthOf(it).withRole(ServiceRole.STANDBY)
                                : before.healthOf(it))),
                ImmutableSortedSet.copyOf(Sets.filter(before.failed(), it -> !failbacks.test(it))),
                before.fenced());
    }

    private boolean isDrained(ServerId server) {
        return orders.stream().anyMatch(it -> it.isWholeDrain() && it.drains(server.value()));
    }
}
