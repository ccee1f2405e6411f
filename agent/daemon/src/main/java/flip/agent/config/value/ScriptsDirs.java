package flip.agent.config.value;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import java.nio.file.Path;

/**
 * Folders in which scripts are looked up, in this order.
 *
 * @param folders may be missing still
 * @param owners numbers of the users whose folders and scripts are trusted. Empty if all are, because the configuration
 *     names the folders. Numbers are used because a name may need another server to look it up
 * @param programs absolute paths of the programs elsewhere that this host offers
 */
public record ScriptsDirs(ImmutableList<Path> folders, ImmutableSet<Integer> owners, ImmutableSet<String> programs) {
    public ScriptsDirs(ImmutableList<Path> folders, ImmutableSet<Integer> owners) {
        this(folders, owners, ImmutableSet.of());
    }

    /** Tells whether a configuration may name this script: it is listed, or in one of the folders. */
    public boolean offers(String name) {
        int slash = name.lastIndexOf('/');
        return slash < 0
                || programs.contains(name)
                || folders.stream().anyMatch(folder -> folder.toString().equals(name.substring(0, slash)));
    }

    /** Tells whether files of this user may be run. */
    public boolean trusts(int owner) {
        return owners.isEmpty() || owners.contains(owner);
    }
}
