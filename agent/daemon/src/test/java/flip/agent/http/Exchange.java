package flip.agent.http;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A response as a plain client sees it. Unlike the JDK's client, this one sends any header. */
public record Exchange(int status, String head, String body) {
    /** Writes a request such as {@code GET /health}. Without another Host, that is localhost. */
    public static String request(String line, String body, String... headers) {
        List<String> lines =
                new ArrayList<>(List.of(line + " HTTP/1.1", "Connection: close", "Content-Length: " + body.length()));
        Collections.addAll(lines, headers);
        if (lines.stream().noneMatch(it -> it.startsWith("Host:"))) {
            lines.add("Host: localhost");
        }
        return String.join("\r\n", lines) + "\r\n\r\n" + body;
    }

    public static Exchange send(SocketAddress server, String line, String body, String... headers) throws IOException {
        try (SocketChannel channel = SocketChannel.open(server)) {
            channel.write(StandardCharsets.UTF_8.encode(request(line, body, headers)));
            return parse(new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    static Exchange parse(String text) {
        int end = text.indexOf("\r\n\r\n");
        return new Exchange(Integer.parseInt(text.substring(9, 12)), text.substring(0, end), text.substring(end + 4));
    }

    public String member(String name) {
        return JsonParser.parseString(body).getAsJsonObject().get(name).getAsString();
    }

    String mediaType() {
        return head.replaceFirst("(?s).*content-type: ([^;\r]*).*", "$1");
    }
}
