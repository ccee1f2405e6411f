package flip.agent.cli.agent;

import java.nio.file.Path;
import java.util.Optional;

/** Starts an agent. It keeps the commands independent of the daemon's wiring. */
@FunctionalInterface
public interface AgentRunner {
    /** Runs an agent to its end, and returns the exit code. */
    int run(Path config, Optional<String> id);
}
