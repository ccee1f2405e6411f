package flip.agent.api;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Agent for a test, which overrides the answers that it needs. This agent has joined no cluster, so it refuses all that
 * needs the agreed document. Any other question fails the test.
 */
public interface FakeAgent extends AdminService {
    private static CommandException refusal() {
        return new CommandException(CommandException.REFUSED, "this server has not joined a cluster yet");
    }

    @Override
    default ConfigReport config() {
        throw refusal();
    }

    @Override
    default Explanation explain(String system, String datum) {
        throw refusal();
    }

    @Override
    default CompletableFuture<CommandResponse> execute(CommandRequest request, Caller caller) {
        throw refusal();
    }

    @Override
    default CommandResponse operation(String id) {
        throw refusal();
    }

    @Override
    default CompletableFuture<KeyReport> keys() {
        throw refusal();
    }

    @Override
    default List<EventRecord> events(long afterId) {
        return List.of();
    }

    @Override
    default StatusReport status() {
        throw new AssertionError("nobody asks for the status");
    }

    @Override
    default ElectionReport elections() {
        return status().elections();
    }

    @Override
    default String plan(List<String> down, List<String> up) {
        throw new AssertionError("nobody asks for a plan");
    }

    @Override
    default MetricsResponse metrics(String accept) {
        throw new UnsupportedOperationException();
    }

    @Override
    default byte[] dump() {
        throw new AssertionError("nobody asks for a dump");
    }

    @Override
    default RecoveryReport recover(List<String> lost, long above) {
        throw new AssertionError("nobody asks for a recovery");
    }

    @Override
    default RecoveryReport recovery() {
        throw new AssertionError("nobody asks for a recovery");
    }

    @Override
    default Subscription subscribe(Consumer<EventRecord> listener) {
        return () -> {};
    }

    @Override
    default List<Failover> failovers() {
        return List.of();
    }

    @Override
    default List<Timeline> timelines() {
        return List.of();
    }
}
