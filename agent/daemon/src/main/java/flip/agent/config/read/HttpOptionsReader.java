package flip.agent.config.read;

import com.google.common.collect.ImmutableList;
import flip.agent.config.json.Json;
import flip.agent.config.json.ProblemText;
import flip.systems.catalog.HttpOptions;
import java.util.List;

/** Reads the keys that only an http check has. */
final class HttpOptionsReader {
    private HttpOptionsReader() {}

    static HttpOptions read(JsonFields check) {
        String url = check.object().find("http").flatMap(Json::scalar).orElse("");
        for (String key : List.of("ca_file", "insecure")) {
            if (check.has(key) && !url.startsWith("https:")) {
                check.refuse(key, "\"" + key + "\" applies only to an https URL", "Remove it.");
            }
        }
        if (check.has("status") && !check.has("http")) {
            check.refuse("status", "\"status\" applies only to an \"http\" check", "Remove it.");
        }
        boolean insecure = check.flag("insecure").orElse(false);
        if (insecure && check.has("ca_file")) {
            check.refuse(
                    "insecure",
                    "\"insecure\" accepts any certificate, so \"ca_file\" would have no effect",
                    "Remove one of them.");
        }
        ImmutableList<Integer> statuses =
                check.object().find("status").map(it -> statuses(check, it)).orElse(ImmutableList.of());
        return new HttpOptions(statuses, caFile(check), insecure);
    }

    private static String caFile(JsonFields check) {
        String remedy = "Write \"/etc/flip/ca.pem\", for instance.";
        String path = check.text("ca_file", remedy).orElse("");
        if (!path.isEmpty() && !path.matches("/\\P{Cntrl}+")) {
            check.refuse("ca_file", "ca_file must be an absolute path, not " + ProblemText.quoted(path), remedy);
        }
        return path;
    }

    private static ImmutableList<Integer> statuses(JsonFields check, Json value) {
        List<Json> items =
                value instanceof Json.ArrayNode list && !list.items().isEmpty() ? list.items() : List.of(value);
        ImmutableList.Builder<Integer> statuses = ImmutableList.builder();
        for (Json item : items) {
            if (item instanceof Json.NumberNode number && number.spelling().matches("[1-5]\\d\\d")) {
                statuses.add(Integer.parseInt(number.spelling()));
            } else {
                check.problems()
                        .error(
                                item.position(),
                                "a status must be a number from 100 to 599, not " + ProblemText.shown(item),
                                "Write 200, or a list such as [200, 429].");
            }
        }
        return statuses.build();
    }
}
