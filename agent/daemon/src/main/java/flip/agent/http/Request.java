package flip.agent.http;

import flip.agent.api.BadRequestException;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A request that is allowed. A wrong parameter is a {@link BadRequestException}.
 *
 * @param parameters of the path and of the query
 */
record Request(Client client, Map<String, List<String>> parameters, HttpHeaders headers, String body) {
    List<String> list(String name) {
        return parameters.getOrDefault(name, List.of());
    }

    Optional<String> optional(String name) {
        return list(name).stream().findFirst();
    }

    String text(String name) {
        return optional(name).orElseThrow(() -> new BadRequestException(name, "the parameter " + name + " is missing"));
    }
}
