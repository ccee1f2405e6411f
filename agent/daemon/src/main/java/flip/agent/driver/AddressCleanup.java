package flip.agent.driver;

import flip.agent.helper.driver.Holdings;
import flip.agent.helper.driver.Reply;
import flip.agent.helper.driver.Request;
import flip.agent.helper.io.DriverLock;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.NativeKernel;
import flip.systems.event.Run;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes the addresses of a dead helper, with the helper's own classes. */
final class AddressCleanup implements Cleanup {
    private static final Logger log = LoggerFactory.getLogger("flip.drivers");

    private final Path lockFile;

    AddressCleanup(Path lockFile) {
        this.lockFile = lockFile;
    }

    @Override
    public void prepare() {
        try {
            Kernel kernel = NativeKernel.load();
            try (DriverLock lock = DriverLock.open(kernel, lockFile);
                    Holdings holdings = new Holdings(kernel, log::debug, lock)) {
                holdings.warmUp();
            }
        } catch (IOException e) {
            log.warn("if the driver dies, the agent may not be able to release its addresses: {}", e.getMessage());
        }
    }

    @Override
    public Optional<List<Run>> release(List<Run> runs) throws IOException {
        Kernel kernel = NativeKernel.load();
        try (DriverLock lock = DriverLock.open(kernel, lockFile)) {
            if (!lock.acquireSoon()) {
                return Optional.empty();
            }
            try (Holdings holdings = new Holdings(kernel, log::warn, lock)) {
                return Optional.of(release(holdings, runs));
            }
        }
    }

    private static List<Run> release(Holdings holdings, List<Run> runs) throws IOException {
        List<Request> requests = new ArrayList<>();
        for (Run run : runs) {
            requests.add(new Request(run.system(), run.datum(), run.configJson()));
        }
        List<Reply> replies = holdings.release(requests);
        // The kernel lease also finds an address whose interface has a new name.
        if (!replies.stream().allMatch(Reply::isOk) && holdings.removeLeftovers()) {
            replies = holdings.release(requests);
        }
        List<Run> released = new ArrayList<>();
        for (int at = 0; at < runs.size(); at++) {
            Run run = runs.get(at);
            if (replies.get(at).isOk()) {
                released.add(run);
            } else {
                log.warn(
                        "{}/{} waits for the next driver: {}",
                        run.system(),
                        run.datum(),
                        replies.get(at).text());
            }
        }
        log.info("no driver runs, so the agent has released {} of {} addresses", released.size(), runs.size());
        return released;
    }
}
