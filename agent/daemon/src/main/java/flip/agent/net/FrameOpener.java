package flip.agent.net;

import flip.agent.net.PayloadReceiver.Transport;
import flip.agent.os.Threads;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Opens frames on a thread of its own. A megabyte takes 50 ms, also a forged one, and the event loop may have a lease
 * to end meanwhile (I3). The loop gets a few frames in each of its turns. Only on the event loop.
 */
final class FrameOpener {
    /** Memory of the frames that wait: from all servers together, and from all strangers. */
    static final int MAX_WAITING_BYTES = 2 * Sealer.MAX_FRAME_BYTES;

    /** Least weight of a frame. It bounds the number of short ones. */
    private static final int MIN_BYTES = 4096;

    /** Frames are opened together until they weigh this much. */
    private static final int BATCH_BYTES = 64 * 1024;

    private final Executor loop;
    private final PacketHandler packetHandler;
    private final Deque<Frame> ofServers = new ArrayDeque<>();
    private final Deque<Frame> ofStrangers = new ArrayDeque<>();
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(1),
            Threads.factory("flip-frames"),
            new ThreadPoolExecutor.DiscardPolicy()); // A task is rejected only after close().

    /** Only the thread of the frames calls it. */
    private Opener opener;

    private boolean busy;

    @SuppressWarnings("ArrayRecordComponent") // Never compared, and too long to copy.
    private record Frame(InetSocketAddress from, byte[] sealed) {
        int weightBytes() {
            return Math.max(MIN_BYTES, sealed.length);
        }
    }

    FrameOpener(Executor loop, KeyRing keys, PacketHandler packetHandler) {
        this.loop = loop;
        this.opener = new Opener(keys);
        this.packetHandler = packetHandler;
        thread.prestartCoreThread(); // Later the host may have no thread left.
    }

    /** Opens with these keys from now on, also the frames that have arrived before. */
    void use(KeyRing keys) {
        opener = new Opener(keys);
    }

    /** Takes a complete frame. Returns false if too many wait already. */
    boolean offer(InetSocketAddress from, boolean ofServer, byte[] sealed) {
        Deque<Frame> waiting = ofServer ? ofServers : ofStrangers;
        Frame frame = new Frame(from, sealed);
        if (waiting.stream().mapToInt(Frame::weightBytes).sum() + frame.weightBytes() > MAX_WAITING_BYTES) {
            return false;
        }
        waiting.add(frame);
        if (!busy) {
            open(nextBatch());
        }
        return true;
    }

    /** Drops the frames that wait, and ends the thread. Any thread may call this. */
    void close() {
        thread.shutdown();
    }

    /** Servers come first. */
    private List<Frame> nextBatch() {
        Deque<Frame> waiting = ofServers.isEmpty() ? ofStrangers : ofServers;
        List<Frame> batch = new ArrayList<>();
        int bytes = 0;
        while (bytes < BATCH_BYTES && !waiting.isEmpty()) {
            bytes += waiting.element().weightBytes();
            batch.add(waiting.remove());
        }
        return batch;
    }

    private void open(List<Frame> batch) {
        busy = !batch.isEmpty();
        if (!busy) {
            return;
        }
        Opener used = opener;
        thread.execute(() -> runOnLoop(opened(batch, used)));
    }

    /** Runs on the thread of the frames. Returns the task that remains for the event loop. */
    private Runnable opened(List<Frame> batch, Opener used) {
        try {
            List<OpenResult> results = batch.stream()
                    .map(it -> used.open(it.sealed(), Sealer.MAX_FRAME_BYTES))
                    .toList();
            return () -> deliver(batch, results, used);
        } catch (RuntimeException | Error fault) {
            return () -> {
                throw fault; // A fault on the event loop stops the agent.
            };
        }
    }

    private void runOnLoop(Runnable task) {
        try {
            loop.execute(PacketHandler.guarded(task));
        } catch (RejectedExecutionException loopHasEnded) {
            close();
        }
    }

    private void deliver(List<Frame> batch, List<OpenResult> results, Opener used) {
        for (int at = 0; at < batch.size() && !thread.isShutdown(); at++) {
            if (used != opener) { // A removed key must open nothing more.
                open(batch.subList(at, batch.size()));
                return;
            }
            packetHandler.opened(batch.get(at).from(), Transport.CONNECTION, results.get(at));
        }
        open(nextBatch());
    }
}
