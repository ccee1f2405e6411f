package flip.agent.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Collections;
import java.util.Set;

/**
 * Folder for the pipes and locks that this process opens by name. Hosts clean {@code /tmp}. A user can then put a link
 * under such a name, between any check and the use. Only root can write to {@code /run}.
 */
public final class TemporaryFolder {
    private static final Set<PosixFilePermission> SHARED =
            Set.of(PosixFilePermission.GROUP_WRITE, PosixFilePermission.OTHERS_WRITE);

    private TemporaryFolder() {}

    /** Returns {@code /run} if that is writable and Java's folder is shared; otherwise Java's. */
    public static Path path() {
        return choose(Path.of(System.getProperty("java.io.tmpdir")), Path.of("/run"));
    }

    static Path choose(Path usual, Path ofRoot) {
        return !isPrivate(usual) && Files.isWritable(ofRoot) ? ofRoot : usual;
    }

    private static boolean isPrivate(Path folder) {
        try {
            return Collections.disjoint(Files.getPosixFilePermissions(folder), SHARED);
        } catch (IOException e) {
            return false; // The folder is gone, or out of reach.
        }
    }
}
