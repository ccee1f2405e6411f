/**
 * Serves the management API by HTTP, on a Unix socket and over TCP. {@code Routes} lists all operations.
 *
 * <p>May use the core, {@code os}, {@code api}, {@code config} and {@code telemetry}.
 */
@NullMarked
package flip.agent.http;

import org.jspecify.annotations.NullMarked;
