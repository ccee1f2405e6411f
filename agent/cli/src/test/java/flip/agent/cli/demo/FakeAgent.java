package flip.agent.cli.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.agent.os.ShellQuoting;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** Program that answers each request with a status that has its name, on its socket and its HTTP port. */
final class FakeAgent {
    private static final String STATUS = """
            {"server": "%s", "quorum": {}, "servers": {}, "systems": {}, "layers": {}}""";

    private FakeAgent() {}

    /** Shell command that runs this program with the arguments {@code agent -n NAME -c FILE}. */
    static String command() {
        return "exec %s -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -cp %s %s \"$3\" \"$5\""
                .formatted(
                        ShellQuoting.quoted(Path.of(System.getProperty("java.home"), "bin", "java")),
                        ShellQuoting.quoted(System.getProperty("java.class.path")),
                        FakeAgent.class.getName());
    }

    public static void main(String[] arguments) throws IOException {
        String status = STATUS.formatted(arguments[0]);
        JsonObject admin = JsonParser.parseString(Files.readString(Path.of(arguments[1])))
                .getAsJsonObject()
                .getAsJsonObject("admin");
        int port = admin.getAsJsonObject("http").get("port").getAsInt();
        ServerSocketChannel http =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(admin.get("socket").getAsString()));
        new Thread(() -> serve(http, status)).start();
        serve(socket, status);
    }

    private static void serve(ServerSocketChannel server, String status) {
        String answer = "HTTP/1.1 200 OK\r\nContent-Length: " + status.length() + "\r\n\r\n" + status;
        while (true) {
            try (SocketChannel client = server.accept()) {
                BufferedReader request = new BufferedReader(Channels.newReader(client, UTF_8));
                if (request.lines().anyMatch(String::isEmpty)) {
                    client.write(UTF_8.encode(answer));
                }
            } catch (IOException | UncheckedIOException e) {
                System.err.println("the client broke off: " + e);
            }
        }
    }
}
