/** The text of a configuration: JSON with positions, and the problems found in it. */
@NullMarked
package flip.agent.config.json;

import org.jspecify.annotations.NullMarked;
