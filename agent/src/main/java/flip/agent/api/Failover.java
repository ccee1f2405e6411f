package flip.agent.api;

import com.google.gson.annotations.JsonAdapter;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Move of data from one server to another, planned or not, as the asked server saw it. Times are in
 * UTC, as ISO 8601 has it.
 *
 * <p>Each ends with one event {@link EventCode#FAILOVER_ENDED}, which has the fields {@code
 * system}, {@code count}, {@code cause}, and {@code gap_ms} if that is known.
 *
 * @param id number that grows with each failover that this server sees
 * @param data ids of the data; at most {@link #MAX_DATA}
 * @param count number of the data
 * @param to empty while no server can take the data
 * @param reason the cause in words, such as "web1 is down"
 * @param startedAt when the former owner stopped to serve the data
 * @param endedAt when the new owner had all the data; null while they are on nobody
 * @param gapMs time between these two; null before the end, and if this server missed a part
 * @param estimated whether this server could not measure the gap exactly
 * @param steps oldest first
 * @param advice setting that would have made the gap shorter; empty if there is none
 */
public record Failover(
        long id,
        String system,
        List<String> data,
        int count,
        List<String> from,
        List<String> to,
        Cause cause,
        String reason,
        String startedAt,
        @Nullable String endedAt,
        @Nullable Long gapMs,
        boolean estimated,
        List<Step> steps,
        String advice) {
    /** Most data that a failover names. */
    public static final int MAX_DATA = 5000;

    public Failover {
        Objects.requireNonNull(system, "system");
        Objects.requireNonNull(cause, "cause");
        Objects.requireNonNull(reason, "reason");
        Objects.requireNonNull(advice, "advice");
        startedAt = Instant.parse(startedAt).toString();
        data = List.copyOf(data);
        from = List.copyOf(from);
        to = List.copyOf(to);
        steps = List.copyOf(steps);
    }

    /** Why data move. */
    @JsonAdapter(LowerCaseEnums.class)
    public enum Cause {
        /** The owner was voted down. */
        SERVER_DOWN,
        /** The agent of the owner was stopped. */
        SERVER_LEFT,
        /** A health check, interface or driver of the owner failed. */
        UNHEALTHY,
        /** The script, job or check of a datum failed on the owner. */
        DATUM_FAILED,
        /** An operator gave an order, or changed the configuration. */
        ORDER,
        /** A preferred server can hold the data again. */
        FAILBACK,
        /** The data make room for those of another server. */
        REBALANCE;

        /** Returns whether something failed. The other moves are planned. */
        public boolean isFailure() {
            return this == SERVER_DOWN || this == UNHEALTHY || this == DATUM_FAILED;
        }
    }

    /** Kind of a step. */
    @JsonAdapter(LowerCaseEnums.class)
    public enum Stage {
        LAST_HEARD,
        SUSPECTED,
        AGREED,
        FENCED,
        RELEASED,
        ACQUIRED
    }

    /**
     * One point on the time line.
     *
     * @param server subject of the step; empty for {@link Stage#AGREED}
     * @param estimated whether the time is derived, or is that of a later report
     */
    public record Step(Stage step, String time, String server, boolean estimated) {
        public Step {
            Objects.requireNonNull(step, "step");
            time = Instant.parse(time).toString();
        }
    }
}
