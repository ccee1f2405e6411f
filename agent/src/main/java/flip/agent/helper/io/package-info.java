/**
 * The helper's connection to its agent: lines, the log and the lock. None of them waits for the agent.
 *
 * <p>May use the core, {@code os} and {@code kernel}.
 */
@NullMarked
package flip.agent.helper.io;

import org.jspecify.annotations.NullMarked;
