package flip.systems;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Sets;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Document;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decides whether a server proposes its configuration file. A file that was edited from an old copy
 * must not take back what others have changed since.
 */
public final class ConfigFilePolicy {
    /** What to do with a file. */
    public sealed interface Decision {}

    /** The file is newer: propose it. */
    public record Propose() implements Decision {}

    /** The file has the configuration in force. */
    public record Unchanged() implements Decision {}

    /** The file differs, but its version is not higher. A server may start with such a file. */
    public record Outdated() implements Decision {}

    /** The file is newer, but would take back later changes of these paths: refuse it. */
    public record Stale(ImmutableList<String> reverted) implements Decision {}

    private final Function<String, Map<String, String>> parser;
    private final Optional<ClusterSpec> atStart;

    /**
     * Makes the policy of one process.
     *
     * @param parser gives each value of a file's text by its path, except for the version
     * @param atStart file with which the process started; empty if it had errors
     */
    public ConfigFilePolicy(
            Function<String, Map<String, String>> parser, Optional<ClusterSpec> atStart) {
        this.parser = parser;
        this.atStart = atStart;
    }

    /**
     * Decides about a file that was read at the start, or for a reload.
     *
     * @param base last text in force that this server's file agreed with, if that is known
     */
    public Decision decide(ClusterSpec file, ClusterSpec inForce, Optional<String> base) {
        if (!isNewer(file, inForce)) {
            return isSame(file, inForce) ? new Unchanged() : new Outdated();
        }
        // Without a base, a file that was not newer at the start counts. Any other may only add.
        Map<String, String> old =
                base.map(parser)
                        .or(() -> atStart.filter(it -> !isNewer(it, inForce)).map(this::values))
                        .orElse(ImmutableMap.of());
        Map<String, String> present = values(inForce);
        Map<String, String> wanted = values(file);
        ImmutableList<String> reverted =
                Sets.union(old.keySet(), present.keySet()).stream()
                        .filter(path -> !Objects.equals(old.get(path), present.get(path)))
                        .filter(path -> Objects.equals(old.get(path), wanted.get(path)))
                        .sorted()
                        .collect(ImmutableList.toImmutableList());
        return reverted.isEmpty() ? new Propose() : new Stale(reverted);
    }

    /** Returns whether a file has the configuration in force, which then becomes its base. */
    public boolean isSame(ClusterSpec file, ClusterSpec inForce) {
        return file.configuration().file().equals(inForce.configuration().file())
                || values(file).equals(values(inForce));
    }

    private static boolean isNewer(ClusterSpec file, ClusterSpec inForce) {
        return file.configuration().file().version() > inForce.configuration().file().version();
    }

    private Map<String, String> values(ClusterSpec spec) {
        return parser.apply(Document.filePart(spec.configuration().text()));
    }
}
