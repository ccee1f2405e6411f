package flip.agent.cli.common;

import static java.util.concurrent.TimeUnit.SECONDS;
import static java.util.stream.Collectors.joining;

import com.google.common.primitives.Bytes;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import flip.agent.api.StatusReport;
import flip.agent.os.FileAccess;
import flip.agent.os.TextSanitizer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import jdk.net.ExtendedSocketOptions;
import picocli.CommandLine.Option;

/**
 * Sends requests to an agent, by its management socket or by its URL. It needs only the JDK for that, to start fast.
 */
public final class AdminClient {
    private static final Path FOLDER = Path.of("/run/flip");

    /** The socket of an agent that runs as root, unless its configuration names another. */
    private static final Path DEFAULT_SOCKET = FOLDER.resolve("flip.sock");

    private static final byte[] END_OF_HEAD = "\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.1 (\\d{3}) ");

    /** Time after which a silent agent counts as hung. */
    private static final long TIMEOUT_SECONDS = 5;

    /** Timeout of a request in which other servers take part. It is longer than the agent's own timeout. */
    private static final long SLOW_TIMEOUT_SECONDS = 30;

    static final int MAX_ANSWER_BYTES = 16 << 20;

    @Option(
            names = {"-s", "--socket"},
            paramLabel = "SOCKET",
            description = "The agent's management socket. Default: FLIP_SOCKET, or else /run/flip/flip.sock.")
    private Optional<Path> socket = Optional.empty();

    @Option(
            names = {"-u", "--url"},
            paramLabel = "URL",
            description = "Connect to the agent at this URL instead. Default: FLIP_URL.")
    private Optional<String> url = Optional.empty();

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "The file with the token for --url. Default: FLIP_TOKEN_FILE.")
    private Optional<Path> tokenFile = Optional.empty();

    @Option(
            names = "--ca-file",
            paramLabel = "FILE",
            description = "Trust only this CA for --url. Default: FLIP_CA_FILE.")
    private Optional<Path> caFile = Optional.empty();

    private Optional<RemoteAgent> remote = Optional.empty();

    /** User of the agent that answered last. */
    private String agentUser = "";

    /** A client for the only agent on this host, unless the command line names another. */
    public AdminClient() {}

    public AdminClient(Path socket) {
        this.socket = Optional.of(socket);
    }

    /** An answer of the agent. */
    public static final class Response {
        private final int status;
        private final byte[] bytes;

        Response(int status, byte[] bytes) {
            this.status = status;
            this.bytes = bytes;
        }

        public boolean isOk() {
            return status == 200;
        }

        /** Whether the agent has begun to do what was asked for. */
        public boolean isAccepted() {
            return status == 202;
        }

        /** Returns whether the request was right, but the state of the cluster does not allow it. */
        public boolean isConflict() {
            return status == 409;
        }

        /** Returns whether the agent cannot tell what has happened: it lost its quorum on the way, or has failed. */
        public boolean isUnknown() {
            return status >= 500;
        }

        /** The JSON of the answer, in which all control characters are escaped. */
        public String body() {
            return TextSanitizer.printableJson(new String(bytes, StandardCharsets.UTF_8));
        }

        /**
         * The answer, as a function reads it from its JSON. Any text may come from another server, so none has a
         * control character. Only a configuration stays as it is: it may be saved.
         */
        public <T> T as(Function<String, T> fromJson) throws CliException {
            if (!isOk()) {
                throw new CliException(
                        ExitCode.NO_AGENT,
                        (status < 500 ? "refused: " : "the agent could not report its state: ") + errorMessage(),
                        status >= 500);
            }
            try {
                String json = body();
                // JSON escapes each control character, so an answer without a backslash needs no cleaning.
                return fromJson.apply(
                        json.contains("\\")
                                ? printable(JsonParser.parseString(json), true).toString()
                                : json);
            } catch (JsonParseException e) {
                throw new CliException(
                        ExitCode.NO_AGENT, "the agent runs a different version of flip: " + e.getMessage());
            }
        }

        private static JsonElement printable(JsonElement value, boolean isRoot) {
            if (value instanceof JsonObject members) {
                JsonObject clean = new JsonObject();
                for (Map.Entry<String, JsonElement> member : members.entrySet()) {
                    boolean isConfiguration = isRoot
                            && member.getKey().equals("configuration")
                            && member.getValue().isJsonObject();
                    clean.add(
                            TextSanitizer.printable(member.getKey()),
                            isConfiguration ? member.getValue() : printable(member.getValue(), false));
                }
                return clean;
            }
            if (value instanceof JsonArray items) {
                items.asList().replaceAll(item -> printable(item, false));
            }
            return value instanceof JsonPrimitive text && text.isString()
                    ? new JsonPrimitive(TextSanitizer.printable(text.getAsString()))
                    : value;
        }

        public void writeTo(OutputStream out) throws IOException {
            out.write(bytes);
        }

        /** The message of an error response. It may quote names from other servers. */
        public String errorMessage() {
            return TextSanitizer.printable(message()) + (status == 401 ? "; pass it with --token-file" : "");
        }

        private String message() {
            String body = body();
            try {
                JsonElement message =
                        JsonParser.parseString(body).getAsJsonObject().get("detail");
                return message == null ? body.strip() : message.getAsString();
            } catch (JsonParseException | IllegalStateException e) {
                return body.strip();
            }
        }
    }

    /** The socket that was named, or the one in FLIP_SOCKET, or the only one on this host. */
    private Path socket() throws CliException {
        Optional<Path> named = socket.or(
                        () -> Optional.ofNullable(System.getenv("FLIP_SOCKET")).map(Path::of))
                .filter(path -> !path.toString().isEmpty());
        if (named.isPresent() || Files.exists(DEFAULT_SOCKET)) {
            return named.orElse(DEFAULT_SOCKET);
        }
        List<Path> namedSockets = namedSockets();
        if (namedSockets.size() > 1) {
            throw new CliException(
                    ExitCode.NO_AGENT,
                    "several agents are on this host; name the socket of one with -s: "
                            + namedSockets.stream().map(Path::toString).collect(joining(", ")),
                    false);
        }
        return namedSockets.isEmpty() ? DEFAULT_SOCKET : namedSockets.get(0);
    }

    /** The sockets of agents that share a host. Each has the id of its server as its name. */
    @SuppressWarnings("MixedMutabilityReturnType")
    private static List<Path> namedSockets() {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> sockets = Files.newDirectoryStream(FOLDER, "*.sock")) {
            sockets.forEach(found::add);
        } catch (IOException | DirectoryIteratorException e) {
            return List.of(); // There is no such folder, or this user may not read it.
        }
        found.sort(null);
        return found;
    }

    public StatusReport status() throws CliException {
        return get("/v1/status").as(StatusReport::fromJson);
    }

    public Response get(String path) throws CliException {
        return send("GET", path, "");
    }

    /** Fails unless the last answer came from root, or from this user. Anybody can play an agent. */
    public void requireTrustedAgent() throws CliException {
        if (remote.isPresent()) {
            throw new CliException(
                    ExitCode.FAILED, "this command works only over the management socket, not with a URL");
        }
        if (!agentUser.equals("root") && !agentUser.equals(System.getProperty("user.name"))) {
            throw new CliException(
                    ExitCode.FAILED, "the agent at " + socket() + " runs as " + agentUser + ": do this as that user");
        }
        // The kernel names who opened a socket. That user may have handed it to another.
        Optional<FileAccess> open = FileAccess.findUnsafePart(socket(), Path.of("/"));
        if (open.isPresent() || !Files.exists(socket())) {
            throw new CliException(
                    ExitCode.FAILED,
                    "another user can replace "
                            + socket()
                            + open.map(it -> ": if the agent is yours, run `" + it.remedy() + "`")
                                    .orElse(""));
        }
    }

    /** Asks the agent to do something. The body is JSON. */
    public Response post(String path, String json) throws CliException {
        return send("POST", path, json);
    }

    private Response send(String method, String path, String body) throws CliException {
        boolean isSlow = path.equals("/v1/orders") || path.equals("/v1/keys");
        long timeoutSeconds = isSlow ? SLOW_TIMEOUT_SECONDS : TIMEOUT_SECONDS;
        if (remote.isEmpty()) {
            remote = remoteAgent();
        }
        if (remote.isPresent()) {
            return remote.get().send(method, path, body, Duration.ofSeconds(timeoutSeconds));
        }
        String head = method + " " + path + " HTTP/1.1\r\nHost: flip\r\nConnection: close\r\n";
        int length = body.getBytes(StandardCharsets.UTF_8).length;
        return sendToSocket(
                head + "Content-Length: " + length + "\r\n\r\n" + body, timeoutSeconds, method.equals("POST"));
    }

    /** Options count before variables, and FLIP_SOCKET before FLIP_URL. */
    private Optional<RemoteAgent> remoteAgent() throws CliException {
        if (url.isPresent() && socket.isPresent()) {
            throw new CliException(ExitCode.USAGE, "name the agent with -s or with -u, not both");
        }
        boolean hasSocket = socket.isPresent() || variable("FLIP_SOCKET").isPresent();
        Optional<String> chosen = url.or(() -> variable("FLIP_URL").filter(it -> !hasSocket));
        if (chosen.isPresent()) {
            return Optional.of(new RemoteAgent(
                    chosen.get(),
                    tokenFile.or(() -> variable("FLIP_TOKEN_FILE").map(Path::of)),
                    caFile.or(() -> variable("FLIP_CA_FILE").map(Path::of))));
        }
        if (tokenFile.isPresent() || caFile.isPresent()) {
            throw new CliException(ExitCode.USAGE, "--token-file and --ca-file need -u URL");
        }
        return Optional.empty();
    }

    private static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(it -> !it.isEmpty());
    }

    private Response sendToSocket(String request, long timeoutSeconds, boolean isCommand) throws CliException {
        Path path = socket();
        boolean sent = false;
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            CompletableFuture.delayedExecutor(timeoutSeconds, SECONDS).execute(() -> close(channel));
            channel.connect(UnixDomainSocketAddress.of(path));
            agentUser =
                    channel.getOption(ExtendedSocketOptions.SO_PEERCRED).user().getName();
            channel.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.UTF_8)));
            sent = true;
            return answer(Channels.newInputStream(channel).readNBytes(MAX_ANSWER_BYTES));
        } catch (AsynchronousCloseException e) {
            throw sent && isCommand
                    ? unanswered("waited " + timeoutSeconds + " s")
                    : noAgent(path, "no answer for " + timeoutSeconds + " s");
        } catch (IOException e) {
            throw sent && isCommand
                    ? unanswered("the connection ended")
                    : noAgent(path, String.valueOf(e.getMessage()));
        }
    }

    private static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            throw new AssertionError("closing a socket", e);
        }
    }

    /** The error for a command that was sent, and may have begun. */
    static CliException unanswered(String reason) {
        return new CliException(
                ExitCode.UNFINISHED,
                "the agent has not answered ("
                        + reason
                        + "), but the command may have started: check `flip status` on another server");
    }

    private static CliException noAgent(Path socket, String reason) {
        // A folder that this user may not read hides whether the socket is there.
        boolean isForbidden = !Files.notExists(socket) && !Files.isWritable(socket);
        String what = isForbidden
                ? "user " + System.getProperty("user.name") + " may not use it"
                : Files.exists(socket) ? reason : "there is no such socket";
        String remedy = isForbidden
                ? "do this as root, or as the user that the agent runs as"
                : "run `systemctl restart flip`, which also replaces a hung agent, or start one with"
                        + " `flip agent`; if it has ended by itself, `journalctl -u flip` says why;"
                        + " if it uses another socket, name that with -s";
        String fault = isForbidden ? "permission denied for the agent's socket " : "no agent answers at ";
        return new CliException(ExitCode.NO_AGENT, fault + socket + " (" + what + "): " + remedy, !isForbidden);
    }

    private static Response answer(byte[] all) throws IOException {
        int headEnd = Math.max(0, Bytes.indexOf(all, END_OF_HEAD));
        Matcher status = STATUS.matcher(new String(all, 0, headEnd, StandardCharsets.US_ASCII));
        if (!status.lookingAt()) {
            throw new IOException("the answer is not from an agent");
        }
        return new Response(
                Integer.parseInt(status.group(1)), Arrays.copyOfRange(all, headEnd + END_OF_HEAD.length, all.length));
    }
}
