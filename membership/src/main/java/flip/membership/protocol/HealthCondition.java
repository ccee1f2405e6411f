package flip.membership.protocol;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;

/**
 * Result of the checks of one server for one system.
 *
 * @param reason why the server is not fit, or else why it is no primary; cut to {@link #MAX_REASON_BYTES}
 * @param standby whether the server leaves the data to the others, unless it is fitter than they are. For a system that
 *     follows an election: whether the server lacks the lock
 * @param penalty sum of the penalties of an avoided server. It is 0 if a cause has no penalty, or if the server is not
 *     avoided
 * @param role result of the role checks
 * @param flags further facts that placement needs
 */
public record HealthCondition(
        Fitness fitness, String reason, boolean standby, int penalty, ServiceRole role, ImmutableSet<Flag> flags) {
    /** A fact about a server and a system. The order is part of the wire format. */
    public enum Flag {
        /** No route leads out of the interface of an address, apart from those that flip adds. */
        NO_ROUTE,
        /** A health check fails or has begun to, while the host and its links work. */
        CHECK_FAILS,
        /** The data have moved too often. For now they stay on this server, whatever its checks say. */
        HOLD_DOWN_OWNER,
        /** This server has no data, and takes none while another one is the {@link #HOLD_DOWN_OWNER}. */
        HOLD_DOWN_STANDBY,
        /** A configured route cannot be set. Never beside {@link #NO_ROUTE}. */
        UNSET_ROUTE
    }

    /** Highest sum of penalties. */
    public static final int MAX_PENALTY = 32_000;

    /** Longest reason, in bytes of UTF-8. */
    public static final int MAX_REASON_BYTES = 240;

    /** Condition of a server that reports nothing. */
    public static final HealthCondition FIT = new HealthCondition(Fitness.FIT, "", false);

    /** Order by fitness, and then by the weight of the failures. */
    public static final Comparator<HealthCondition> BEST_FIRST =
            Comparator.comparing(HealthCondition::fitness).thenComparingInt(HealthCondition::weight);

    public HealthCondition {
        if (penalty < 0 || penalty > MAX_PENALTY) {
            throw new IllegalArgumentException("a penalty must be from 0 to " + MAX_PENALTY + ", not " + penalty);
        }
        reason = truncate(reason, MAX_REASON_BYTES);
    }

    /** Makes a condition without a penalty or a role. */
    public HealthCondition(Fitness fitness, String reason, boolean standby) {
        this(fitness, reason, standby, 0, ServiceRole.UNKNOWN);
    }

    /** Makes a condition without flags. */
    public HealthCondition(Fitness fitness, String reason, boolean standby, int penalty, ServiceRole role) {
        this(fitness, reason, standby, penalty, role, ImmutableSet.of());
    }

    public HealthCondition withPenalty(int sum) {
        return new HealthCondition(fitness, reason, standby, sum, role, flags);
    }

    /** The same condition with exactly these flags. */
    public HealthCondition withFlags(Iterable<Flag> others) {
        return new HealthCondition(fitness, reason, standby, penalty, role, Sets.immutableEnumSet(others));
    }

    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    /** Weight of the failures; 0 if there are none. A failure without a penalty outweighs any sum. */
    public int weight() {
        if (fitness != Fitness.AVOIDED && fitness != Fitness.UNFIT) {
            return 0;
        }
        return penalty > 0 ? penalty : MAX_PENALTY + 1;
    }

    /** Returns whether data move here from a server in the other condition. A tie moves nothing. */
    public boolean isBetterThan(HealthCondition other) {
        return fitness == other.fitness ? weight() < other.weight() : fitness.isBetterThan(other.fitness);
    }

    /** The same condition with a reason of at most so many bytes. */
    public HealthCondition truncated(int maxBytes) {
        return new HealthCondition(fitness, truncate(reason, maxBytes), standby, penalty, role, flags);
    }

    static String truncate(String text, int maxBytes) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int end = Math.min(bytes.length, maxBytes);
        while (end < bytes.length && (bytes[end] & 0xc0) == 0x80) {
            end--; // Not within a character.
        }
        return new String(bytes, 0, end, StandardCharsets.UTF_8);
    }

    /** The reason for readers on any server: it names the host that it speaks of. */
    public String reasonOf(ServerId server) {
        return reason.replace("this host", server.value()) + (penalty > 0 ? " (total penalty " + penalty + ")" : "");
    }

    /** Sentence for people. */
    public String sentence(ServerId server, String system) {
        return server
                + switch (fitness) {
                    case FIT ->
                        role == ServiceRole.PRIMARY
                                ? " is a primary of "
                                : standby ? " stands by for " : " is fit for ";
                    case FALLING -> " may become unfit for ";
                    case WAITING -> " waits for the failback of ";
                    case AVOIDED -> " is avoided for ";
                    case RISING -> " is not yet fit for ";
                    case UNFIT -> " is unfit for ";
                }
                + system
                + (reason.isEmpty() ? "" : ": " + reasonOf(server));
    }
}
