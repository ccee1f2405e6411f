/**
 * Drivers: resident programs that hold data for the agent. Their line protocol and their
 * supervision.
 *
 * <p>May use the core, {@code os}, {@code api}, {@code telemetry}, {@code script} and {@code disk}.
 */
@NullMarked
package flip.agent.driver;

import org.jspecify.annotations.NullMarked;
