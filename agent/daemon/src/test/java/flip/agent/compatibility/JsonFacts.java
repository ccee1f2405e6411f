package flip.agent.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Compares JSON, so that a new member passes, and any other change fails. */
public final class JsonFacts {
    private JsonFacts() {}

    /** Fails unless the JSON of today has each value of the frozen one, in the same place. */
    public static void assertIncludes(String today, String frozen) {
        List<String> lost = of("$", JsonParser.parseString(frozen));
        lost.removeAll(Set.copyOf(of("$", JsonParser.parseString(today))));
        assertThat(lost).as("what is not true any more").isEmpty();
    }

    /** Makes one line for each value. */
    private static List<String> of(String path, JsonElement json) {
        List<String> facts = new ArrayList<>();
        if (json instanceof JsonObject object) {
            facts.add(path + " is an object");
            object.asMap().forEach((name, value) -> facts.addAll(of(path + "." + name, value)));
        } else if (json instanceof JsonArray items) {
            facts.add(path + " has " + items.size() + " items");
            for (int at = 0; at < items.size(); at++) {
                facts.addAll(of(path + "[" + at + "]", items.get(at)));
            }
        } else {
            facts.add(path + " = " + json);
        }
        return facts;
    }
}
