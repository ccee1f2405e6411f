package flip.agent.config.read;

import static com.google.common.collect.ImmutableList.toImmutableList;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.hash.Hashing;
import flip.agent.config.json.CanonicalJson;
import flip.agent.config.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Canonical text of the cluster's part of a configuration. Servers agree on this text, send it to each other, and
 * compute the digest from it. Keys of a single server are not in it. Keys that this version does not know are not in
 * it, either: a version that acts on them must get another digest.
 */
final class ClusterConfigText {
    /** Known keys by the path of their object. A star stands for any name, and for any item. */
    private static final ImmutableMap<String, ImmutableSortedSet<String>> KNOWN =
            ImmutableMap.<String, ImmutableSortedSet<String>>builder()
                    .put("", ConfigKeys.SHARED)
                    .put("/witness", ConfigKeys.WITNESS.known())
                    .put("/servers/*", ConfigKeys.SERVER.known())
                    .put("/cluster", ConfigKeys.CLUSTER.known())
                    .put("/cluster/system/*", ConfigKeys.SYSTEM.known())
                    .put("/cluster/system/*/health/*", ConfigKeys.HEALTH_CHECK.known())
                    .put("/cluster/system/*/data/*", ConfigKeys.DATUM.known())
                    .put("/cluster/system/*/data/*/group/*", ConfigKeys.GROUP_MEMBER.known())
                    .buildOrThrow();

    private ClusterConfigText() {}

    static String of(Json.ObjectNode file) {
        return CanonicalJson.of(known(file, ""));
    }

    /** First 64 bits of the SHA-256 of the text. */
    static long digest(String text) {
        return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).asLong();
    }

    private static Json known(Json value, String path) {
        if (value instanceof Json.ArrayNode list) {
            return new Json.ArrayNode(
                    list.position(),
                    list.items().stream().map(item -> known(item, path + "/*")).collect(toImmutableList()));
        }
        if (!(value instanceof Json.ObjectNode object)) {
            return value;
        }
        Optional<ImmutableSortedSet<String>> keys = Optional.ofNullable(KNOWN.get(path));
        ImmutableList.Builder<Json.Member> members = ImmutableList.builder();
        for (Json.Member member : object.members()) {
            if (keys.isEmpty() || keys.get().contains(member.key())) {
                String below = path + "/" + (keys.isEmpty() ? "*" : member.key());
                Json kept = known(member.value(), below);
                // Both spellings get one digest.
                String key = below.equals("/servers/*/system") ? "systems" : member.key();
                members.add(new Json.Member(key, member.position(), kept));
            }
        }
        return new Json.ObjectNode(object.position(), members.build());
    }
}
