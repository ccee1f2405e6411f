package flip.agent.script;

import flip.agent.os.ProcessLauncher;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Stock of named pipes in a private folder of this agent. They are made in batches, because one {@code mkfifo} for each
 * run would cost as much as the run.
 */
final class PipePool {
    private static final String PREFIX = "flip-scripts-";
    private static final int BATCH_SIZE = 128;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);
    private static final Duration STALE_AFTER = Duration.ofDays(1);
    private static final Set<PosixFilePermission> PRIVATE = PosixFilePermissions.fromString("rwx------");

    private final Path parent;
    private final Queue<Path> stock = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean sweepIsDue = new AtomicBoolean();
    private volatile Optional<UserPrincipal> user = Optional.empty();

    // The fields below are guarded by this.
    private Optional<Path> folder = Optional.empty();
    private long made;

    /** Time until which no further batch is tried, so that a hung folder delays one run only. */
    private long pauseEndNanos = System.nanoTime();

    /** Makes an empty pool. Its folder will be in {@code parent}, which other users may write, too. */
    PipePool(Path parent) {
        this.parent = parent;
    }

    /** Returns an unused pipe. The caller deletes its file. */
    Path take() throws IOException {
        while (true) {
            Path name = stock.poll();
            if (name == null) {
                fill(1);
            } else if (isOurs(name.resolveSibling("")) && Files.exists(name)) {
                return name;
            }
        }
    }

    /**
     * Refills a stock that runs low, and deletes old folders. Any user can make the deletion last for minutes, so
     * nothing may wait for the caller.
     */
    void topUp() {
        try {
            synchronized (this) { // An empty stock is not refilled, because the pool may be closed.
                fill(stock.isEmpty() ? 0 : BATCH_SIZE / 2);
            }
        } catch (IOException e) {
            // The run that finds no pipe tries again, and reports the reason.
        }
        if (sweepIsDue.getAndSet(false)) {
            sweep();
        }
    }

    /**
     * Tells whether a folder is still this agent's own. After the host has cleaned its temporary files, any user can
     * put a link or another folder in its place.
     */
    private boolean isOurs(Path folder) {
        try {
            // All attributes are read in one call. Between two calls, a user could exchange the folder for a link of
            // root.
            PosixFileAttributes found =
                    Files.readAttributes(folder, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return found.isDirectory()
                    && user.equals(Optional.of(found.owner()))
                    && PRIVATE.containsAll(found.permissions());
        } catch (IOException e) {
            return false; // The folder is gone, or out of reach.
        }
    }

    /** Makes a batch, unless the stock has so many pipes. */
    private synchronized void fill(int enough) throws IOException {
        if (stock.size() >= enough) {
            return;
        }
        long now = System.nanoTime();
        if (now - pauseEndNanos < 0) {
            throw new IOException("mkfifo has just failed in " + parent);
        }
        Path place = folder();
        List<Path> names = new ArrayList<>();
        List<String> command = new ArrayList<>(List.of("mkfifo", "-m", "600"));
        for (int i = 0; i < BATCH_SIZE; i++) {
            Path name = place.resolve(Long.toString(made++));
            names.add(name);
            command.add(name.toAbsolutePath().toString());
        }
        ProcessLauncher.Result result = ProcessLauncher.run(command);
        if (!result.isOk()) {
            pauseEndNanos = System.nanoTime() + RETRY_DELAY.toNanos();
            throw new IOException("mkfifo failed in " + place + ": " + result.errorMessage());
        }
        stock.addAll(names);
        pauseEndNanos = now;
    }

    private Path folder() throws IOException {
        if (folder.isEmpty() || !isOurs(folder.get())) {
            Path another = Files.createTempDirectory(parent, PREFIX);
            folder = Optional.of(another);
            user = Optional.of(Files.getOwner(another));
            if (!isOurs(another)) { // Otherwise take() would make folders without end.
                Files.delete(another);
                throw new IOException("the file system of " + parent + " does not support private directories");
            }
            sweepIsDue.set(true);
        }
        return folder.get();
    }

    /**
     * Deletes the folders that killed agents left, a day after their last use. An agent that runs and loses its folder
     * makes another one. Only real folders of the agent's own user are touched, because nobody else can exchange those
     * meanwhile.
     */
    private void sweep() {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(parent, PREFIX + "*")) {
            for (Path each : all) {
                // The age is tested first, because the name of an owner takes much longer to find.
                FileTime used = Files.getLastModifiedTime(each, LinkOption.NOFOLLOW_LINKS);
                if (used.toInstant().isBefore(Instant.now().minus(STALE_AFTER)) && isOurs(each)) {
                    delete(each);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            // Another process deletes them at the same time. The next agent tries again.
        }
    }

    /** Deletes the stock and the folder. */
    synchronized void delete() {
        stock.clear();
        try {
            if (folder.isPresent() && isOurs(folder.get())) {
                delete(folder.get());
            }
        } catch (IOException e) {
            // The folder stays until the next agent removes it.
        }
    }

    private static void delete(Path folder) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                Files.deleteIfExists(file);
            }
        }
        Files.deleteIfExists(folder);
    }
}
