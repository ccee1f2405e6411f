/**
 * Runs the elections of this server on a thread of their own, and serves their socket. Start with
 * {@code ElectionService}.
 */
@NullMarked
package flip.agent.election;

import org.jspecify.annotations.NullMarked;
