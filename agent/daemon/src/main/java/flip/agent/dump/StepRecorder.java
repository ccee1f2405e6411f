package flip.agent.dump;

import flip.agent.dump.DumpFile.Heading;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.systems.World;
import flip.systems.event.Event;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Recorder of the running node: its start, each event, and each call that the node made. The recording can be replayed
 * elsewhere, with whatever went wrong. After a long run the oldest steps are dropped, and the rest can only be read.
 * Thread-safe.
 */
public final class StepRecorder {
    /**
     * Enough for hours of a small cluster, compressed. More would take heap that the agent itself needs: it has 128 MB.
     */
    private static final int MAX_BYTES = 1024 * 1024;

    /** Most heartbeats that wait to be written. One by one, they would cost four times as much. */
    private static final int MAX_UNWRITTEN = 64;

    private final int limitBytes;

    /** Steps that have ended, and are not in the buffer yet. */
    private final List<Step> unwritten = new ArrayList<>();

    private StepBuffer stepBuffer;
    private Optional<NodeStart> nodeStart = Optional.empty();
    private Optional<Step> openStep = Optional.empty();

    /** One event, and the calls that it caused. */
    private record Step(Moment now, Event event, List<WorldCall> calls) {
        /** Whether this is a tick, a ping or an answer. Other steps may take megabytes. */
        boolean isHeartbeat() {
            return calls.size() < MAX_UNWRITTEN
                    && (event instanceof Event.Ticked
                            || (event instanceof Event.Received received
                                    && (received.message().body() instanceof Message.Ping
                                            || received.message().body() instanceof Message.Ack)));
        }
    }

    public StepRecorder() {
        this(MAX_BYTES);
    }

    StepRecorder(int limitBytes) {
        this.limitBytes = limitBytes;
        this.stepBuffer = new StepBuffer(limitBytes);
    }

    /** Starts to record another node, and forgets the former one. */
    public synchronized void nodeStarts(NodeStart another) {
        nodeStart = Optional.of(another);
        unwritten.clear();
        openStep = Optional.empty();
        stepBuffer = new StepBuffer(limitBytes);
    }

    /** Records the beginning of a step, before the node takes it in. So the recording has it even if it never ends. */
    public synchronized void stepBegins(Moment now, Event event) {
        openStep = Optional.of(new Step(now, event, new ArrayList<>()));
    }

    /** Wraps a world, so that the node's calls to it are recorded. */
    public World recorded(World world) {
        return WorldCall.world(call -> {
            record(call);
            call.repeat(world);
        });
    }

    private synchronized void record(WorldCall call) {
        openStep.ifPresent(step -> step.calls().add(call));
    }

    /** Records the end of the step that began last. */
    public synchronized void stepEnded() {
        Step step = openStep.orElseThrow();
        openStep = Optional.empty();
        unwritten.add(step);
        if (!step.isHeartbeat() || unwritten.size() == MAX_UNWRITTEN) {
            flush();
        }
    }

    private void flush() {
        unwritten.forEach(step -> stepBuffer.add(text -> write(text, step)));
        unwritten.clear();
    }

    private void write(PrintWriter out, Step step) {
        Moment from = nodeStart.map(NodeStart::now).orElse(step.now());
        out.print(step.now().since(from).toNanos() + " ");
        DumpLineCodec.write(step.event(), out);
        out.print('\n');
        step.calls().forEach(call -> out.print(DumpFile.CALL_PREFIX + call.line() + "\n"));
    }

    /**
     * Writes the dump.
     *
     * @param version of this flip
     * @param cause why the dump is written
     * @throws IllegalStateException when no node has started
     */
    public synchronized void write(OutputStream out, String version, String cause) throws IOException {
        NodeStart node = nodeStart.orElseThrow(() -> new IllegalStateException("no node has started yet"));
        flush();
        stepBuffer.write(
                out,
                text -> {
                    text.print(DumpFile.FORMAT + "\n");
                    DumpLineCodec.write(new Heading(version, cause, node, stepBuffer.missing()), text);
                    text.print('\n');
                },
                this::tail);
    }

    private void tail(PrintWriter out) {
        long steps = stepBuffer.steps();
        if (openStep.isPresent()) {
            write(out, openStep.get());
            out.print(DumpFile.UNFINISHED + "\n");
            steps++;
        }
        out.print(DumpFile.END + steps + "\n");
    }
}
