package flip.agent.helper.jobs;

import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.ForwardingKernel;
import flip.agent.kernel.Kernel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A fault: a command with the word "slow" starts only when the file "go" exists. */
final class SlowSpawn extends ForwardingKernel {
    SlowSpawn(Kernel real) {
        super(real);
    }

    @Override
    public int spawn(List<String> command, Map<String, String> environment, List<Integer> descriptors)
            throws ErrnoException {
        while (command.toString().contains("slow") && !Files.exists(Path.of(System.getenv("FAULT_FOLDER"), "go"))) {
            sleep(Duration.ofMillis(10));
        }
        return super.spawn(command, environment, descriptors);
    }
}
