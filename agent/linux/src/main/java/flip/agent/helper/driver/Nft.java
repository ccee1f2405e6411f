package flip.agent.helper.driver;

import java.io.IOException;
import java.time.Duration;

/** The program {@code nft}, which makes tables from a script that a person can read. */
interface Nft {
    /** For the run before {@code hello}, which the agent awaits for 5 s. */
    Duration START_TIMEOUT = Duration.ofSeconds(3);

    /** For a run during an {@code alive}. On an idle host, a run takes 20 ms. */
    Duration TIMEOUT = Duration.ofSeconds(1);

    /** For a run during which the agent may ask for the clock. The caller tries again later, with the same script. */
    Duration SHORT_TIMEOUT = Duration.ofMillis(200);

    /**
     * The same for a run that nothing waits for. This is less than any time limit that the agent sets for an answer.
     */
    Duration IDLE_TIMEOUT = Duration.ofMillis(50);

    /** Carries out the script as one transaction. */
    void run(String script, Duration timeout) throws IOException;
}
