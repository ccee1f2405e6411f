package flip.agent.dump;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Latest steps of a node as text, in a limited number of bytes. The text is kept in pieces, each compressed by itself,
 * and the oldest piece goes first. The pieces in a row are a valid gzip file.
 */
final class StepBuffer {
    /** Size of a piece. A larger one compresses better, but drops more steps at once. */
    private static final int PIECE_BYTES = 16 * 1024;

    private final int limitBytes;
    private final Deque<ClosedPiece> closed = new ArrayDeque<>();
    private OpenPiece open = new OpenPiece();
    private int closedBytes;
    private long missing;

    /** A piece that still takes text. */
    private static final class OpenPiece {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private final PrintWriter text;
        private long steps;

        OpenPiece() {
            try {
                text = new PrintWriter(new OutputStreamWriter(new FastGzip(bytes), StandardCharsets.UTF_8));
            } catch (IOException e) {
                throw new UncheckedIOException("in memory", e);
            }
        }
    }

    /**
     * Gzip at its fastest level, because the event loop waits for it. A configuration of 500 KB takes up to 30 ms, but
     * 230 ms at the usual level. A stranger may repeat such a message.
     */
    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream out) throws IOException {
            super(out);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }

    /** Piece that is complete. It keeps no writer, whose buffers are larger than a short piece. */
    private record ClosedPiece(ByteArrayOutputStream bytes, long steps) {}

    StepBuffer(int limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Adds one step. */
    void add(Consumer<PrintWriter> step) {
        step.accept(open.text);
        open.steps++;
        if (open.bytes.size() >= PIECE_BYTES) {
            close();
        }
    }

    private void close() {
        if (open.steps == 0) {
            return;
        }
        open.text.close();
        closed.addLast(new ClosedPiece(open.bytes, open.steps));
        closedBytes += open.bytes.size();
        open = new OpenPiece();
        while (closedBytes > limitBytes) {
            ClosedPiece oldest = closed.removeFirst();
            closedBytes -= oldest.bytes.size();
            missing += oldest.steps;
        }
    }

    /** Number of steps that were dropped. */
    long missing() {
        return missing;
    }

    /** Number of steps that are kept. */
    long steps() {
        return closed.stream().mapToLong(piece -> piece.steps).sum() + open.steps;
    }

    /** Writes all steps, between these other texts. */
    void write(OutputStream out, Consumer<PrintWriter> before, Consumer<PrintWriter> after) throws IOException {
        close();
        compressed(before).writeTo(out);
        for (ClosedPiece piece : closed) {
            piece.bytes.writeTo(out);
        }
        compressed(after).writeTo(out);
    }

    private static ByteArrayOutputStream compressed(Consumer<PrintWriter> text) {
        OpenPiece piece = new OpenPiece();
        text.accept(piece.text);
        piece.text.close();
        return piece.bytes;
    }
}
