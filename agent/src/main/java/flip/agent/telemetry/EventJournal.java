package flip.agent.telemetry;

import com.google.common.base.Ascii;
import flip.agent.api.EventRecord;
import flip.agent.os.FileAccess;
import flip.agent.os.TextSanitizer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The latest events of this server, in two files of {@code data_dir}. A line has id, time, kind and
 * text, with tabs between them. Nobody waits for the disk to write. Thread-safe.
 */
public final class EventJournal implements AutoCloseable {
    /** Size at which the newer file replaces the older one. */
    static final int MAX_BYTES = 512 * 1024;

    /** Most events in one answer. */
    static final int MAX_EVENTS = 1000;

    private static final int MAX_TEXT_LENGTH = 2000;
    private static final int TAIL_BYTES = 16 * 1024;

    private final Path newer;
    private final Path older;
    private final BoundedAsyncAppender queue;
    private long lastId;

    public EventJournal(Path dataDir) {
        newer = dataDir.resolve("events");
        older = dataDir.resolve("events.old");
        queue =
                new BoundedAsyncAppender(
                        "flip-events",
                        this::append,
                        BoundedAsyncAppender.MAX_BYTES,
                        count ->
                                add(
                                        "agent",
                                        count
                                                + " events are missing here: the disk did not take them"));
        try {
            for (Path file : List.of(older, newer)) {
                read(file, TAIL_BYTES).forEach(event -> lastId = Math.max(lastId, event.id()));
            }
        } catch (IOException e) {
            add("agent", "earlier events cannot be read: " + e);
        }
        queue.submit("\n"); // A crash may have left half a line.
    }

    synchronized void add(String kind, String text) {
        String line =
                ++lastId
                        + "\t"
                        + Instant.now().truncatedTo(ChronoUnit.MILLIS)
                        + "\t"
                        + kind
                        + "\t"
                        + Ascii.truncate(TextSanitizer.printable(text), MAX_TEXT_LENGTH, "...")
                        + "\n";
        queue.submit(line);
    }

    /** The first events after the one with that id. */
    public List<EventRecord> after(long id) throws IOException {
        long from;
        synchronized (this) {
            if (id == lastId) {
                return List.of();
            }
            from = id > lastId ? 0 : id; // The files were deleted.
        }
        // The newer one first: if it is renamed meanwhile, its events come twice, and are not lost.
        Stream<EventRecord> latest = read(newer, 2 * MAX_BYTES);
        return Stream.concat(read(older, 2 * MAX_BYTES), latest)
                .filter(event -> event.id() > from)
                .distinct()
                .limit(MAX_EVENTS)
                .toList();
    }

    /** Reads the end of a file, and skips damaged lines. */
    private static Stream<EventRecord> read(Path file, int bytes) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) || isForeign(file)) {
            return Stream.of();
        }
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            in.skipNBytes(Math.max(0, Files.size(file) - bytes));
            String text = new String(in.readNBytes(bytes), StandardCharsets.UTF_8);
            return Pattern.compile("(?m)^(\\d{1,18})\t([\\dT:.-]+Z)\t(\\w+)\t(.*)\n")
                    .matcher(text)
                    .results()
                    .filter(it -> isTime(it.group(2)))
                    .map(
                            it ->
                                    new EventRecord(
                                            Long.parseLong(it.group(1)),
                                            it.group(2),
                                            it.group(3),
                                            TextSanitizer.printable(it.group(4))));
        }
    }

    private static boolean isTime(String text) {
        try {
            Instant unused = Instant.parse(text);
            return true;
        } catch (DateTimeParseException e) {
            return false;
        }
    }

    private static boolean isForeign(Path file) {
        return FileAccess.of(file, LinkOption.NOFOLLOW_LINKS)
                .filter(FileAccess::isForeign)
                .isPresent();
    }

    /** Waits a moment for the last events. */
    @Override
    public void close() {
        queue.stop();
    }

    private void append(byte[] line) throws IOException {
        if (isForeign(newer)) {
            throw new IOException(newer + " belongs to another user");
        }
        if (newer.toFile().length() > MAX_BYTES) {
            Files.move(newer, older, StandardCopyOption.ATOMIC_MOVE);
        }
        if (Files.notExists(newer, LinkOption.NOFOLLOW_LINKS)) {
            Files.createFile(
                    newer,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
        }
        // Not through a FileChannel, which an interrupt would close before the last events.
        Files.write(newer, line, StandardOpenOption.APPEND, LinkOption.NOFOLLOW_LINKS);
    }
}
