package flip.membership.protocol;

import java.nio.charset.StandardCharsets;

/**
 * Result of the checks of one server for one system.
 *
 * @param reason why the server is not fit; cut to {@link #MAX_REASON_BYTES}
 * @param standby whether the server leaves the data to the others, unless it is fitter than they
 *     are. For a system that follows an election: whether the server lacks the lock
 */
public record HealthCondition(Fitness fitness, String reason, boolean standby) {
    /** Longest reason, in bytes of UTF-8. */
    public static final int MAX_REASON_BYTES = 240;

    /** Condition of a server that reports nothing. */
    public static final HealthCondition FIT = new HealthCondition(Fitness.FIT, "", false);

    public HealthCondition {
        reason = truncate(reason, MAX_REASON_BYTES);
    }

    /** The same condition with a reason of at most so many bytes. */
    public HealthCondition truncated(int maxBytes) {
        return new HealthCondition(fitness, truncate(reason, maxBytes), standby);
    }

    private static String truncate(String text, int maxBytes) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int end = Math.min(bytes.length, maxBytes);
        while (end < bytes.length && (bytes[end] & 0xc0) == 0x80) {
            end--; // Not within a character.
        }
        return new String(bytes, 0, end, StandardCharsets.UTF_8);
    }

    /** The reason for readers on any server: it names the host that it speaks of. */
    public String reasonOf(ServerId server) {
        return reason.replace("this host", server.value());
    }

    /** Sentence for people. */
    public String sentence(ServerId server, String system) {
        return server
                + switch (fitness) {
                    case FIT -> standby ? " stands by for " : " is fit for ";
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
