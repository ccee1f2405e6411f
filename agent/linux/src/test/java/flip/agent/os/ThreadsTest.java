package flip.agent.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ThreadsTest {
    private final RuntimeException bug = new IllegalStateException("a bug");
    private final Queue<Throwable> reported = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService scheduler = Threads.scheduler("flip-test");

    private boolean fail() {
        throw bug;
    }

    @BeforeEach
    void listen() {
        Threads.setFailureHandler(reported::add);
    }

    @AfterEach
    void stop() {
        scheduler.shutdownNow();
    }

    @Test
    void eachKindOfTaskReportsItsException() {
        Runnable runnable = this::fail;
        Callable<Boolean> callable = this::fail;

        List<Future<?>> futures = List.of(
                scheduler.submit(runnable),
                scheduler.submit(callable),
                Threads.schedule(Duration.ZERO, runnable),
                Threads.POOL.submit(runnable),
                Threads.POOL.submit(callable));
        scheduler.execute(runnable);
        Threads.POOL.execute(runnable);
        Threads.reportIfFails(CompletableFuture.completedFuture(1).thenRun(runnable));

        await().untilAsserted(() -> assertThat(reported).hasSize(8).containsOnly(bug));
        futures.forEach(it -> assertThatThrownBy(it::get).hasCause(bug));
    }

    @Test
    void aPeriodicTaskGoesOn() {
        Future<?> atRate = scheduler.scheduleAtFixedRate(this::fail, 0, 1, TimeUnit.MILLISECONDS);
        Future<?> withDelay = scheduler.scheduleWithFixedDelay(this::fail, 0, 1, TimeUnit.MILLISECONDS);

        await().until(() -> reported.size() > 10);

        assertThat(List.of(atRate, withDelay)).noneMatch(Future::isDone);
        scheduler.shutdownNow();
        await().until(scheduler::isTerminated);
    }

    @Test
    void anExceptionThatTheCallerGetsIsNoBugAndNeitherIsACancellation() {
        CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
        Threads.reportIfFails(cancelled.thenRun(this::fail));

        cancelled.cancel(false);
        assertThatThrownBy(() -> Threads.callWithTimeout(Duration.ofMinutes(1), this::fail))
                .hasCause(bug);

        assertThat(reported).isEmpty();
    }
}
