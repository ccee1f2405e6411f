package flip.agent.http;

import com.google.common.base.Splitter;
import io.netty.handler.codec.http.HttpMethod;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * One operation of the API.
 *
 * @param path as in OpenAPI. A variable at the end may have slashes, as 10.0.0.50/24 does
 * @param query names of the parameters in the query
 */
record Route(
        HttpMethod method, String path, Permission permission, Function<Request, Reply> handler, List<String> query) {
    /** Returns the variables of a path; empty if the path is not of this route. */
    Optional<Map<String, List<String>>> match(String requested) {
        if (!path.endsWith("}")) {
            return path.equals(requested) ? Optional.of(Map.of()) : Optional.empty();
        }
        List<String> segments = Splitter.on('/').splitToList(path);
        List<String> values = Splitter.on('/').limit(segments.size()).splitToList(requested);
        if (values.size() != segments.size()) {
            return Optional.empty();
        }
        Map<String, List<String>> variables = new HashMap<>();
        for (int i = 0; i < segments.size(); i++) {
            String segment = segments.get(i);
            if (segment.startsWith("{")) {
                variables.put(segment.substring(1, segment.length() - 1), List.of(values.get(i)));
            } else if (!segment.equals(values.get(i))) {
                return Optional.empty();
            }
        }
        return Optional.of(variables);
    }
}
