package flip.systems.catalog;

import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An operator's instruction to a running cluster, such as a drain, which users know as an override. It is part of the
 * agreed document, and applying a configuration file does not undo it.
 *
 * @param server id of the server that it is about; empty if there is none
 * @param system name of the system; empty for all
 * @param group name of the group; empty for all
 * @param note who gave it, when, why, and until when
 */
public record Order(Kind kind, String server, String system, String group, Metadata note) {
    /** Most orders in one document. */
    public static final int MAX_ORDERS = 256;

    /** Kind of an order. */
    public enum Kind {
        /** The server holds nothing, and still votes. */
        DRAIN,
        /** The server does not hold a system, or one group of it. Operators know this as a drain of that part. */
        BAN,
        /** The group is on this server whenever the server is able to hold it. */
        MOVE,
        /** No server runs a script, unless it must release its data. */
        PAUSE,
        /**
         * The data return to their preferred servers, once. Unless the order names a group, the servers also end their
         * waits, such as flap damping.
         */
        FAILBACK,
        /** A ban by which a rolling drain has moved one group. The drain ends it. */
        DRAIN_STEP,
        /**
         * A short move that tests a standby. It takes precedence over an operator's move, which applies again
         * afterwards.
         */
        DRILL,
        /** The server's turn to reboot. It is a drain that is ignored if no other server works. */
        REBOOT,
        /** No server holds the group, and that is no outage. */
        DISABLE
    }

    /**
     * Who gave an order, when and why. The core reads no clock, so it is up to the agents to remove an order that has
     * expired.
     *
     * @param author user and server
     * @param atMillis time of day at which it was given, in milliseconds since 1970
     * @param untilMillis time of day at which it ends; 0 for none
     * @param reason one line; may be empty
     * @param initiator agent that runs the drain or drill of which the order is a step
     * @param bootId boot of its server in which a {@link Kind#REBOOT} was given; empty for other orders
     */
    public record Metadata(
            String author,
            long atMillis,
            long untilMillis,
            String reason,
            Optional<Initiator> initiator,
            String bootId) {
        /** Most characters of author and reason. */
        public static final int MAX_LENGTH = 200;

        /** Makes the metadata of an order that is not a step of a running command. */
        public Metadata(String author, long atMillis, long untilMillis, String reason) {
            this(author, atMillis, untilMillis, reason, Optional.empty());
        }

        /** Makes the metadata of an order that outlasts a boot. */
        public Metadata(String author, long atMillis, long untilMillis, String reason, Optional<Initiator> initiator) {
            this(author, atMillis, untilMillis, reason, initiator, "");
        }

        /** Returns whether the order ends by itself, at {@link #untilMillis}. */
        public boolean expires() {
            return untilMillis != 0;
        }

        /** Returns the metadata of a {@link Kind#REBOOT} that is given in that boot. */
        public Metadata inBoot(String id) {
            return new Metadata(author, atMillis, 0, reason, Optional.empty(), id);
        }

        public Metadata {
            if (!isLine(author)
                    || !isLine(reason)
                    || !isLine(bootId)
                    || Math.max(author.length(), reason.length()) > MAX_LENGTH) {
                throw new RefusedChangeException(
                        "an author or a reason must be a single line of at most " + MAX_LENGTH + " characters");
            }
        }
    }

    /**
     * The agent that runs a command of several steps, such as a rolling drain. Its steps are removed when its
     * incarnation ends.
     */
    public record Initiator(ServerId server, long incarnation) {
        /** Returns the present incarnation of a server; empty unless that is up, and not leaving. */
        public static Optional<Initiator> of(ServerId server, View view) {
            return view.stateOf(server)
                    .filter(it -> view.isAvailable(server))
                    .map(it -> new Initiator(server, it.incarnation().number()));
        }

        public boolean isGone(View view) {
            return of(server, view).filter(this::equals).isEmpty();
        }
    }

    public Order {
        if (!Stream.of(server, system, group).allMatch(Order::isLine)) {
            throw new IllegalArgumentException("a name has no control characters");
        }
        boolean hasServer = kind != Kind.PAUSE && kind != Kind.FAILBACK && kind != Kind.DISABLE;
        boolean fits = switch (kind) {
            case DRAIN, PAUSE, REBOOT -> system.isEmpty() && group.isEmpty();
            case BAN -> !system.isEmpty();
            case MOVE, DRAIN_STEP, DRILL, DISABLE -> !system.isEmpty() && !group.isEmpty();
            case FAILBACK -> group.isEmpty() || !system.isEmpty();
        };
        if (!fits || hasServer == server.isEmpty()) {
            throw new IllegalArgumentException("an order to " + kind + " lacks a name, or has one too many");
        }
        if (hasServer) {
            var _ = new ServerId(server); // The constructor refuses an invalid id.
        }
    }

