package flip.agent.config.edit;

import com.google.common.collect.ImmutableList;
import flip.agent.config.value.Settings;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/** Keys that a running agent does not take from a changed file. */
public final class RestartKeys {
    private RestartKeys() {}

    /** Lists those keys that differ between the start of the agent and the file as it is now. */
    public static ImmutableList<String> changed(Settings running, Settings read) {
        Map<String, Function<Settings, Object>> keys = new LinkedHashMap<>();
        keys.put("log_level", Settings::logLevel);
        keys.put("log", Settings::log);
        keys.put("data_dir", Settings::dataDir);
        keys.put("scripts_dir", settings -> settings.scriptsDirs().folders());
        keys.put("plugins_dir", Settings::pluginsDir);
        keys.put("admin.socket", Settings::adminSocket);
        keys.put("admin.http", Settings::http);
        keys.put("elections.socket", settings -> settings.elections().socket());
        keys.put("bind", Settings::bind);
        return keys.entrySet().stream()
                .filter(key ->
                        !key.getValue().apply(running).equals(key.getValue().apply(read)))
                .map(Map.Entry::getKey)
                .collect(ImmutableList.toImmutableList());
    }
}
