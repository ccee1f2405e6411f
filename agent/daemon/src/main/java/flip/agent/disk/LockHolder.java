package flip.agent.disk;

import flip.agent.os.ShellQuoting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the process that has locked a file. */
final class LockHolder {
    private static final Path LOCKS = Path.of("/proc/locks");

    /**
     * Line of a held lock, such as "1: POSIX ADVISORY WRITE 714 08:01:1573 0 EOF". Lines of waiting processes have an
     * arrow, and do not match.
     */
    private static final Pattern LOCK =
            Pattern.compile("\\d+: +POSIX +\\w+ +\\w+ +(\\d+) +[0-9a-f]+:[0-9a-f]+:(\\d+) .*");

    private LockHolder() {}

    /** Names the process, for an error message. */
    static String of(Path file) {
        try {
            long inode = (long) Files.getAttribute(file, "unix:ino");
            for (String line : Files.readAllLines(LOCKS)) {
                Matcher lock = LOCK.matcher(line);
                if (lock.matches() && Long.parseLong(lock.group(2)) == inode) {
                    return "process " + lock.group(1);
                }
            }
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            return "run `fuser " + ShellQuoting.quoted(file) + "` to see which"; // Not Linux, or no such file.
        }
        return "a process of another host or container"; // The kernel lists no others.
    }
}
