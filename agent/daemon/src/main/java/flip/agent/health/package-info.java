/** Runs health checks, and reports their results to the node (docs/guides/health.md). */
@NullMarked
package flip.agent.health;

import org.jspecify.annotations.NullMarked;
