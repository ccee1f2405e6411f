package flip.agent.control.command;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import flip.agent.api.AdminCommand;
import flip.agent.api.CommandException;
import flip.agent.api.CommandRequest;
import flip.agent.api.CommandResponse;
import flip.agent.os.Threads;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs commands, each on a thread of its own. A long one answers early, and goes on whether or not its client stays.
 * Thread-safe.
 */
final class Operations {
    /** Time after which a command answers with its progress. */
    private static final Duration EARLY_ANSWER_DELAY = Duration.ofSeconds(3);

    /** Most commands that have not answered. Each may have a whole configuration in memory. */
    private static final int MAX_UNANSWERED = 4;

    /** Most commands that run, and most final answers that are kept. */
    private static final int MAX_OPERATIONS = 16;

    /** Time for which a client can fetch a final answer. */
    private static final Duration RETENTION = Duration.ofMinutes(10);

    private final Map<String, Operation> running = new HashMap<>();
    private final Cache<String, Operation> ended = CacheBuilder.newBuilder()
            .maximumSize(MAX_OPERATIONS)
            .expireAfterWrite(RETENTION)
            .build();

    private static final class Operation {
        final String id = UUID.randomUUID().toString();
        final CommandRequest request;
        final CompletableFuture<CommandResponse> first = new CompletableFuture<>();

        // Guarded by the Operations.
        CompletableFuture<CommandResponse> latest = first;
        Optional<CommandResponse> progress = Optional.empty();
        boolean isLong;

        Operation(CommandRequest request) {
            this.request = request;
        }
    }

    /**
     * Starts a command, and returns its first answer. A repeated drain follows the one that runs.
     *
     * @param work reports what it waits for, and returns the final answer
     */
    synchronized CompletableFuture<CommandResponse> start(
            CommandRequest request, Function<Consumer<CommandResponse>, CommandResponse> work) {
        for (Operation other : running.values()) {
            if (request.command() instanceof AdminCommand.Drain && request.equals(other.request)) {
                return other.latest.copy();
            }
        }
        if (running.size() >= MAX_OPERATIONS
                || running.values().stream().filter(it -> !it.first.isDone()).count() >= MAX_UNANSWERED) {
            throw new CommandException(
                    CommandException.REFUSED, running.size() + " commands are under way on this server: try again");
        }
        Operation operation = new Operation(request);
        running.put(operation.id, operation);
        CompletableFuture<CommandResponse> result =
                Threads.supplyAsync(() -> work.apply(progress -> report(operation, progress)));
        Future<?> timer = Threads.schedule(EARLY_ANSWER_DELAY, () -> answerEarly(operation));
        Future<?> _ = result.whenComplete((answer, failure) -> {
            timer.cancel(false);
            end(operation, result);
            if (failure == null) {
                operation.first.complete(answer);
            } else {
                operation.first.completeExceptionally(failure);
            }
        });
        return operation.first.copy();
    }

    private synchronized void report(Operation operation, CommandResponse progress) {
        operation.progress = Optional.of(progress);
        if (operation.isLong) {
            answerEarly(operation);
        }
    }

    private synchronized void answerEarly(Operation operation) {
        operation.isLong = true;
        if (running.containsKey(operation.id) && operation.progress.isPresent()) {
            CommandResponse answer = operation.progress.get().withOperation(operation.id);
            operation.latest = CompletableFuture.completedFuture(answer);
            operation.first.complete(answer);
        }
    }

    private synchronized void end(Operation operation, CompletableFuture<CommandResponse> result) {
        running.remove(operation.id);
        operation.latest = result;
        if (operation.first.isDone()) {
            ended.put(operation.id, operation);
        }
    }

    /** The latest answer of a command that has answered early. Throws what the command has thrown. */
    synchronized CommandResponse latest(String id) {
        Operation operation = running.containsKey(id) ? running.get(id) : ended.getIfPresent(id);
        if (operation == null) {
            throw new CommandException(
                    CommandException.UNKNOWN,
                    "this agent does not know that command, perhaps after a restart: see `flip status`");
        }
        try {
            return operation.latest.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw e;
        }
    }
}
