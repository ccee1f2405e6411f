package flip.agent.http;

import flip.agent.api.BadRequestException;
import flip.agent.api.EventRecord;
import flip.agent.api.FakeAgent;
import flip.agent.api.MetricsResponse;
import flip.agent.api.RecoveryReport;
import flip.agent.api.Reports;
import flip.agent.api.StatusReport;
import flip.agent.api.StatusReport.Health;
import flip.agent.api.Tokens;
import flip.agent.fuzz.Limits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Fuzz test: for any input the management socket answers in HTTP, or closes the connection. Either happens at once, or
 * after the time limit for silence.
 */
public final class AdminFuzz {
    private static final int BYTES_EACH = 2_000;

    private AdminFuzz() {}

    private record Source() implements FakeAgent {
        @Override
        public StatusReport status() {
            return Reports.of(Health.DEGRADED);
        }

        @Override
        public String plan(List<String> down, List<String> up) {
            if (!down.equals(up)) {
                throw new BadRequestException("down", "no server " + down + up);
            }
            return "{}";
        }

        @Override
        public List<EventRecord> events(long afterId) {
            return List.of();
        }

        @Override
        public MetricsResponse metrics(String accept) {
            return new MetricsResponse("text/plain", ByteBuffer.allocate(0));
        }

        @Override
        public byte[] dump() {
            return new byte[] {31, -117, 8};
        }

        @Override
        public RecoveryReport recover(List<String> lost, long above) {
            return lost.contains("here")
                    ? RecoveryReport.refused("here was heard 5 ms ago")
                    : new RecoveryReport(RecoveryReport.ASKING, "asks " + lost, "", false);
        }

        @Override
        public RecoveryReport recovery() {
            return new RecoveryReport(RecoveryReport.NONE, "", "", false);
        }
    }

    /** Last handler before the socket. */
    private static final class Writes extends ChannelOutboundHandlerAdapter {
        private boolean late;

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // The caller has the promise.
        public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
            late |= !context.channel().isActive() && isOurs(bytes);
            context.write(bytes, promise);
        }

        /**
         * Tells whether the answer is flip's own. Netty itself refuses a body that is too long, even after a last
         * request.
         */
        private static boolean isOurs(Object bytes) {
            return bytes instanceof ByteBuf text
                    && text.toString(StandardCharsets.UTF_8).contains("application/json");
        }
    }

    /** Entry point of the fuzzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        Limits.hold(input, BYTES_EACH, () -> connection(input));
    }

    private static void connection(byte[] input) {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        Writes writes = new Writes();
        channel.pipeline().addLast(writes, Connections.ofSocket(new Source(), () -> Tokens.NONE));
        try {
            int half = input.length / 2;
            came(channel, Unpooled.copiedBuffer(input, 0, half));
            came(channel, Unpooled.copiedBuffer(input, half, input.length - half));
            answered(channel);
            channel.advanceTimeBy(Connections.IDLE_TIMEOUT.toSeconds() + 1, TimeUnit.SECONDS);
            channel.runPendingTasks();
            channel.runScheduledPendingTasks();
            if (channel.isOpen()) {
                throw new AssertionError("the request was never answered");
            }
            if (writes.late) {
                throw new AssertionError("a response was written to a closed connection");
            }
            channel.checkException();
        } finally {
            channel.finishAndReleaseAll();
        }
    }

    private static void came(EmbeddedChannel channel, ByteBuf bytes) {
        if (channel.isOpen()) {
            channel.writeInbound(bytes);
            channel.runPendingTasks();
        } else {
            bytes.release();
        }
    }

    private static void answered(EmbeddedChannel channel) {
        StringBuilder said = new StringBuilder();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            said.append(part.toString(StandardCharsets.UTF_8));
            part.release();
        }
        if (!said.isEmpty() && !said.toString().startsWith("HTTP/1.1 ")) {
            throw new AssertionError("the response is not HTTP: " + said);
        }
        // That would be a problem in the status, at the wish of any client.
        if (said.toString().startsWith("HTTP/1.1 500")) {
            throw new AssertionError("a request counts as a bug: " + said);
        }
    }
}
