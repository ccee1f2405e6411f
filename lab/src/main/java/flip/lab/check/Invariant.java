package flip.lab.check;

import flip.membership.Notice;
import flip.membership.protocol.Fence;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.event.Event;
import flip.systems.event.Passing;
import flip.systems.event.Run;
import flip.systems.status.NodeStatus;
import java.time.Duration;

/**
 * Checker of one invariant of docs/internals/invariants.md. It hears of each event when that happens, and throws a
 * {@link Violation} as soon as the invariant is broken.
 */
public interface Invariant {
    /** A process starts on that server. */
    default void started(ServerId server) {}

    /** The node of that server gave notice of something. */
    default void onNotice(ServerId server, Notice notice) {}

    /** The node handed this message to the network. */
    default void sent(ServerId server, ServerId to, Message message) {}

    /** A persistent state has become durable on that server. */
    default void durable(ServerId server, PersistentState persistentState) {}

    /** A quorum of voters has just now durably accepted a view. */
    default void chosen(ChosenView choice) {}

    /** The node asked for that run in its last step. A driver may begin it later. */
    default void requested(ServerId server, Run run, NodeStatus status) {}

    /** The node hears of the end of a run. */
    default void runEnded(ServerId server, Event.RunEnded end) {}

    /** The node started that run in its last step. */
    default void running(ServerId server, Run run, NodeStatus status) {}

    /** The node installed a view in its last step. */
    default void installed(ServerId server, NodeStatus status) {}

    /** The node heard that another host claims that thing. Its status is given before and after that. */
    default void contested(ServerId server, DatumName datum, NodeStatus before, NodeStatus after) {}

    /** A driver sends the last will of that server, which names that incarnation. */
    default void onLastWill(ServerId server, Incarnation incarnation) {}

    /** The reason why that server could not release its data has been over for the guard. */
    default void exemptionsEnd(ServerId server) {}

    /** The node releases a datum, and lets its driver keep the connections. The moment is on the node's clock. */
    default void suspends(ServerId server, Run run, NodeStatus status, Moment now) {}

    /** The node asks for {@code alive} or {@code linger} of a datum whose connections its driver may have kept. */
    default void resumes(ServerId server, Run run, NodeStatus status, Moment now) {}

    /**
     * An address is found lingering on that server. This is repeated for as long as it does.
     *
     * @param agentWorks whether the agent runs and is not stalled
     * @param disturbedAt time of the last fault of that host, or of its end
     * @param slept total time for which the host has been suspended, and the agent's clock has stood still
     */
    default void stillLingers(
            ServerId server, DatumStep step, boolean agentWorks, Duration disturbedAt, Duration slept) {}

    /** The node has its driver pass the packets of old connections to a former owner, or stop that. */
    default void passes(ServerId server, Passing passing) {}

    /** A run of the fence program has succeeded. */
    default void fenced(Fence fence) {}
}
