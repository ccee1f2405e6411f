package flip.agent.helper.scripts;

import flip.agent.helper.io.DriverLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;

/**
 * What must stay true for a helper without an agent to go on retrying. A late {@code down} would stop what the next
 * agent has started, so the helper may retry only while it is sure that such an agent would find it and end it first.
 */
final class RetryConditions {
    private final DriverLock lock;

    /** flip's jar, which is the only entry of an installed helper's class path. */
    private final Path program = Path.of(System.getProperty("java.class.path").split(":", 2)[0]);

    private final Optional<Object> programAtStart = fileKey(program);

    RetryConditions(DriverLock lock) {
        this.lock = lock;
    }

    /** Returns whether nobody has emptied data_dir, in which the next agent looks for this helper by its lock. */
    boolean hasLock() {
        return fileKey(lock.path()).equals(fileKey(Path.of("/proc/self/fd/" + lock.fd())));
    }

    /**
     * Returns whether the retries may go on. An agent with another data_dir deletes only the copy of the note, and
     * after a change of the package, the next agent may be of a version that knows of no helper.
     */
    boolean hold(List<Path> notes) {
        return hasLock()
                && notes.stream().allMatch(Files::exists)
                && fileKey(program).equals(programAtStart);
    }

    private static Optional<Object> fileKey(Path file) {
        try {
            return Optional.of(
                    Files.readAttributes(file, BasicFileAttributes.class).fileKey());
        } catch (IOException missing) {
            return Optional.empty();
        }
    }
}
