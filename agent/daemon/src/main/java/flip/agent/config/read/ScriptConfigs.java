package flip.agent.config.read;

import com.google.common.collect.ImmutableList;
import flip.agent.config.json.CanonicalJson;
import flip.agent.config.json.Json;
import flip.agent.config.json.ProblemText;
import flip.agent.config.json.Problems;
import flip.systems.catalog.AddressSettings;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Makes the configs that scripts get for their data. Their total size is limited. */
public final class ScriptConfigs {

    /**
     * Limit for the merged configs of all systems, and of all data that have their own. The agent's heap of 128 MB
     * holds three configurations: the one in force, the one before, and one that is proposed. Each config is there
     * twice, as text and as variables.
     */
    public static final int MAX_CHARACTERS = 2 * 1024 * 1024;

    /** Longest config. Linux takes 128 KiB for each argument, but each datum may have a config in memory. */
    private static final int MAX_LENGTH = 32 * 1024;

    /** Characters that a shell does not allow in the name of a variable. */
    private static final Pattern NOT_IN_A_NAME = Pattern.compile("[^A-Za-z0-9_]");

    private final Problems problems;
    private int characters;

    ScriptConfigs(Problems problems) {
        this.problems = problems;
    }

    /**
     * Config as a script gets it.
     *
     * @param merged all that is written
     * @param json the same with its defaults, as text
     * @param settings each member, except objects, lists and nulls
     * @param fixedJson the text without the keys that can change in place
     */
    record ScriptConfig(Json.ObjectNode merged, String json, AddressSettings settings, String fixedJson) {}

    ScriptConfig of(Json.ObjectNode merged, UnaryOperator<Json.ObjectNode> defaults, Set<String> changeable) {
        if (characters > MAX_CHARACTERS) { // The problem was reported before.
            return new ScriptConfig(merged, "{}", AddressSettings.of(Map.of()), "{}");
        }
        Json.ObjectNode complete = defaults.apply(merged);
        String json = CanonicalJson.of(complete);
        characters += json.length();
        if (json.length() > MAX_LENGTH) {
            problems.error(
                    merged.position(),
                    "a merged config may have at most " + MAX_LENGTH + " characters, not " + json.length(),
                    "Scripts receive the config as an argument, so put long values into a file.");
        } else if (characters > MAX_CHARACTERS) {
            problems.error(
                    merged.position(),
                    "with this one, all merged configs together have more than " + MAX_CHARACTERS + " characters",
                    "Each merged config repeats all the values that it inherits, so put long values" + " into a file.");
        }
        ImmutableList<Json.Member> fixed = complete.members().stream()
                .filter(it -> !changeable.contains(it.key()))
                .collect(ImmutableList.toImmutableList());
        return new ScriptConfig(
                merged,
                json,
                settings(complete),
                fixed.size() == complete.members().size()
                        ? json
                        : CanonicalJson.of(new Json.ObjectNode(complete.position(), fixed)));
    }

    private AddressSettings settings(Json.ObjectNode merged) {
        TreeMap<String, String> values = new TreeMap<>();
        for (Json.Member member : merged.members()) {
            Optional<String> value = member.value().scalar();
            String name = NOT_IN_A_NAME.matcher(member.key()).replaceAll("_");
            if (value.isPresent() && value.get().indexOf('\0') >= 0) {
                problems.error(
                        member.value().position(),
                        "a value in a config must not contain a NUL character, because it cannot be"
                                + " passed to a script",
                        "");
            } else if (value.isPresent() && values.putIfAbsent(name, value.get()) != null) {
                problems.error(
                        merged.position(),
                        "two settings of the merged config give scripts the same variable "
                                + AddressSettings.VARIABLE_PREFIX + name,
                        "Rename " + ProblemText.quoted(member.key()) + ".");
            }
        }
        return AddressSettings.of(values);
    }
}
