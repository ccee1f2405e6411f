package flip.systems.placement;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Remark;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.Catalog;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Document;
import flip.systems.catalog.Order;
import flip.systems.catalog.Revision;
import flip.systems.catalog.SystemSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The next revision of the agreed document, while it is being made. Every change takes this path: a
 * file, a command, and the end of an order. A refusal is an {@link IllegalArgumentException} with a
 * sentence for the operator.
 */
public final class Draft {
    private final Catalog inForce;
    private final View view;
    private final List<Order> orders;
    private final List<Order> given = new ArrayList<>();
    private Catalog file;
    private ImmutableList<String> keyIds;
    private Predicate<String> failbacks = system -> false;

    /** Begins with the document that the view puts in force. */
    public Draft(Catalog inForce, View view) {
        this.inForce = inForce;
        this.view = view;
        file = inForce;
        orders = new ArrayList<>(inForce.revision().orders());
        keyIds = inForce.revision().keyIds();
    }

    /** The document with which a cluster of this file begins. */
    public static Catalog first(Catalog file) {
        return Document.of(
                file, file.configuration().file().version(), Revision.FIRST, Homes.first(file)::of);
    }

    /** Replaces the configuration. Orders stay, unless their server or their data are gone. */
    public Draft configure(Catalog next) {
        orders.replaceAll(order -> following(order, next));
        file = next;
        return this;
    }

    /** A group is named after its first datum by default. So its orders must follow its data. */
    private Order following(Order order, Catalog next) {
        SystemSpec was = file.systems().get(order.system());
        SystemSpec spec = next.systems().get(order.system());
        if (was == null || spec == null || group(spec, order).isPresent()) {
            return order;
        }
        return group(was, order).stream()
                .flatMap(group -> group.data().stream())
                .flatMap(
                        datum ->
                                spec.groups().stream()
                                        .filter(it -> it.find(datum.id()).isPresent()))
                .findFirst()
                .map(
                        it ->
                                new Order(
                                        order.kind(),
                                        order.server(),
                                        order.system(),
                                        it.name(),
                                        order.note()))
                .orElse(order);
    }

    public Draft keys(ImmutableList<String> ids) {
        keyIds = ids;
        return this;
    }

    /** Adds an order, in place of an earlier one about the same thing. */
    public Draft add(Order order) {
        whyVoid(order)
                .ifPresent(
                        why -> {
                            throw new IllegalArgumentException(why);
                        });
        orders.removeIf(order::replaces);
        orders.add(order);
        given.add(order);
        if (order.kind() == Order.Kind.DRAIN && inForce.revision().isPaused()) {
            throw new IllegalArgumentException(
                    "flip is paused, so nothing would move: first run `flip resume`");
        }
        if (order.kind() == Order.Kind.FAILBACK) {
            failbacks = system -> order.system().isEmpty() || order.system().equals(system);
            removeIf(it -> it.kind() == Order.Kind.MOVE && failbacks.test(it.system()));
        }
        return this;
    }

    public Draft removeIf(Predicate<Order> which) {
        orders.removeIf(which);
        return this;
    }

    /** Returns whether an order or the keys differ from those in force. */
    public boolean hasOtherConstraintsOrKeys() {
        return !orders.equals(inForce.revision().orders())
                || !keyIds.equals(inForce.revision().keyIds());
    }

    /** Reason why an order has no object; empty if it has one. */
    private Optional<String> whyVoid(Order order) {
        ImmutableSortedSet<ServerId> servers = file.configuration().roster().ids();
        if (!order.server().isEmpty() && !servers.contains(new ServerId(order.server()))) {
            return Optional.of(
                    "there is no server " + order.server() + "; the servers are " + servers);
        }
        SystemSpec spec = file.systems().get(order.system());
        if (spec == null) {
            return Optional.of(
                            "there is no system "
                                    + order.system()
                                    + "; the systems are "
                                    + file.systems().keySet())
                    .filter(it -> !order.system().isEmpty());
        }
        if (!order.group().isEmpty() && group(spec, order).isEmpty()) {
            return Optional.of("system " + spec.name() + " has no datum " + order.group());
        }
        if (!order.server().isEmpty() && !spec.servers().contains(new ServerId(order.server()))) {
            return Optional.of(
                    order.server()
                            + " does not carry system "
                            + spec.name()
                            + "; its servers are "
                            + spec.servers());
        }
        return order.kind() == Order.Kind.MOVE && spec.kind() == SystemSpec.Kind.REPLICATE
                ? Optional.of(
                        "system "
                                + spec.name()
                                + " is on all of its servers, so nothing of it can be moved")
                : Optional.empty();
    }

