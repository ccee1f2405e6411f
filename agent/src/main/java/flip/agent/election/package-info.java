/**
 * Runs the elections of this server on a thread of their own, and serves their socket. Start with
 * {@code ElectionService}.
 *
 * <p>May use the core, {@code os}, {@code api}, {@code config} and {@code telemetry}.
 */
@NullMarked
package flip.agent.election;

import org.jspecify.annotations.NullMarked;
