package flip.systems.catalog;

import com.google.common.base.CharMatcher;
import com.google.common.collect.ImmutableSortedSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * The settings that commands have changed since a server's own file last came into force. A file changes them again
 * only if the operator forces it. They are part of the agreed document, so they outlast whatever happens to the files.
 *
 * @param paths such as {@code cluster.system.ip.data[10.0.0.51]}. One that ends with a star stands for all paths that
 *     begin like it
 */
public record ManualChanges(ImmutableSortedSet<String> paths) {
    /** Most characters of all paths. The document must have room for them beside any file. */
    static final int MAX_LENGTH = 16_384;

    private static final String WILDCARD = "*";

    /** A document has only whole characters, and a line for each path. */
    private static final CharMatcher UNSAFE = CharMatcher.javaIsoControl().or(CharMatcher.inRange('\ud800', '\udfff'));

    /** No command has changed a setting. */
    public static final ManualChanges NONE = new ManualChanges(ImmutableSortedSet.of());

    public ManualChanges {
        if (paths.stream().anyMatch(UNSAFE::matchesAnyOf) || length(paths) > MAX_LENGTH) {
            throw new IllegalArgumentException("the changes by command are damaged, or too many");
        }
    }

    /** Adds paths. Too many are shortened to common prefixes, so that more is protected. */
    public ManualChanges with(Collection<String> changed) {
        ImmutableSortedSet<String> all = shorten(Stream.concat(paths.stream(), changed.stream()), MAX_LENGTH);
        while (length(all) > MAX_LENGTH) {
            int longest = all.stream().mapToInt(String::length).max().orElseThrow();
            all = shorten(all.stream(), longest - 1);
        }
        return new ManualChanges(all);
    }

    /** Returns whether a command has changed the setting with that path. */
    public boolean contains(String path) {
        return paths.contains(path)
                || paths.stream()
                        .anyMatch(it -> it.endsWith(WILDCARD) && path.regionMatches(0, it, 0, it.length() - 1));
    }

    private static ImmutableSortedSet<String> shorten(Stream<String> paths, int maxLength) {
        return paths.map(path -> shorten(path, maxLength))
                .collect(ImmutableSortedSet.toImmutableSortedSet(Comparator.naturalOrder()));
    }

    private static String shorten(String path, int maxLength) {
        int unsafe = UNSAFE.indexIn(path);
        String safe = unsafe < 0 ? path : path.substring(0, unsafe) + WILDCARD;
        return safe.length() <= maxLength ? safe : safe.substring(0, maxLength - 1) + WILDCARD;
    }

    private static int length(Collection<String> paths) {
        return paths.stream().mapToInt(String::length).sum();
    }
}