    private static Optional<DataGroup> group(SystemSpec spec, Order order) {
        return spec.groups().stream().filter(it -> it.name().equals(order.group())).findFirst();
    }

    /** Deals the homes, and returns the document. */
    public Catalog build(String author, String summary) {
        removeIf(order -> whyVoid(order).isPresent());
        Revision revision = new Revision(author, summary, ImmutableList.copyOf(orders), keyIds);
        long number =
                Math.max(
                        inForce.configuration().version() + 1,
                        file.configuration().file().version());
        Catalog undealt = Document.of(file, number, revision, (spec, group) -> List.of());
        Catalog next =
                Document.of(
                        file, number, revision, Homes.after(inForce, undealt, view, failbacks)::of);
        for (Order order : orders) {
            if (given.contains(order)) {
                requireEffect(order, next);
            }
        }
        if (revision.isPaused()) {
            requireHoldersStay(next);
        }
        return next;
    }

    /** A removed server releases its data even in a pause, and nobody would take them. */
    private void requireHoldersStay(Catalog next) {
        for (Move move : moves(next)) {
            if (!next.configuration().roster().ids().containsAll(move.from())) {
                throw new IllegalArgumentException(
                        "flip is paused, so no server would take "
                                + move.datum()
                                + ": first run `flip resume`");
            }
        }
    }

    private void requireEffect(Order order, Catalog next) {
        SystemSpec spec = next.systems().get(order.system());
        if (order.kind() == Order.Kind.MOVE && spec != null) {
            ServerId to = new ServerId(order.server());
            DataGroup group = group(spec, order).orElseThrow();
            if (!new Placement(spec, view).eligible(group).contains(to)) {
                throw new IllegalArgumentException(
                        to
                                + " cannot take "
                                + spec.name()
                                + "/"
                                + group.name()
                                + " now, because it is "
                                + Placement.obstacle(spec, view, to, group)
                                        .orElse("not known to be fit"));
            }
        } else if (order.kind() == Order.Kind.DRAIN || order.kind() == Order.Kind.BAN) {
            requireSuccessors(next);
        }
    }

    /** Refuses a document that takes a datum from a fit server, and has no other one for it. */
    public void requireSuccessors(Catalog next) {
        for (Move move : moves(next)) {
            String system = move.datum().system();
            boolean isLost =
                    move.to().isEmpty()
                            || (isAnyFit(move.from(), system) && !isAnyFit(move.to(), system));
            if (isLost && !move.from().isEmpty()) {
                throw new IllegalArgumentException(
                        "no other server is ready to take "
                                + move.datum()
                                + " from "
                                + move.from().get(0)
                                + "; `flip explain` says why");
            }
        }
    }

    private boolean isAnyFit(List<ServerId> servers, String system) {
        return servers.stream()
                .anyMatch(it -> view.fitness(it, system).compareTo(Fitness.RISING) < 0);
    }

    /** Moves that follow when that document comes into force, and the servers have acted on it. */
    public ImmutableList<Move> moves(Catalog next) {
        return Move.between(
                inForce,
                view,
                next,
                view.with(
                        ImmutableSortedSet.copyOf(
                                Sets.filter(view.exclusions(), it -> !endsByFailback(it)))));
    }

    private boolean endsByFailback(Exclusion entry) {
        Fitness fitness = view.fitness(entry.server(), entry.system());
        boolean isOfFailure = Remark.in(entry).isEmpty() && !entry.group().equals(Exclusion.ALL);
        return failbacks.test(entry.system())
                && (isOfFailure || fitness.compareTo(Fitness.WAITING) <= 0);
    }
}
