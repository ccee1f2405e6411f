package flip.agent.runtime;

import com.google.common.util.concurrent.Uninterruptibles;
import flip.agent.disk.DataDirException;
import flip.agent.disk.SideFile;
import flip.agent.os.Threads;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a file on a thread of its own, because the event loop must not wait for a disk. A failure is only logged. */
final class SideFileWriter implements AutoCloseable {
    private static final Duration FINAL_WRITE_TIMEOUT = Duration.ofSeconds(2);
    private static final Logger log = LoggerFactory.getLogger(SideFileWriter.class);

    private final SideFile file;
    private final Supplier<String> text;
    private final ExecutorService writer;
    private final AtomicBoolean isWritePending = new AtomicBoolean();

    /** Makes a writer, whose thread calls {@code text} before each write. */
    SideFileWriter(String threadName, SideFile file, Supplier<String> text) {
        this.file = file;
        this.text = text;
        writer = Threads.scheduler(threadName);
    }

    void scheduleWrite() {
        if (isWritePending.compareAndSet(false, true)) {
            writer.execute(this::write);
        }
    }

    private void write() {
        isWritePending.set(false);
        try {
            file.write(text.get());
        } catch (DataDirException e) {
            log.warn("{}", e.getMessage());
        }
    }

    @Override
    public void close() {
        writer.shutdown();
        if (!Uninterruptibles.awaitTerminationUninterruptibly(writer, FINAL_WRITE_TIMEOUT)) {
            log.warn("{} was not written: the disk does not answer", file.path());
        }
    }
}
