package flip.systems.command;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Sets;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Document;
import flip.systems.catalog.ManualChanges;
import flip.systems.placement.DocumentDraft;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides whether a server proposes its configuration file, and what {@code flip apply} does with a file. A file that
 * was edited from an old copy must not take back what others have changed since.
 */
public final class ConfigFilePolicy {
    /** Decision about a file that was read at the start, or for a reload. */
    public sealed interface Decision {}

    /** The file is newer: propose it. */
    public record Propose() implements Decision {}

    /** The file has the configuration in force. */
    public record Unchanged() implements Decision {}

    /** The file only lacks later changes. That is usual after a command. */
    public record Outdated() implements Decision {}

    /** The file has edits of these paths, which have no effect: its version is not higher. */
    public record Ignored(ImmutableList<String> edited) implements Decision {}

    /** The file is newer, but would take back later changes of these paths: refuse it. */
    public record Stale(ImmutableList<String> reverted) implements Decision {}

    /**
     * Effect of {@code flip apply} with one file.
     *
     * @param changed paths of the settings that differ from those in force, sorted
     * @param undone the changed paths that a command had set; the operator must force them
     * @param isManualChange whether this is a change by command, which {@code managed_by_file} forbids
     * @param endsProtection whether later files may undo the earlier changes by command
     */
    public record ApplyDecision(
            ImmutableList<String> changed,
            ImmutableList<String> undone,
            boolean isManualChange,
            boolean endsProtection) {
        /** Puts the file into a draft. {@code next} is the file under its next version. */
        public DocumentDraft applyTo(DocumentDraft draft, ClusterSpec next) {
            return endsProtection
                    ? draft.configure(next)
                    : draft.configureManually(next, isManualChange ? changed : ImmutableList.of());
        }
    }

    private final Function<String, Map<String, String>> parser;
    private final Optional<ClusterSpec> atStart;

    /**
     * Makes the policy of one process.
     *
     * @param parser gives each value of a file's text by its path, except for the version
     * @param atStart file with which the process started; empty if it had errors
     */
    public ConfigFilePolicy(Function<String, Map<String, String>> parser, Optional<ClusterSpec> atStart) {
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
            return isSame(file, inForce) ? new Unchanged() : decideOlder(file, inForce, base);
        }
        // Without a base, a file that was not newer at the start counts. Any other may only add.
        Map<String, String> old = base.map(parser)
                .or(() -> atStart.filter(it -> !isNewer(it, inForce)).map(this::values))
                .orElse(ImmutableMap.of());
        Map<String, String> present = values(inForce);
        Map<String, String> wanted = values(file);
        ManualChanges manual = inForce.revision().manualChanges();
        ImmutableList<String> reverted = differences(present, wanted)
                .filter(path -> manual.contains(path) || isEqual(old, wanted, path))
                .collect(ImmutableList.toImmutableList());
        return reverted.isEmpty() ? new Propose() : new Stale(reverted);
    }

    /** The start counts for nothing here, so that a reload and a restart get the same answer. */
    private Decision decideOlder(ClusterSpec file, ClusterSpec inForce, Optional<String> base) {
        Map<String, String> wanted = values(file);
        Map<String, String> old = base.map(parser).orElse(wanted);
        ImmutableList<String> edited = differences(values(inForce), wanted)
                .filter(path -> !isEqual(old, wanted, path))
                .collect(ImmutableList.toImmutableList());
        return edited.isEmpty() ? new Outdated() : new Ignored(edited);
    }

    /**
     * Decides about a file that an operator applies, whatever its version is.
     *
     * @param isOwnFile whether the server's own file has these settings. That is a deployment; any other file is a
     *     change by command
     */
    public ApplyDecision decideApply(ClusterSpec file, ClusterSpec inForce, boolean isOwnFile) {
        ImmutableList<String> changed =
                differences(values(inForce), values(file)).collect(ImmutableList.toImmutableList());
        ImmutableList<String> undone = changed.stream()
                .filter(inForce.revision().manualChanges()::contains)
                .collect(ImmutableList.toImmutableList());
        return new ApplyDecision(
                changed,
                undone,
                !isOwnFile && !changed.isEmpty(),
                isOwnFile && (!mayBeSavedCopy(file, inForce) || !undone.isEmpty()));
    }

    /**
     * A file from {@code flip config --save} has the changes by command, although its source in git may lack them. It
     * keeps the version that was in force, also when it is edited.
     */
    private static boolean mayBeSavedCopy(ClusterSpec file, ClusterSpec inForce) {
        return file.configuration().file().version() > 0 && !isNewer(file, inForce);
    }

    private static Stream<String> differences(Map<String, String> one, Map<String, String> other) {
        return Sets.union(one.keySet(), other.keySet()).stream()
                .filter(path -> !isEqual(one, other, path))
                .sorted();
    }

    private static boolean isEqual(Map<String, String> one, Map<String, String> other, String path) {
        return Objects.equals(one.get(path), other.get(path));
    }

    /** Returns whether a file has the configuration in force, which then becomes its base. */
    public boolean isSame(ClusterSpec file, ClusterSpec inForce) {
        return file.configuration().file().equals(inForce.configuration().file())
                || values(file).equals(values(inForce));
    }

    private static boolean isNewer(ClusterSpec file, ClusterSpec inForce) {
        return file.configuration().file().version()
                > inForce.configuration().file().version();
    }

    private Map<String, String> values(ClusterSpec spec) {
        return parser.apply(Document.filePart(spec.configuration().text()));
    }
}
