package flip.agent.http;

import com.google.common.net.InetAddresses;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A connection from any address, whose clock the test moves. */
final class FakeConnection extends EmbeddedChannel {
    private final InetSocketAddress peer;

    FakeConnection(Connections connections, String ip) {
        peer = new InetSocketAddress(InetAddresses.forString(ip), 50_000);
        freezeTime();
        pipeline().addLast(connections);
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return peer;
    }

    /** Sends text, and returns what has come back. */
    String send(String text) {
        writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
        return pass(Duration.ZERO);
    }

    /** Lets time pass, and returns what has come back. */
    String pass(Duration time) {
        advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
        runPendingTasks();
        StringBuilder received = new StringBuilder();
        for (ByteBuf part = readOutbound(); part != null; part = readOutbound()) {
            received.append(part.toString(StandardCharsets.UTF_8));
            part.release();
        }
        return received.toString();
    }

    void setReading(boolean isReading) {
        unsafe().outboundBuffer().setUserDefinedWritability(1, isReading);
        runPendingTasks();
    }
}
