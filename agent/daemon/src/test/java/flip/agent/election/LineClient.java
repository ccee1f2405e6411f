package flip.agent.election;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Optional;

/** A blocking connection to the election socket. A test that uses it needs a timeout. */
public final class LineClient implements AutoCloseable {
    private final SocketChannel socket;
    private final BufferedReader reader;

    public LineClient(Path path) throws IOException {
        socket = SocketChannel.open(UnixDomainSocketAddress.of(path));
        reader = new BufferedReader(Channels.newReader(socket, UTF_8));
    }

    /** Sends lines in one write. Single quotes stand for double ones, here and in the answers. */
    public LineClient send(String lines) throws IOException {
        socket.write(UTF_8.encode(lines.replace("'", "\"") + "\n"));
        return this;
    }

    public String next() throws IOException {
        return Optional.ofNullable(reader.readLine())
                .orElseThrow(EOFException::new)
                .replace("\"", "'");
    }

    /** Skips to the next event of that kind. */
    public String next(String event) throws IOException {
        String line = next();
        while (!line.startsWith("{'event':'" + event)) {
            line = next();
        }
        return line;
    }

    public String ping() throws IOException {
        return send("{'op':'ping','n':1}").next();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
