package flip.agent.api;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The operations of the management API. Callers wait for each answer, so the event loop of the node must not call. */
public interface AdminService {
    /** Reports the latest snapshot of this server, with its age. Never waits for the node. */
    StatusReport status();

    /** Reports the elections with all paths of this server, and all locks of the cluster. Does not block. */
    ElectionReport elections();

    /**
     * Returns the {@link PlanPreview} for these servers down and those up, as JSON.
     *
     * @throws BadRequestException when an id is no server's, with that id
     */
    String plan(List<String> down, List<String> up);

    /**
     * Encodes the metrics. Never waits for the node.
     *
     * @param accept value of the header {@code Accept}; empty if there is none
     */
    MetricsResponse metrics(String accept);

    /** Returns the recording of this node since its start, which can be replayed. */
    byte[] dump();

    /**
     * Takes an operator's recovery order, and reports its state right after.
     *
     * @param lost voters that are lost for good
     * @param above highest epoch that the operator knows of; 0 for none
     * @throws BadRequestException when an id cannot be a server's
     */
    RecoveryReport recover(List<String> lost, long above);

    /** Reports the state of the latest recovery order. */
    RecoveryReport recovery();

    /** Returns the first events after the one with that id, oldest first. Ask again for more. */
    List<EventRecord> events(long afterId);

    /**
     * Passes each new event to a listener, in the order of the ids. {@link #events} has the event by then. The listener
     * may run on the thread of the node, so it must not block.
     */
    Subscription subscribe(Consumer<EventRecord> listener);

    /** Returns the latest failovers and planned moves, oldest first. */
    List<Failover> failovers();

    /** Returns who has held each address and job since the agent started. */
    List<Timeline> timelines();

    /** Reports the document in force. */
    ConfigReport config();

    /**
     * Explains where a datum belongs.
     *
     * @throws BadRequestException when there is no such system or datum
     */
    Explanation explain(String system, String datum);

    /** Carries out a command, without making the caller wait. It may fail with {@link CommandException}. */
    CompletableFuture<CommandResponse> execute(CommandRequest request, Caller caller);

    /**
     * Returns the latest answer of a command that has answered early. Does not block.
     *
     * @throws CommandException when the command has failed, or this agent does not know it
     */
    CommandResponse operation(String id);

    /** Asks all servers for the ids of their keys, without making the caller wait. */
    CompletableFuture<KeyReport> keys();
}
