package flip.lab.e2e;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * File in which programs record each check that found them leading. A line is {@code ID TOKEN BEFORE AFTER}. The last
 * two are readings of the monotonic clock around the check, in nanoseconds. All hosts of the laboratory share that
 * clock.
 *
 * <p>A program may be delayed between a reading and its check. So a tenure counts from the end of its first check to
 * the start of its last one. No delay can make that look like an overlap.
 */
final class LeaderJournal {
    /** The time in which a program surely led with one token. */
    record Tenure(String program, long token, long fromNanos, long untilNanos, int checks) {
        private Tenure extendedBy(Tenure later) {
            if (!program.equals(later.program)) {
                throw new AssertionError("two leaders have one token: " + this + " and " + later);
            }
            return new Tenure(program, token, fromNanos, later.untilNanos, checks + later.checks);
        }
    }

    private final Path file;
    private final NavigableMap<Long, Tenure> byToken = new TreeMap<>();
    private long bytesRead;

    LeaderJournal(Path file) throws IOException {
        this.file = Files.createFile(file);
    }

    Path file() {
        return file;
    }

    /**
     * Returns all tenures so far, by token.
     *
     * @throws AssertionError if two overlap, or if a later one has no higher token
     */
    List<Tenure> verifiedTenures() {
        readNewLines().forEach(this::add);
        List<Tenure> tenures = List.copyOf(byToken.values());
        Optional<Tenure> lastToEnd = Optional.empty();
        for (Tenure tenure : tenures) {
            long end = lastToEnd.map(Tenure::untilNanos).orElse(Long.MIN_VALUE);
            if (end > tenure.fromNanos()) {
                throw new AssertionError(lastToEnd.orElseThrow() + " led after the start of " + tenure);
            }
            if (tenure.untilNanos() > end) {
                lastToEnd = Optional.of(tenure);
            }
        }
        return tenures;
    }

    private void add(String line) {
        String[] fields = line.split(" ", -1);
        long token = Long.parseLong(fields[1]);
        long before = Long.parseLong(fields[2]);
        long after = Long.parseLong(fields[3]);
        byToken.merge(token, new Tenure(fields[0], token, after, before, 1), Tenure::extendedBy);
    }

    private Stream<String> readNewLines() {
        try (InputStream input = Files.newInputStream(file)) {
            input.skipNBytes(bytesRead);
            String text = new String(input.readAllBytes(), StandardCharsets.US_ASCII);
            int complete = text.lastIndexOf('\n') + 1;
            bytesRead += complete;
            return text.substring(0, complete).lines();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
