/** Loads plugins, and calls them with time limits (docs/reference/plugins.md). */
@NullMarked
package flip.agent.plugins;

import org.jspecify.annotations.NullMarked;
