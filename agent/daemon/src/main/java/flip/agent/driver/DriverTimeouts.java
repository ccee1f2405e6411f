package flip.agent.driver;

import java.time.Duration;

/**
 * Time limits for the process of a resident program.
 *
 * @param hello from the start of the process to its hello
 * @param reply for the first answer to {@code clock}, and for giving a last will back
 * @param exit from closing the input of a process to killing it
 */
public record DriverTimeouts(Duration hello, Duration reply, Duration exit) {
    public static final DriverTimeouts DEFAULT =
            new DriverTimeouts(Duration.ofSeconds(5), Duration.ofSeconds(5), DriverProcess.GRACE);
}
