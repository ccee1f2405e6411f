package flip.agent.alert;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import flip.agent.api.ApiJson;
import flip.agent.disk.DataDirException;
import flip.agent.disk.SideFile;
import flip.agent.os.Threads;
import flip.systems.diagnosis.AlertPolicy;
import flip.systems.diagnosis.ProblemId;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code alerts.json} in {@code data_dir}, which tells the next agent what the operator was last told. Without
 * it, a restart between an alert and the repair would lose the all-clear.
 *
 * <p>An alert never waits for this file. It is written on another thread, and a failure costs at most a repeated alert
 * or that all-clear.
 */
final class AlertMemoryFile {
    private static final Logger log = LoggerFactory.getLogger("flip.alert");

    /**
     * The content of the file.
     *
     * @param toldAt time of day of the last alert, as in ISO 8601
     * @param key absent before version 3.0
     */
    private record Content(List<ProblemId> errors, List<Long> untoldFailovers, String toldAt, String key) {
        Content {
            // The code of a later version is read as null.
            errors = errors.stream().filter(it -> it.code() != null).toList();
            untoldFailovers = List.copyOf(untoldFailovers);
            toldAt = Instant.parse(toldAt).toString();
            key = Objects.requireNonNullElse(key, "");
        }
    }

    /** What was stored, and the time of day at which its errors were told. */
    record Stored(AlertPolicy.Memory memory, Instant toldAt) {
        static final Stored NOTHING = new Stored(AlertPolicy.Memory.EMPTY, Instant.EPOCH);
    }

    private final SideFile file;
    private volatile Stored written = Stored.NOTHING;
    private volatile boolean hasFailed;
    private CompletableFuture<?> write = CompletableFuture.completedFuture(null);

    AlertMemoryFile(Path dataDir) {
        file = new SideFile(dataDir.resolve("alerts.json"));
    }

    /** Reads the file. One that is missing or damaged counts as empty. */
    Stored read() {
        try {
            written = file.read()
                    .map(text -> ApiJson.read(text, Content.class))
                    .map(it -> new Stored(
                            new AlertPolicy.Memory(
                                    ImmutableSortedSet.copyOf(it.errors()),
                                    ImmutableList.copyOf(it.untoldFailovers()),
                                    it.key()),
                            Instant.parse(it.toldAt())))
                    .orElse(Stored.NOTHING);
        } catch (DataDirException | RuntimeException e) { // Gson wraps what the record's constructor throws.
            log.warn(
                    "{} is ignored, so an earlier alert may be repeated or get no all-clear: {}",
                    file.path(),
                    e.getMessage());
        }
        return written;
    }

    /** Begins to store this, unless it is stored already or a write is under way. The caller repeats the call. */
    synchronized void update(Stored wanted) {
        if (write.isDone() && !wanted.equals(written)) {
            write = CompletableFuture.runAsync(() -> write(wanted), Threads.POOL);
            Threads.reportIfFails(write);
        }
    }

    private void write(Stored wanted) {
        AlertPolicy.Memory memory = wanted.memory();
        try {
            file.write(ApiJson.write(new Content(
                    memory.errors().asList(), memory.untold(), wanted.toldAt().toString(), memory.key())));
            written = wanted;
            hasFailed = false;
        } catch (DataDirException e) {
            if (!hasFailed) {
                log.warn("the last alert cannot be recorded, so a restart may repeat it: {}", e.getMessage());
            }
            hasFailed = true;
        }
    }
}
