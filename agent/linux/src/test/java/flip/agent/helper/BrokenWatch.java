package flip.agent.helper;

import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.ForwardingKernel;
import flip.agent.kernel.Kernel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Breaks the thread of the watch once the file "fails" or "hangs" exists. */
public final class BrokenWatch extends ForwardingKernel {
    public BrokenWatch(Kernel kernel) {
        super(kernel);
    }

    @Override
    public Optional<byte[]> read(int fd) throws ErrnoException {
        if (Thread.currentThread().getName().equals("flip-watch")) {
            if (Files.exists(Path.of("fails"))) {
                throw new OutOfMemoryError("injected");
            }
            if (Files.exists(Path.of("hangs"))) {
                sleep(Duration.ofHours(1));
            }
        }
        return super.read(fd);
    }
}
