/** Health checks, checks of data, hooks and plugins (docs/guides/health.md). */
@NullMarked
package flip.agent.health;

import org.jspecify.annotations.NullMarked;
