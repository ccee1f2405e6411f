/**
 * Loads plugins, and calls them with time limits (docs/reference/plugins.md).
 *
 * <p>May use the core, {@code os}, {@code api}, {@code telemetry}, {@code script} and {@code flip.plugin}.
 */
@NullMarked
package flip.agent.plugins;

import org.jspecify.annotations.NullMarked;
