package flip.agent.config.json;

import flip.systems.catalog.AddressSettings;
import java.util.regex.Pattern;

/**
 * Decides which values of a configuration may be shown in a preview or an error, which often end up in the log of a
 * pipeline. Programs, URLs, the cluster key and the user's own values in a {@code config} may contain passwords. This
 * class lists the other settings instead of those, so that a misspelled, misplaced or new setting stays hidden.
 */
public final class PublicSettings {
    /** In the patterns of {@link #paths}, this stands for any name, as {@link SourcePosition#member} writes it. */
    private static final String NAME = "(\\.[\\w$]++|\\[\"([^\"\\\\*]|\\\\.)*+\"])";

    private static final String ITEM = "\\[\\d+]";
    private static final String SERVER = ".servers<name>";
    private static final String SYSTEM = ".cluster.system<name>";
    private static final String DATUM = SYSTEM + ".data<item>(.group<item>)?";
    private static final String CONFIG =
            "(.cluster.config|%s.config<name>|%s.config|%s.config)".formatted(SERVER, SYSTEM, DATUM);

    /** Objects and lists. A string in the place of one is a mistake, and may be anything. */
    private static final Pattern CONTAINERS = paths(
            "",
            ".(servers|witness|cluster(.system)?|admin(.http(.tls)?)?|elections|log(.mask)?)",
            SERVER + "(.config)?",
            SYSTEM + "(.data|.check|.health(<item>)?)?",
            DATUM + "(.group)?",
            CONFIG + "(.announce)?");

    /** Settings whose value, or each of whose items, is a number, a duration, a name, an address or a path. */
    private static final Pattern SETTINGS = paths(
            ".(id|key_file|log_level|data_dir|scripts_dir|plugins_dir|bind|profile|version|managed_by_file|quorum)",
            ".(gossip_interval|ping_per_interval|ping_timeout|guard|mature|max_ttl)",
            ".(admin|elections).socket",
            ".admin.http.(ip|port|token_file|read_token_file|tls.cert_file|tls.key_file)",
            ".log.(driver|format|mask(<name>)?|facility|socket|host|port|protocol)",
            ".witness.(gateway|accept_two_owners)",
            SERVER + ".(ip|port|systems?|priority|voter|weight)",
            SYSTEM + ".(type|data|kernel_lease|linger|no_quorum_policy|guard|conflict|timeout|script_timeout|retries)",
            SYSTEM + ".(retry_delay|failure_timeout|handover_timeout|parallel|ping_check|when_all_fail|follow)",
            SYSTEM + ".(failback|check_interval|unit|restart|user|fence_timeout)",
            SYSTEM + ".health<item>.(tcp|process|ping|file|interface|plugin|user|exists|interval|timeout|rise|fall)",
            SYSTEM + ".health<item>.(then|role|authoritative|penalty|status|ca_file|insecure)",
            SYSTEM + ".check.(tcp|timeout|status|ca_file|insecure)",
            DATUM + ".(id|prefer|group)",
            CONFIG + ".(" + String.join("|", AddressSettings.KEYS) + "|announce.(per_second|refresh|to))");

    private static final Pattern PROGRAMS = paths(
            ".witness.program",
            SYSTEM + ".(alive|down|driver|check|run|change|notify|fence)",
            SYSTEM + ".health<item>.(command|process|plugin)");

    private static final Pattern URLS = paths(SYSTEM + ".(health<item>|check).http");
    private static final Pattern CONFIGS = paths(CONFIG + "<name>");
    private static final Pattern LAST_ITEM = Pattern.compile(ITEM + "$");

    private PublicSettings() {}

    /** Matches these paths below the root. A dot in them is only a dot. */
    private static Pattern paths(String... alternatives) {
        String any = String.join("|", alternatives).replace(".", "\\.");
        return Pattern.compile("\\$(" + any.replace("<name>", NAME).replace("<item>", ITEM) + ")");
    }

    /** Returns whether a value may be shown with everything in it. */
    public static boolean contains(Json value) {
        return switch (value) {
            case Json.ObjectNode object ->
                containsItself(value) && object.members().stream().allMatch(it -> contains(it.value()));
            case Json.ArrayNode list ->
                containsItself(value) && list.items().stream().allMatch(PublicSettings::contains);
            default -> containsItself(value);
        };
    }

    /** Like {@link #contains}, but for an object or a list only its name and its opening bracket count. */
    static boolean containsItself(Json value) {
        String path = value.position().path();
        boolean isSetting =
                SETTINGS.matcher(LAST_ITEM.matcher(path).replaceFirst("")).matches();
        return value.scalar()
                .map(text -> isSetting
                        && !text.contains("://")
                        && !(isProgram(value) && text.contains(" "))
                        && SecretMask.inValue(text).equals(text))
                .orElseGet(() -> isSetting || isAt(CONTAINERS, value));
    }

    /** Returns whether a value names a program, perhaps with arguments. */
    public static boolean isProgram(Json value) {
        return isAt(PROGRAMS, value);
    }

    /** Returns whether a value is the URL of a check. */
    public static boolean isUrl(Json value) {
        return isAt(URLS, value);
    }

    /** Returns whether a value in a {@code config} is the user's own, so that even the names in it may be secret. */
    public static boolean isUserConfig(Json value) {
        return isAt(CONFIGS, value) && !contains(value);
    }

    private static boolean isAt(Pattern paths, Json value) {
        return paths.matcher(value.position().path()).matches();
    }
}
