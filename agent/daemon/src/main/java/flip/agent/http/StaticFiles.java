package flip.agent.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves files from the jar. */
final class StaticFiles {
    /** No segment begins with a dot, so no name leaves its folder. */
    private static final Pattern NAME = Pattern.compile("(?:[\\w-]+/){1,3}\\w[\\w.-]*\\.(\\w+)");

    private static final Map<String, String> TYPES = Map.of(
            "html",
            "text/html; charset=utf-8",
            "css",
            "text/css; charset=utf-8",
            "js",
            "text/javascript; charset=utf-8",
            "mjs",
            "text/javascript; charset=utf-8",
            "json",
            "application/json; charset=utf-8",
            "svg",
            "image/svg+xml");

    /** The versions are those of pom.xml. */
    private static final String PREACT = "/META-INF/resources/webjars/preact/10.26.4/";

    private static final String HTM = "/META-INF/resources/_static/htm/3.1.1/";

    /** Libraries of the page, and their places in their WebJars. */
    private static final Map<String, String> LIBRARIES = Map.of(
            "ui/preact.js", PREACT + "dist/preact.umd.js",
            "ui/preact-hooks.js", PREACT + "hooks/dist/hooks.umd.js",
            "ui/htm.js", HTM + "dist/htm.umd.js");

    private StaticFiles() {}

    /** Returns a resource below {@code flip/agent}, a library of the page, or 404. */
    static Response get(String name) {
        Matcher matcher = NAME.matcher(name);
        String type = matcher.matches() ? TYPES.get(matcher.group(1)) : null;
        if (type != null) {
            String path = LIBRARIES.getOrDefault(name, "/flip/agent/" + name);
            try (InputStream in = StaticFiles.class.getResourceAsStream(path)) {
                if (in != null) {
                    return Response.of(200, type, ByteBuffer.wrap(in.readAllBytes()));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return Response.error(404, "not_found", "there is no such file");
    }
}