    /** Makes a {@link Kind#DRAIN}. */
    public static Order drain(String server, Metadata note) {
        return new Order(Kind.DRAIN, server, "", "", note);
    }

    /** Makes a {@link Kind#REBOOT}. */
    public static Order reboot(String server, Metadata note) {
        return new Order(Kind.REBOOT, server, "", "", note);
    }

    /** Makes a {@link Kind#DISABLE}. */
    public static Order disable(String system, String group, Metadata note) {
        return new Order(Kind.DISABLE, "", system, group, note);
    }

    /** Makes a {@link Kind#PAUSE}. */
    public static Order pause(Metadata note) {
        return new Order(Kind.PAUSE, "", "", "", note);
    }

    /** Makes a {@link Kind#FAILBACK} of one group, or of a whole system if the group is empty. */
    public static Order failback(String system, String group, Metadata note) {
        return new Order(Kind.FAILBACK, "", system, group, note);
    }

    /** Makes a {@link Kind#FAILBACK} of all systems. */
    public static Order failbackOfAll(Metadata note) {
        return failback("", "", note);
    }

    /** Returns whether a text may stand in a line of the document. */
    public static boolean isLine(String text) {
        return text.codePoints()
                .noneMatch(it -> Character.isISOControl(it) || Character.getType(it) == Character.SURROGATE);
    }

    /** Returns whether the order puts a group on its server. */
    public boolean isMove() {
        return kind == Kind.MOVE || kind == Kind.DRILL;
    }

    /**
     * Returns whether this is an operator's move to that server, and is not among the former orders. Only a new move
     * overrides a rule of placement, because an older one was given before the server became unhealthy or stale.
     */
    public boolean isNewMoveTo(ServerId target, Collection<Order> former) {
        // The groups are not compared, because a new configuration may rename the group in an old order.
        return kind == Kind.MOVE
                && server.equals(target.value())
                && former.stream()
                        .noneMatch(it -> it.isMove()
                                && it.system.equals(system)
                                && it.server.equals(server)
                                && it.note.equals(note));
    }

    /** Returns whether the order empties its server. */
    public boolean isWholeDrain() {
        return kind == Kind.DRAIN || kind == Kind.REBOOT;
    }

    /** Returns whether the order is a drain of that server, or a step of one. */
    public boolean drains(String id) {
        return (isWholeDrain() || kind == Kind.DRAIN_STEP) && server.equals(id);
    }

    /** Returns whether both are about the same thing, so that the later one replaces the other. */
    public boolean replaces(Order other) {
        return kind == other.kind
                && system.equals(other.system)
                && group.equals(other.group)
                && (isMove() || server.equals(other.server));
    }

    /** Returns whether this order affects the placement of the group. */
    public boolean concerns(String ofSystem, String ofGroup) {
        return (!server.isEmpty() || kind == Kind.DISABLE)
                && (system.isEmpty() || system.equals(ofSystem))
                && (group.isEmpty() || group.equals(ofGroup));
    }

    /** Returns whether this order keeps the groups that it {@link #concerns} off that server. */
    public boolean keepsOff(ServerId id) {
        return kind == Kind.DISABLE || (!isMove() && server.equals(id.value()));
    }

    /** The order as a statement, without its note. */
    public String sentence(Collection<SystemSpec> systems) {
        return subject(systems) + (kind == Kind.FAILBACK ? " " : " is ") + predicate(systems);
    }

    /** What the order is about: a server, a system or a group. */
    public String subject(Collection<SystemSpec> systems) {
        return switch (kind) {
            case DRAIN, REBOOT, BAN, DRAIN_STEP -> server;
            case MOVE, DRILL, DISABLE -> label(systems);
            case PAUSE -> "flip";
            case FAILBACK -> system.isEmpty() ? "everything" : label(systems);
        };
    }

    /** What the order says about its subject, such as "drained for a reboot". */
    public String predicate(Collection<SystemSpec> systems) {
        return switch (kind) {
            case DRAIN -> "drained";
            case REBOOT -> "drained for a reboot";
            case BAN -> "drained of " + label(systems);
            case MOVE -> "moved to " + server;
            case PAUSE -> "paused";
            case DISABLE -> "disabled";
            case FAILBACK -> "fails back";
            case DRAIN_STEP -> "being drained of " + label(systems);
            case DRILL -> "moved to " + server + " for a drill";
        };
    }

    private String label(Collection<SystemSpec> systems) {
        return systems.stream()
                .filter(it -> it.name().equals(system))
                .map(it -> it.label(group))
                .findFirst()
                .orElse(system);
    }
}
