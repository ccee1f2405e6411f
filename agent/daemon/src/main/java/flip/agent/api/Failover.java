package flip.agent.api;

import com.google.common.collect.Lists;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.diagnosis.Move;
import flip.systems.failover.FailoverRecord;
import flip.systems.failover.Stage;
import flip.systems.placement.MoveCause;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Move of data from one server to another, planned or not, as the asked server saw it. Times are in UTC, as ISO 8601
 * has it.
 *
 * <p>Each ends with one event {@link EventCode#FAILOVER_ENDED}, which has the fields {@code system}, {@code count},
 * {@code cause}, and {@code gap_ms} if that is known.
 *
 * @param id number that grows with each failover that this server sees
 * @param data ids of the data; at most {@link #MAX_DATA}
 * @param count number of the data
 * @param to empty while no server can take the data
 * @param drain whether the cause is a drain of the former owner. Versions before 2.0 do not write this
 * @param reason the cause in words, such as "web1 is down"
 * @param startedAt when the former owner stopped to serve the data
 * @param endedAt when the new owner had all the data; null while they are on no server. If the gap is not known, the
 *     time of the last known step
 * @param gapMs time between these two; null before the end, and if this server missed a part
 * @param upperBound whether the real downtime was at most {@code gapMs}. Otherwise that is an estimate. Versions before
 *     2.0 do not write this
 * @param quorumLost whether the wait for a quorum has prolonged the downtime
 * @param estimated whether the start or the end of the gap is known only from another server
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
        MoveCause cause,
        boolean drain,
        String reason,
        String startedAt,
        @Nullable String endedAt,
        @Nullable Long gapMs,
        boolean upperBound,
        boolean quorumLost,
        boolean estimated,
        List<Step> steps,
        String advice) {
    /** Most data that a failover names. */
    public static final int MAX_DATA = FailoverRecord.MAX_DATA;

    public Failover {
        Objects.requireNonNull(system, "system");
        Objects.requireNonNull(cause, "cause");
        Objects.requireNonNull(reason, "reason");
        Objects.requireNonNull(advice, "advice");
        startedAt = Instant.parse(startedAt).toString();
        if (data.isEmpty()) {
            throw new IllegalArgumentException("failover " + id + " names no address or job");
        }
        data = List.copyOf(data);
        from = List.copyOf(from);
        to = List.copyOf(to);
        steps = List.copyOf(steps);
    }

    /** The same failover, after this server has lost sight of it. Its gap stays unknown. */
    public Failover abandoned() {
        String last = steps.isEmpty() ? startedAt : steps.get(steps.size() - 1).time();
        return new Failover(
                id,
                system,
                data,
                count,
                from,
                to,
                cause,
                drain,
                reason,
                startedAt,
                last,
                null,
                false,
                quorumLost,
                true,
                steps,
                advice);
    }

    /**
     * Returns this failover as the core knows it.
     *
     * @param origin the time of day at which the core's clock showed zero
     */
    public Move toMove(Instant origin) {
        Function<String, Moment> moment = time -> new Moment(0).plus(Duration.between(origin, Instant.parse(time)));
        return new Move(
                id,
                system,
                cause,
                drain,
                Lists.transform(from, ServerId::new),
                Lists.transform(to, ServerId::new),
                moment.apply(startedAt),
                steps.stream()
                        .filter(it -> it.step() == Stage.AGREED)
                        .map(Step::time)
                        .findFirst()
                        .map(moment),
                Optional.ofNullable(endedAt).map(moment),
                Optional.ofNullable(gapMs).map(Duration::ofMillis));
    }

    /** What moved, for people. */
    public String names() {
        return system + "/" + data.get(0) + (count > 1 ? " and " + (count - 1) + " more" : "");
    }

    /** What moved and why, for people. */
    public String summary() {
        String names = names();
        String source = String.join(" ", from);
        String target = String.join(" ", to);
        if (to.isEmpty()) {
            return names + " left " + source + ", because " + reason + ", and no server can take over";
        }
        if (from.equals(to)) {
            return names
                    + (endedAt == null ? " should come back to " : " came back to ")
                    + target
                    + " after an outage ("
                    + reason
                    + ")";
        }
        String verb = endedAt == null ? " should move" : gapMs == null ? " went" : " moved";
        return names + verb + " from " + source + " to " + target + ", because " + reason;
    }

    /** The gap and how sure it is, for people. */
    public String gapText() {
        if (gapMs == null) {
            return endedAt == null ? "no owner yet" : "this server could not measure the downtime";
        }
        return (steps.stream().anyMatch(it -> it.step() == Stage.LAST_SERVED) ? "not served for " : "no owner for ")
                + downtimeText().orElseThrow();
    }

    /** The length of the gap, such as "up to 2.1 s" or "about 60 ms"; empty if it is not known. */
    public Optional<String> downtimeText() {
        if (gapMs == null) {
            return Optional.empty();
        }
        BigDecimal seconds =
                BigDecimal.valueOf(gapMs, 3).setScale(1, upperBound ? RoundingMode.CEILING : RoundingMode.HALF_UP);
        return Optional.of((upperBound ? "up to " : "about ") + (gapMs < 1000 ? gapMs + " ms" : seconds + " s"));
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
