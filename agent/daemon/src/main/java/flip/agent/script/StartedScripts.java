package flip.agent.script;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import flip.agent.os.HostBoot;
import flip.agent.os.Threads;
import flip.systems.catalog.DatumName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The record of the items whose {@code alive} script has begun since this host booted, and for which no {@code down}
 * has succeeded since. It tells a {@code down} that fails because the item cannot be stopped from one that fails
 * because there is nothing to stop.
 *
 * <p>Each item has an empty file, its <em>mark</em>, so that all of flip's processes can share the record without a
 * lock. A mark is named after its boot, so it need not survive a power cut. It takes no block of the disk, and its
 * folder stays, so a full disk does not lose it.
 *
 * <p>The scripts matter more than their record. One thread therefore makes the changes in order, and a caller waits for
 * it only briefly, or not at all if the disk is known to hang. This class is thread-safe.
 */
public final class StartedScripts {
    private static final String FOLDER = "started-scripts";

    /** Longest time for which a change of the record holds up a script or its outcome. */
    private static final Duration MAX_WAIT = Duration.ofMillis(200);

    private static final Logger log = LoggerFactory.getLogger(StartedScripts.class);

    private final Path folder;
    private final String bootPrefix;
    private final Executor writer;

    /** Only the writer uses this. */
    private boolean hasDeletedEarlierBoots;

    // The fields below are guarded by this.

    /** The changes that the disk has not made yet. Only the last one of each item counts, which bounds their number. */
    private final SequencedMap<DatumName, Change> pending = new LinkedHashMap<>();

    private boolean isWriting;
    private long writeBeganNanos;

    /** A change of one mark. Its result says whether it has made a difference on the disk. */
    private record Change(boolean isStarted, CompletableFuture<Boolean> result) {}

    StartedScripts(Path dataDir, String boot, Executor writer) {
        this.folder = dataDir.resolve(FOLDER);
        this.bootPrefix = boot + ".";
        this.writer = writer;
    }

    /** Returns the record of this boot. It does not touch data_dir yet. */
    public static StartedScripts in(Path dataDir) {
        ScheduledThreadPoolExecutor writer = Threads.scheduler("flip-marks");
        writer.setKeepAliveTime(1, TimeUnit.MINUTES);
        writer.allowCoreThreadTimeOut(true);
        return new StartedScripts(dataDir, HostBoot.id(), writer);
    }

    /** Returns whether the item may be running. This waits for the disk. */
    public boolean contains(DatumName item) {
        synchronized (this) {
            Change change = pending.get(item);
            if (change != null) {
                return change.isStarted();
            }
        }
        return Files.exists(mark(item));
    }

    /** Records that the item's {@code alive} is about to begin, and returns whether that has made a new mark. */
    public boolean add(DatumName item) {
        return await(submit(item, true));
    }

    /** Records that the item has stopped. This waits briefly for the disk, because the process may be about to exit. */
    public void remove(DatumName item) {
        await(submit(item, false));
    }

    /** Like {@link #remove}, but never waits. */
    public void removeAsync(DatumName item) {
        Threads.reportIfFails(submit(item, false));
    }

    private synchronized CompletableFuture<Boolean> submit(DatumName item, boolean isStarted) {
        Change change = new Change(isStarted, new CompletableFuture<>());
        pending.put(item, change);
        if (!isWriting) {
            writeBeganNanos = System.nanoTime();
            try {
                writer.execute(this::writeAll);
                isWriting = true;
            } catch (OutOfMemoryError noThread) {
                change.result().complete(false); // The next change tries again to start the writer.
            }
        }
        return change.result();
    }

    private boolean await(CompletableFuture<Boolean> result) {
        return !isDiskHanging()
                && result.completeOnTimeout(false, MAX_WAIT.toNanos(), TimeUnit.NANOSECONDS)
                        .join();
    }

    private synchronized boolean isDiskHanging() {
        return isWriting && System.nanoTime() - writeBeganNanos > MAX_WAIT.toNanos();
    }

    private void writeAll() {
        for (var next = beginNext(); next.isPresent(); next = beginNext()) {
            DatumName item = next.get().getKey();
            Change change = next.get().getValue();
            boolean isChanged = write(item, change.isStarted());
            synchronized (this) {
                pending.remove(item, change);
            }
            change.result().complete(isChanged);
        }
    }

    private synchronized Optional<Map.Entry<DatumName, Change>> beginNext() {
        isWriting = !pending.isEmpty();
        writeBeganNanos = System.nanoTime();
        return Optional.ofNullable(pending.firstEntry());
    }

    private boolean write(DatumName item, boolean isStarted) {
        try {
            if (!isStarted) {
                return Files.deleteIfExists(mark(item));
            }

            Files.createDirectories(folder);
            boolean isNew = mark(item).toFile().createNewFile();
            if (!hasDeletedEarlierBoots) {
                hasDeletedEarlierBoots = true;
                deleteEarlierBoots();
            }
            return isNew;
        } catch (IOException e) {
            log.warn("cannot record that {} has {}: {}", item, isStarted ? "started" : "stopped", e.toString());
            return false;
        }
    }

    private void deleteEarlierBoots() {
        try (Stream<Path> marks = Files.list(folder)) {
            for (Path earlier : marks.filter(
                            it -> !String.valueOf(it.getFileName()).startsWith(bootPrefix))
                    .toList()) {
                Files.deleteIfExists(earlier);
            }
        } catch (IOException e) {
            log.debug("the marks of an earlier boot stay until the next one: {}", e.toString());
        }
    }

    /** The name is a hash, because the id of an item may have any characters, and be too long for a file name. */
    private Path mark(DatumName item) {
        return folder.resolve(bootPrefix
                + Hashing.sha256()
                        .newHasher()
                        .putInt(item.system().length())
                        .putString(item.system() + item.datum(), UTF_8)
                        .hash());
    }
}
