package flip.agent.election;

import flip.agent.os.Threads;
import flip.membership.protocol.Moment;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoRegistration;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.nio.NioSelectableChannelIoHandle;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The thread {@code flip-elect}. After the first exception it runs nothing more. Netty alone would log the exception,
 * and go on with an elector that took half a step.
 */
// Each task reports its own failure.
@SuppressWarnings("FutureReturnValueIgnored")
final class ElectionLoop implements Executor {
    /** E4: the agent ends even if this thread hangs. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(100);

    private final IoEventLoop loop;
    private final Consumer<Throwable> onFatalError;
    private volatile boolean stopped;

    ElectionLoop(Consumer<Throwable> onFatalError) {
        this.onFatalError = onFatalError;
        loop = new MultiThreadIoEventLoopGroup(1, Threads.factory("flip-elect"), NioIoHandler.newFactory()).next();
        // Without any timer, Netty wakes every second.
        loop.scheduleAtFixedRate(() -> {}, 1, 1, TimeUnit.DAYS);
    }

    static Moment now() {
        return new Moment(System.nanoTime());
    }

    /** Queues a task, or drops it if the loop has stopped. Any thread may call this. */
    @Override
    public void execute(Runnable task) {
        try {
            loop.execute(() -> guarded(task));
        } catch (RejectedExecutionException e) {
            if (!stopped) {
                throw e;
            }
        }
    }

    /** Calls a handler while a socket is ready for what the registration asks. Only on the loop. */
    @SuppressWarnings("try") // Netty closes the handle, and no try block.
    IoRegistration register(SelectableChannel socket, Consumer<SelectionKey> handler) {
        return loop.register(new NioSelectableChannelIoHandle<>(socket) {
                    @Override
                    protected void handle(SelectableChannel ready, SelectionKey key) {
                        guarded(() -> handler.accept(key));
                    }
                })
                .syncUninterruptibly()
                .getNow();
    }

    Timer newTimer(Runnable task) {
        return new Timer(task);
    }

    /** Runs a last task, and ends the thread. */
    void close(Runnable last) {
        if (!loop.isShuttingDown()) {
            loop.submit(() -> guarded(last)).awaitUninterruptibly(CLOSE_TIMEOUT.toMillis());
            stopped = true;
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    private void guarded(Runnable task) {
        try {
            if (!stopped) {
                task.run();
            }
        } catch (RuntimeException | Error e) {
            // A task that outlasts the close finds the loop shut down.
            if (!(stopped && e instanceof RejectedExecutionException)) {
                stopped = true;
                onFatalError.accept(e);
            }
        }
    }

    /** A task that is scheduled at most once at a time. Only on the loop. */
    final class Timer {
        private final Runnable task;
        private Future<?> scheduled = loop.newSucceededFuture(null);
        private Moment dueAt = Moment.FOREVER;

        private Timer(Runnable task) {
            this.task = task;
        }

        /** Schedules the task, unless it is due sooner anyway. */
        void runBy(Moment deadline) {
            if (deadline.isBefore(dueAt)) {
                scheduled.cancel(false);
                dueAt = deadline;
                // Rounded up, because Netty spins through a fraction of a millisecond.
                long millis = deadline.since(now()).plusMillis(1).minusNanos(1).toMillis();
                scheduled = loop.schedule(this::run, Math.max(0, millis), TimeUnit.MILLISECONDS);
            }
        }

        void cancel() {
            scheduled.cancel(false);
            dueAt = Moment.FOREVER;
        }

        private void run() {
            dueAt = Moment.FOREVER;
            guarded(task);
        }
    }
}
