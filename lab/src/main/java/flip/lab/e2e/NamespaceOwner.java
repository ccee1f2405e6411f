package flip.lab.e2e;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Process that made a namespace, as the name of the namespace says. The name has its id and its start time, because
 * another process may have got the same id since.
 */
record NamespaceOwner(long process, long startedTicks) {
    private static final String PREFIX = "fliplab";
    private static final Pattern NAME = Pattern.compile(PREFIX + "-(\\d+)-(\\d+)-.*");
    private static final AtomicInteger RUNS = new AtomicInteger();

    static NamespaceOwner self() {
        long process = ProcessHandle.current().pid();
        return new NamespaceOwner(process, startOf(process).orElseThrow());
    }

    /** A prefix that no other run uses, in this process or another. */
    String newPrefix() {
        return String.join(
                "-",
                PREFIX,
                Long.toString(process),
                Long.toString(startedTicks),
                Integer.toString(RUNS.incrementAndGet()));
    }

    /** Owner of that namespace; empty if it does not belong to the laboratory. */
    static Optional<NamespaceOwner> of(Netns namespace) {
        Matcher matcher = NAME.matcher(namespace.name());
        return matcher.matches()
                ? Optional.of(new NamespaceOwner(Long.parseLong(matcher.group(1)), Long.parseLong(matcher.group(2))))
                : Optional.empty();
    }

    boolean isGone() {
        return !startOf(process).equals(Optional.of(startedTicks));
    }

    /** Removes what killed runs left. Two threads must not remove the same namespace. */
    static synchronized void removeLeftovers() {
        for (Netns namespace : Netns.all()) {
            if (of(namespace).filter(NamespaceOwner::isGone).isPresent()) {
                namespace.delete();
            }
        }
    }

    private static Optional<Long> startOf(long process) {
        Path stat = Path.of("/proc", Long.toString(process), "stat");
        if (!Files.exists(stat)) {
            return Optional.empty();
        }
        try {
            String line = Files.readString(stat);
            // The second field is the command in brackets, which may contain blanks: count after
            // it.
            String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
            return Optional.of(Long.parseLong(fields[19]));
        } catch (IOException e) {
            if (!Files.exists(stat)) {
                return Optional.empty();
            }
            throw new UncheckedIOException(e);
        }
    }
}
