package flip.lab.e2e;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Status of an agent and its cluster, from its management socket. */
public record AgentStatus(JsonObject json) {
    private static final String REQUEST = "GET /v1/status HTTP/1.1\r\nHost: lab\r\nConnection: close\r\n\r\n";

    /** Asks the agent behind a socket. Throws if nobody answers. */
    public static AgentStatus ask(Path socket) throws IOException {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.connect(UnixDomainSocketAddress.of(socket));
            channel.write(ByteBuffer.wrap(REQUEST.getBytes(StandardCharsets.US_ASCII)));
            ByteArrayOutputStream answer = new ByteArrayOutputStream();
            ByteBuffer buffer = ByteBuffer.allocate(1 << 14);
            while (channel.read(buffer) >= 0) {
                answer.write(buffer.array(), 0, buffer.position());
                buffer.clear();
            }
            return read(answer.toString(StandardCharsets.UTF_8));
        }
    }

    private static AgentStatus read(String answer) throws IOException {
        int body = answer.indexOf("\r\n\r\n");
        if (!answer.startsWith("HTTP/1.1 200 ") || body < 0) {
            throw new IOException("no status, but: " + answer);
        }
        return new AgentStatus(JsonParser.parseString(answer.substring(body)).getAsJsonObject());
    }

    /** Id of the server. */
    public String server() {
        return json.get("server").getAsString();
    }

    /** The server's verdict on the cluster, such as healthy, degraded or critical. */
    public String verdict() {
        return json.get("health").getAsString();
    }

    /** Time for which the agent has run. */
    public Duration uptime() {
        return Duration.ofMillis(json.getAsJsonObject("agent").get("uptime_ms").getAsLong());
    }

    /** Whether the server has a lease. */
    public boolean leased() {
        return json.getAsJsonObject("lease").get("held").getAsBoolean();
    }

    /** Number of persistent states that wait for the disk. */
    public long promisesBehind() {
        return json.getAsJsonObject("disk").get("behind").getAsLong();
    }

    /** State of a server in the agreed view: up, down, out or unknown. */
    public String stateOf(String server) {
        return json.getAsJsonObject("servers")
                .getAsJsonObject(server)
                .get("state")
                .getAsString();
    }

    /** Version of flip that a server has told; empty if it has not. */
    public String versionOf(String server) {
        return json.getAsJsonObject("servers")
                .getAsJsonObject(server)
                .get("version")
                .getAsString();
    }

    /** State of a datum on this server: down, raising, alive or lowering. */
    public String here(String system, String datum) {
        return json.getAsJsonObject("systems")
                .getAsJsonObject(system)
                .getAsJsonObject("data")
                .getAsJsonObject(datum)
                .get("here")
                .getAsString();
    }

    /** What gives a system its kernel lease on this server: nftables, none, unknown, or empty. */
    public String kernelLease(String system) {
        return json.getAsJsonObject("layers")
                .getAsJsonObject(system)
                .get("kernel_lease")
                .getAsString();
    }

    /** How many more servers may fail. */
    public int failuresTolerated() {
        return json.get("failures_tolerated").getAsInt();
    }

    /** Sentences that say why the server does not call the cluster healthy. */
    public List<String> problems() {
        return sentences("problems");
    }

    /** Sentences that an operator should know, and need not act on. */
    public List<String> warnings() {
        return sentences("warnings");
    }

    public long configurationVersion() {
        return json.get("configuration_version").getAsLong();
    }

    /** The verdict, the lease, the state and version of each server, and all problems and warnings. */
    public String summary() {
        List<String> lines = new ArrayList<>();
        lines.add(verdict() + (leased() ? ", with a lease" : ", without a lease"));
        for (String server : json.getAsJsonObject("servers").keySet()) {
            lines.add("%s is %s, version %s".formatted(server, stateOf(server), versionOf(server)));
        }
        problems().forEach(it -> lines.add("problem: " + it));
        warnings().forEach(it -> lines.add("warning: " + it));
        return String.join("\n    ", lines);
    }

    private List<String> sentences(String kind) {
        return json.getAsJsonArray(kind).asList().stream()
                .map(JsonElement::getAsJsonObject)
                .map(it -> it.get("message").getAsString() + ". "
                        + it.get("remedy").getAsString())
                .toList();
    }

    /** Process id of a driver; 0 if it does not run. */
    public long driverPid(String driver) {
        return json.getAsJsonObject("drivers")
                .getAsJsonObject(driver)
                .get("pid")
                .getAsLong();
    }
}
