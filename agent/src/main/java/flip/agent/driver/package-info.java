/**
 * Drivers: resident programs that hold data for the agent. Their line protocol and their supervision.
 *
 * <p>May use the core, {@code os}, {@code api}, {@code telemetry}, {@code script} and {@code disk}. The cleanup after a
 * dead helper also uses {@code kernel} and {@code helper}.
 */
@NullMarked
package flip.agent.driver;

import org.jspecify.annotations.NullMarked;
