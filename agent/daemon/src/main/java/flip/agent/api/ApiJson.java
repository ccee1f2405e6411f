package flip.agent.api;

import com.google.gson.FieldNamingPolicy;
import com.google.gson.FormattingStyle;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonParseException;
import flip.agent.os.TextSanitizer;

/** Writes and reads the answers of the management socket as JSON. */
public final class ApiJson {
    private static final Gson GSON = new GsonBuilder()
            .setFieldNamingPolicy(FieldNamingPolicy.LOWER_CASE_WITH_UNDERSCORES)
            // Texts may come from other servers, and go to a terminal.
            .registerTypeAdapter(String.class, (JsonDeserializer<String>)
                    (text, type, context) -> TextSanitizer.printable(text.getAsString()))
            .disableHtmlEscaping()
            .serializeNulls()
            .setPrettyPrinting()
            .create();

    private static final Gson COMPACT =
            GSON.newBuilder().setFormattingStyle(FormattingStyle.COMPACT).create();

    private ApiJson() {}

    /** Writes JSON without line breaks. */
    public static String writeLine(Object answer) {
        return TextSanitizer.printableJson(COMPACT.toJson(answer));
    }

    public static String write(Object answer) {
        return TextSanitizer.printableJson(GSON.toJson(answer));
    }

    /**
     * Reads an answer.
     *
     * @throws JsonParseException when the text is something else
     */
    public static <T> T read(String json, Class<T> type) {
        T answer = GSON.fromJson(json, type);
        if (answer == null) {
            throw new JsonParseException("the answer is empty");
        }
        return answer;
    }
}
