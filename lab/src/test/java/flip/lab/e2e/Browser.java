package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Headless Chromium on a host of the laboratory, driven by W3C WebDriver. Elements are named by XPath. */
final class Browser implements AutoCloseable {
    private static final int PORT = 9515;

    /** Key of an element's id, as the standard defines it. */
    private static final String ELEMENT = "element-6066-11e4-a52e-4f735466cecf";

    private static final String FIND = "document.evaluate(arguments[0], document).iterateNext()";

    private final Host host;
    private final String session;

    /** Starts the browser, which keeps its files in the folder. */
    Browser(Host host, Path folder) {
        this.host = host;
        Daemon driver = Daemon.start(
                host,
                List.of("chromedriver", "--port=" + PORT),
                Map.of("HOME", folder.toString()),
                folder.resolve("chromedriver.log"));
        if (!driver.awaitLine(Pattern.compile("started successfully"), ClusterExtension.TIMEOUT)) {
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

    void open(String url) {
        post("/url", Map.of("url", url));
    }

    /** Runs the body of a JavaScript function in the page, and returns its result. */
    JsonElement run(String script, String... arguments) {
        return post("/execute/sync", Map.of("script", script, "args", arguments));
    }

    /** Waits until an element shows these texts, in this order. */
    void awaitText(String xpath, String... texts) {
        String script = "return " + FIND + "?.innerText ?? ''";
        await(xpath)
                .atMost(ClusterExtension.TIMEOUT)
                .untilAsserted(() -> assertThat(run(script, xpath).getAsString())
                        .as(() -> "on this page: " + run(script, "//body"))
                        .containsSubsequence(texts));
    }

    /** Clicks an element as soon as it is there, enabled and not covered. */
    void click(String xpath) {
        // On a live page, the element may move or be disabled just before the click.
        run("window.isHit = false; onclick = event => { isHit = event.composedPath().includes(wanted) }");
        await(xpath).atMost(ClusterExtension.TIMEOUT).untilAsserted(() -> {
            run("window.wanted = " + FIND, xpath);
            post(element(xpath) + "/click", Map.of());
            assertThat(run("return window.isHit").getAsBoolean())
                    .as("the click has hit")
                    .isTrue();
        });
    }

    /** Replaces the text of a field. A line feed presses Enter. */
    void type(String xpath, String text) {
        await(xpath).atMost(ClusterExtension.TIMEOUT).untilAsserted(() -> post(element(xpath) + "/clear", Map.of()));
        post(element(xpath) + "/value", Map.of("text", text));
    }

    /** Returns the errors and warnings of the console since the last call. */
    List<JsonElement> consoleErrors() {
        return post("/se/log", Map.of("type", "browser")).getAsJsonArray().asList();
    }

    /** Ends the browser. The driver ends with its host. */
    @Override
    public void close() {
        send("DELETE", session, Map.of());
    }

    private String element(String xpath) {
        JsonElement found = post("/element", Map.of("using", "xpath", "value", xpath));
        return "/element/" + found.getAsJsonObject().get(ELEMENT).getAsString();
    }

    private JsonElement post(String path, Map<String, ?> body) {
        return send("POST", session + path, body);
    }

    private JsonElement send(String method, String path, Map<String, ?> body) {
        HttpURLConnection request = host.namespace().call(() -> connect(method, path));
        try {
            request.getOutputStream().write(new Gson().toJson(body).getBytes(StandardCharsets.UTF_8));
            boolean isOk = request.getResponseCode() == HttpURLConnection.HTTP_OK;
            InputStream in = isOk ? request.getInputStream() : request.getErrorStream();
            String answer = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            assertThat(isOk).as(answer).isTrue();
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
        request.setReadTimeout((int) ClusterExtension.NEVER.toMillis());
        request.connect();
        return request;
    }
}
