package flip.lab.e2e;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** A session of headless Chromium on a host of the laboratory, driven by the W3C protocol WebDriver. */
public final class WebDriver implements AutoCloseable {
    private static final int PORT = 9515;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** The browser has answered with an error, for example because an element is not there yet. */
    public static final class Refused extends IllegalStateException {
        private static final long serialVersionUID = 1;

        Refused(String answer) {
            super(answer);
        }
    }

    private final Host host;
    private final String session;

    /** Starts the browser, which keeps its files in the folder. */
    public WebDriver(Host host, Path folder) {
        this.host = host;
        Daemon driver = Daemon.start(
                host,
                List.of("chromedriver", "--port=" + PORT),
                Map.of("HOME", folder.toString()),
                folder.resolve("chromedriver.log"));
        if (!driver.awaitLine(Pattern.compile("started successfully"), TIMEOUT)) {
            throw new IllegalStateException("chromedriver does not start: " + driver.lines());
        }
        // The laboratory needs root, and Chromium has no sandbox for root.
        List<String> arguments = List.of(
                "--headless",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--no-proxy-server",
                "--window-size=1280,1600",
                "--user-data-dir=" + folder.resolve("chromium"));
        var capabilities = Map.of("goog:chromeOptions", Map.of("args", arguments));
        JsonElement created = send("POST", "/session", Map.of("capabilities", Map.of("alwaysMatch", capabilities)));
        session = "/session/" + created.getAsJsonObject().get("sessionId").getAsString();
    }

    public void open(String url) {
        post("/url", Map.of("url", url));
    }

    /** Runs the body of a JavaScript function in the page, and returns its result. */
    public JsonElement run(String script, String... arguments) {
        return post("/execute/sync", Map.of("script", script, "args", arguments));
    }

    /** Ends the browser. The driver ends with its host. */
    @Override
    public void close() {
        send("DELETE", session, Map.of());
    }

    /** Sends a command of the session, and returns its result. */
    public JsonElement post(String path, Map<String, ?> body) {
        return send("POST", session + path, body);
    }

    private JsonElement send(String method, String path, Map<String, ?> body) {
        HttpURLConnection request = host.namespace().call(() -> connect(method, path));
        try {
            request.getOutputStream().write(new Gson().toJson(body).getBytes(StandardCharsets.UTF_8));
            boolean isOk = request.getResponseCode() == HttpURLConnection.HTTP_OK;
            InputStream in = isOk ? request.getInputStream() : request.getErrorStream();
            String answer = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            if (!isOk) {
                throw new Refused(answer);
            }
            return JsonParser.parseString(answer).getAsJsonObject().get("value");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            request.disconnect();
        }
    }

    private static HttpURLConnection connect(String method, String path) throws IOException {
        var request = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + PORT + path).toURL().openConnection(Proxy.NO_PROXY);
        request.setRequestMethod(method);
        request.setDoOutput(true);
        request.setReadTimeout((int) TIMEOUT.toMillis());
        request.connect();
        return request;
    }
}
