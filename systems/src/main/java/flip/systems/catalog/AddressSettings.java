package flip.systems.catalog;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The merged {@code config} of a datum, with a component for each address setting that the agent itself reads. For a
 * job, these are usually all empty.
 *
 * @param values text of each scalar setting, the user's own included, by its name in the form that is valid for a shell
 *     variable
 */
public record AddressSettings(
        Optional<String> interfaceName,
        Optional<String> prefix,
        Optional<String> mac,
        Optional<String> label,
        Optional<String> routes,
        Optional<String> rules,
        Optional<String> connections,
        boolean kernelLease,
        ImmutableSortedMap<String, String> values) {
    /** The settings that {@code ip_up} and {@code ip_driver} know. */
    public static final ImmutableSortedSet<String> KEYS = ImmutableSortedSet.of(
            "interface",
            "prefix",
            "mac",
            "routes",
            "rules",
            "label",
            "scope",
            "noprefixroute",
            "source",
            "announce",
            "connections",
            "kernel_lease");

    /** Start of the name of each variable for scripts. */
    public static final String VARIABLE_PREFIX = "FLIP_CONFIG_";

    public static AddressSettings of(Map<String, String> values) {
        Function<String, Optional<String>> find = key -> Optional.ofNullable(values.get(key));
        return new AddressSettings(
                find.apply("interface"),
                find.apply("prefix"),
                find.apply("mac"),
                find.apply("label"),
                find.apply("routes"),
                find.apply("rules"),
                find.apply("connections"),
                "true".equals(values.get("kernel_lease")),
                ImmutableSortedMap.copyOf(values));
    }

    /** Recovers the settings from the variables of a script. */
    public static AddressSettings ofEnvironment(Map<String, String> environment) {
        return of(environment.entrySet().stream()
                .filter(it -> it.getKey().startsWith(VARIABLE_PREFIX))
                .collect(ImmutableMap.toImmutableMap(
                        it -> it.getKey().substring(VARIABLE_PREFIX.length()), Map.Entry::getValue)));
    }

    /** Returns {@link #kernelLease} of the variables of a script, without reading the other settings. */
    public static boolean hasKernelLease(Map<String, String> environment) {
        return "true".equals(environment.get(VARIABLE_PREFIX + "kernel_lease"));
    }

    /** Returns a variable for each setting. */
    public ImmutableSortedMap<String, String> environment() {
        return variables(key -> true);
    }

    /**
     * Returns the variables that flip's own programs do not read, and that must therefore be meant for a program of the
     * user.
     */
    public ImmutableSortedMap<String, String> userVariables() {
        // The import of a keepalived configuration marks its groups with "notify", which is not the user's setting
        // either.
        return variables(key -> !KEYS.contains(key) && !key.equals("notify"));
    }

    private ImmutableSortedMap<String, String> variables(Predicate<String> isWanted) {
        return values.keySet().stream()
                .filter(isWanted)
                .collect(ImmutableSortedMap.toImmutableSortedMap(
                        String::compareTo, VARIABLE_PREFIX::concat, values::get));
    }
}
