package flip.agent.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Owner and mode of a file, and what they allow other users. Root and the user of this process are trusted, and so is
 * the group of this process to read.
 *
 * @param path of the file
 * @param owner number of the user. A name may need another server to look it up
 * @param group number of the group
 * @param mode the permissions, as for chmod
 */
public record FileAccess(Path path, int owner, int group, int mode) {
    private static final int ROOT = 0;
    private static final int PERMISSIONS = 07777;
    private static final int STICKY = 01000;
    private static final int GROUP_READS = 0040;
    private static final int ALL_READ = 0004;
    private static final int OTHERS_WRITE = 0022;
    private static final Path PROCESS = Path.of("/proc/self");

    /** Looks at a file. Empty if that fails: the code that uses the file reports the error. */
    public static Optional<FileAccess> of(Path path, LinkOption... options) {
        try {
            Map<String, Object> found = Files.readAttributes(path, "unix:uid,gid,mode", options);
            return Optional.of(new FileAccess(
                    path, number(found, "uid"), number(found, "gid"), number(found, "mode") & PERMISSIONS));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static int number(Map<String, Object> attributes, String name) {
        return (Integer) Objects.requireNonNull(attributes.get(name));
    }

    /** Number of the user who owns a file. */
    public static Optional<Integer> owner(Path file) {
        return of(file).map(FileAccess::owner);
    }

    /**
     * Finds the part of a path through which other users can change it: its end, or a folder above. Folders above the
     * configuration do not count. Whoever can change them chooses the configuration anyway.
     */
    public static Optional<FileAccess> findUnsafePart(Path path, Path configuration) {
        Path trusted = folderOf(configuration);
        return of(path).filter(FileAccess::isChangeableByOthers)
                .or(() -> findUnsafeAbove(path.toAbsolutePath(), trusted))
                .or(() -> findUnsafeAbove(real(path), real(trusted)));
    }

    private static Optional<FileAccess> findUnsafeAbove(Path path, Path trusted) {
        Path parent = path.getParent();
        if (parent == null || trusted.startsWith(path)) {
            return Optional.empty();
        }
        // In a sticky folder, such as /tmp, users can replace only their own files and links.
        return of(path, LinkOption.NOFOLLOW_LINKS)
                .filter(FileAccess::isForeign)
                .or(() -> of(parent)
                        .filter(it -> !trusted.startsWith(parent) && it.isWrittenByOthers() && (it.mode & STICKY) == 0))
                .or(() -> findUnsafeAbove(parent, trusted));
    }

    private static Path real(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException e) {
            return path.toAbsolutePath(); // It does not exist yet.
        }
    }

    /** Tells whether the file belongs to another user. */
    public boolean isForeign() {
        return owner != ROOT && of(PROCESS).filter(us -> us.owner != owner).isPresent();
    }

    /** Tells whether another user can change the file. */
    public boolean isChangeableByOthers() {
        return isForeign() || isWrittenByOthers();
    }

    /** Tells whether the group, or everybody, may write. */
    public boolean isWrittenByOthers() {
        return (mode & OTHERS_WRITE) != 0;
    }

    public boolean isReadByOthers() {
        return (mode & ALL_READ) != 0
                || ((mode & GROUP_READS) != 0
                        && of(PROCESS).filter(us -> us.group == group).isEmpty());
    }

    /** Command that leaves no other user a way to change the file. */
    public String remedy() {
        String chmod = "chmod go-w " + ShellQuoting.quoted(path);
        return isForeign()
                ? "chown -h " + System.getProperty("user.name") + " " + ShellQuoting.quoted(path) + " && " + chmod
                : chmod;
    }

    @Override
    public String toString() {
        return path + " (owner " + owner + ", mode " + Integer.toOctalString(mode) + ")";
    }

    /** Folder of a file, even if the file is named without one. */
    public static Path folderOf(Path file) {
        return Optional.ofNullable(file.toAbsolutePath().normalize().getParent())
                .orElse(Path.of("/"));
    }
}
