package flip.agent.telemetry;

import com.google.common.base.Strings;
import flip.agent.api.ApiJson;
import flip.agent.os.FileAccess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latest records of one type, in memory and as lines of JSON in two files. Each line begins with the id of its
 * record, and replaces earlier lines with that id. Nobody waits for the disk after {@link #load}. Thread-safe.
 */
final class JournalFile<T> implements AutoCloseable {
    /** Size at which the newer file replaces the older one. The memory holds twice as much. */
    static final int MAX_BYTES = 512 * 1024;

    private static final Pattern ID = Pattern.compile("\\{\"id\":(\\d{1,18}),");
    private static final Logger log = LoggerFactory.getLogger(JournalFile.class);

    private final Path newer;
    private final Path older;
    private final Class<T> type;
    private final BoundedAsyncAppender queue;

    /** The records by id, as JSON. Lines are smaller than records, and to parse them all would delay the start. */
    private final NavigableMap<Long, String> lines = new TreeMap<>();

    private int size;

    /** Starts the writing thread, which tells {@code onDropped} how many lines the disk lacks. */
    JournalFile(Path file, Class<T> type, LongConsumer onDropped) {
        this.newer = file;
        this.older = file.resolveSibling(file.getFileName() + ".old");
        this.type = type;
        this.queue = new BoundedAsyncAppender("flip-" + file.getFileName(), this::append, MAX_BYTES, onDropped);
    }

    /** Reads what earlier agents wrote. */
    void load() throws IOException {
        read(older);
        read(newer);
    }

    void put(long id, T record) {
        String line = ApiJson.writeLine(record);
        remember(id, line);
        queue.submit(line + "\n");
    }

    /** Highest id; 0 if there is none. */
    synchronized long lastId() {
        return lines.isEmpty() ? 0 : lines.lastKey();
    }

    /** Records with a higher id, without the damaged ones. */
    Stream<T> after(long id) {
        return linesAfter(id).stream().flatMap(this::parse);
    }

    /** Waits a moment for the last lines. */
    @Override
    public void close() {
        queue.stop();
    }

    private synchronized List<String> linesAfter(long id) {
        return new ArrayList<>(lines.tailMap(id, false).values());
    }

    private synchronized void remember(long id, String line) {
        size += line.length() - Strings.nullToEmpty(lines.put(id, line)).length();
        while (size > 2 * MAX_BYTES && lines.size() > 1) {
            size -= lines.pollFirstEntry().getValue().length();
        }
    }

    private Stream<T> parse(String line) {
        try {
            return Stream.of(ApiJson.read(line, type));
        } catch (RuntimeException e) { // Gson has no narrower type for a constructor that refuses.
            log.debug("{} has a damaged line: {}", newer, e.toString());
            return Stream.of();
        }
    }

    private void read(Path file) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) || isForeign(file)) {
            return;
        }
        String text;
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            in.skipNBytes(Math.max(0, Files.size(file) - 2 * MAX_BYTES));
            text = new String(in.readNBytes(2 * MAX_BYTES), StandardCharsets.UTF_8);
        }
        for (String line : text.lines().toList()) {
            Matcher id = ID.matcher(line);
            if (id.lookingAt() && line.endsWith("}")) {
                remember(Long.parseLong(id.group(1)), line);
            }
        }
        if (!text.endsWith("\n")) {
            queue.submit("\n"); // A crash has left half a line.
        }
    }

    private static boolean isForeign(Path file) {
        return FileAccess.of(file, LinkOption.NOFOLLOW_LINKS)
                .filter(FileAccess::isForeign)
                .isPresent();
    }

    private void append(byte[] line) throws IOException {
        if (isForeign(newer)) {
            throw new IOException(newer + " belongs to another user");
        }
        if (newer.toFile().length() > MAX_BYTES) {
            Files.move(newer, older, StandardCopyOption.ATOMIC_MOVE);
        }
        if (Files.notExists(newer, LinkOption.NOFOLLOW_LINKS)) {
            Files.createFile(newer, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        // Not through a FileChannel, which an interrupt would close before the last events.
        Files.write(newer, line, StandardOpenOption.APPEND, LinkOption.NOFOLLOW_LINKS);
    }
}
