package flip.agent.api;

import com.google.common.base.Ascii;
import com.google.common.base.Enums;
import com.google.gson.FieldNamingPolicy;
import com.google.gson.FormattingStyle;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonParseException;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import flip.agent.os.TextSanitizer;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.diagnosis.Severity;
import flip.systems.failover.Stage;
import flip.systems.placement.MoveCause;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Writes and reads the answers of the management socket as JSON. */
public final class ApiJson {
    private static final Gson GSON = new GsonBuilder()
            .setFieldNamingPolicy(FieldNamingPolicy.LOWER_CASE_WITH_UNDERSCORES)
            // Texts may come from other servers, and go to a terminal.
            .registerTypeAdapter(String.class, (JsonDeserializer<String>)
                    (text, type, context) -> TextSanitizer.printable(text.getAsString()))
            // The core's enums cannot carry Gson's annotations.
            .registerTypeAdapter(Severity.class, new LowerCaseEnums())
            .registerTypeAdapter(MoveCause.class, new LowerCaseEnums())
            .registerTypeAdapter(Stage.class, new LowerCaseEnums())
            .registerTypeAdapter(Timeline.State.class, new LowerCaseEnums())
            .registerTypeAdapter(ProblemCode.class, new ProblemCodeAdapter().nullSafe())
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

    /** Writes the label. Reads the code of a later version as null, as Gson does for other enums. */
    private static final class ProblemCodeAdapter extends TypeAdapter<ProblemCode> {
        @Override
        public void write(JsonWriter out, ProblemCode code) throws IOException {
            out.value(code.label());
        }

        @Override
        public @Nullable ProblemCode read(JsonReader in) throws IOException {
            return Enums.getIfPresent(ProblemCode.class, Ascii.toUpperCase(in.nextString()))
                    .orNull();
        }
    }
}
