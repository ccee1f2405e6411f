/**
 * The decisions about the script helper, which the agent and the simulator share. {@link ScriptRouter} and
 * {@link HelperWatchdog} are the agent's side, and {@link HeldItems} is the helper's. The helper process loads these
 * classes, so they should use little else of the core.
 */
@NullMarked
package flip.systems.scripts;

import org.jspecify.annotations.NullMarked;
