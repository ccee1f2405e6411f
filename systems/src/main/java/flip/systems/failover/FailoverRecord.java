package flip.systems.failover;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.MoveCause;
import java.time.Duration;
import java.util.Optional;

/**
 * A move of data from one server to another, planned or not, as this server has seen it so far.
 *
 * @param id number that grows with each failover that this server sees
 * @param document configuration in force, to whose settings any advice refers
 * @param data ids of the first {@link #MAX_DATA} data
 * @param count number of all the data
 * @param to empty while no server can take the data
 * @param isDrain whether the cause is a drain of the former owner
 * @param reason the words of the notice that assigned the data; empty if the views do not show the cause
 * @param failedDriver name of the former owner's driver, if its failure is the cause
 * @param startedAt when the former owner stopped serving
 * @param downtime from then until the new owner had all the data; empty unless the move has {@link State#ENDED}, and if
 *     this server cannot tell when the outage began
 * @param isEstimated whether the start or the end of the downtime is known only from another server
 * @param steps oldest first
 * @param stall length of this server's stall, if the delay is {@link Delay#STALL}
 */
public record FailoverRecord(
        long id,
        State state,
        ClusterSpec document,
        SystemSpec system,
        ImmutableList<String> data,
        int count,
        ServerId from,
        ImmutableList<ServerId> to,
        MoveCause cause,
        boolean isDrain,
        Optional<String> reason,
        Optional<String> failedDriver,
        Moment startedAt,
        Optional<Downtime> downtime,
        boolean isEstimated,
        ImmutableList<Step> steps,
        Delay delay,
        Duration stall) {
    /** Most data that a failover names. */
    public static final int MAX_DATA = 1000;

    /** How far a failover has come. */
    public enum State {
        /** The data are on their way, or wait for a server. */
        OPEN,
        /** The new owner has all the data. */
        ENDED,
        /** This server has lost sight of the data, so their downtime stays unknown. */
        ABANDONED
    }

    /**
     * One point on the timeline.
     *
     * @param server subject of the step; empty for {@link Stage#AGREED}
     * @param isEstimated whether the time is derived, or is that of a later report
     */
    public record Step(Stage stage, Moment time, Optional<ServerId> server, boolean isEstimated) {}

    /** Returns when the new owner had all the data, if the move has {@link State#ENDED}. */
    public Optional<Moment> endedAt() {
        return steps.stream()
                .filter(it -> it.stage() == Stage.ACQUIRED)
                .map(Step::time)
                .findFirst();
    }
}
