package flip.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/** The agent's end of one connection. Reads block, so tests need a timeout. */
final class ScriptedAgent implements AutoCloseable {
    private final SocketChannel channel;
    private final BufferedReader reader;

    ScriptedAgent(ServerSocketChannel server) throws IOException {
        channel = server.accept();
        reader = new BufferedReader(Channels.newReader(channel, UTF_8));
    }

    JsonObject next() throws IOException {
        return JsonObject.parse(reader.readLine());
    }

    JsonObject expect(String op) throws IOException {
        JsonObject request = next();
        assertThat(request.text("op")).isEqualTo(op);
        return request;
    }

    /** Sends a line, in which single quotes stand for double ones. */
    void send(String line) throws IOException {
        channel.write(UTF_8.encode(line.replace('\'', '"') + "\n"));
    }

    void permit(JsonObject ping) throws IOException {
        send("{'event':'permit','n':" + ping.number("n") + "}");
    }

    /** Answers a ping with a wait, whose message is its reason. */
    void refuse(JsonObject ping, String reason) throws IOException {
        send("{'event':'wait','n':%s,'reason':'%s','message':'%2$s'}".formatted(ping.number("n"), reason));
    }

    void select(JsonObject join, long token) throws IOException {
        send("{'event':'selected','ref':" + join.number("ref") + ",'token':'" + token + "'}");
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
