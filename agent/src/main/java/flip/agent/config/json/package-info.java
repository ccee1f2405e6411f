/**
 * JSON with positions, and the problems found in it.
 *
 * <p>May use the core and {@code os}.
 */
@NullMarked
package flip.agent.config.json;

import org.jspecify.annotations.NullMarked;
