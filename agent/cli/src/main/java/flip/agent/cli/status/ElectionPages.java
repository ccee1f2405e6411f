package flip.agent.cli.status;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import flip.agent.api.ApiJson;
import flip.agent.api.ElectionReport;
import flip.agent.cli.common.AdminClient;
import flip.agent.cli.common.CliException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Reads the report on elections, whose locks come in pages. */
final class ElectionPages {
    private static final String CLUSTER_LOCKS = "cluster_locks";

    private ElectionPages() {}

    /** Returns the JSON of an {@link ElectionReport} with all locks of the cluster. */
    static String readAll(AdminClient client) throws CliException {
        JsonObject all = get(client, "/v1/elections");
        JsonArray page = all.getAsJsonArray(CLUSTER_LOCKS);
        while (page != null && page.size() == ElectionReport.MAX_PAGE_LOCKS) {
            String last =
                    page.get(page.size() - 1).getAsJsonObject().get("path").getAsString();
            page = get(client, "/v1/elections?after=" + URLEncoder.encode(last, StandardCharsets.UTF_8))
                    .getAsJsonArray(CLUSTER_LOCKS);
            all.getAsJsonArray(CLUSTER_LOCKS).addAll(page);
        }
        return ApiJson.write(all);
    }

    private static JsonObject get(AdminClient client, String url) throws CliException {
        return client.get(url).as(text -> ApiJson.read(text, JsonObject.class));
    }
}
