package flip.agent.address;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The members of a JSON object, with scalars as text, as scripts get them. A member of another type than the one asked
 * for counts as missing.
 *
 * <p>Gson's tree would load dozens of classes, and delay the first takeover.
 */
final class ConfigValues {
    private final Map<String, String> scalars = new HashMap<>();
    private final Map<String, List<String>> lists = new HashMap<>();
    private final Map<String, ConfigValues> objects = new HashMap<>();

    private ConfigValues() {}

    /**
     * Reads an object.
     *
     * @throws IOException if the text is anything else
     */
    static ConfigValues parse(String json) throws IOException {
        JsonReader reader = new JsonReader(new StringReader(json));
        if (reader.peek() == JsonToken.BEGIN_OBJECT) {
            ConfigValues values = readObject(reader);
            if (reader.peek() == JsonToken.END_DOCUMENT) {
                return values;
            }
        }
        throw new IOException("expected one object");
    }

    /** Returns a scalar, or the empty text. */
    String text(String key) {
        return scalars.getOrDefault(key, "");
    }

    boolean flag(String key) {
        return text(key).equals("true");
    }

    List<String> texts(String key) {
        return lists.getOrDefault(key, List.of());
    }

    ConfigValues object(String key) {
        return objects.getOrDefault(key, new ConfigValues());
    }

    /** The reader limits the depth of this recursion. */
    private static ConfigValues readObject(JsonReader reader) throws IOException {
        ConfigValues values = new ConfigValues();
        reader.beginObject();
        while (reader.hasNext()) {
            String key = reader.nextName();
            switch (reader.peek()) {
                case BEGIN_OBJECT -> values.objects.put(key, readObject(reader));
                case BEGIN_ARRAY -> values.lists.put(key, readList(reader));
                default -> values.scalars.put(key, readScalar(reader));
            }
        }
        reader.endObject();
        return values;
    }

    private static List<String> readList(JsonReader reader) throws IOException {
        List<String> items = new ArrayList<>();
        reader.beginArray();
        while (reader.hasNext()) {
            items.add(readScalar(reader));
        }
        reader.endArray();
        return items;
    }

    private static String readScalar(JsonReader reader) throws IOException {
        return switch (reader.peek()) {
            case STRING, NUMBER -> reader.nextString();
            case BOOLEAN -> String.valueOf(reader.nextBoolean());
            default -> {
                reader.skipValue();
                yield "";
            }
        };
    }
}
