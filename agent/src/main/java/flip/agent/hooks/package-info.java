/**
 * Runs the user's programs that follow the plan: {@code change}, {@code fence} and {@code check}.
 *
 * <p>May use the core, {@code os}, {@code api}, {@code telemetry}, {@code script}, {@code plugins} and {@code config}.
 */
@NullMarked
package flip.agent.hooks;

import org.jspecify.annotations.NullMarked;
