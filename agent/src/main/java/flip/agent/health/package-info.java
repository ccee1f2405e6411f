/**
 * Runs health checks, and reports their results to the node (docs/guides/health.md).
 *
 * <p>May use the core, {@code os} and {@code hooks}.
 */
@NullMarked
package flip.agent.health;

import org.jspecify.annotations.NullMarked;
