/**
 * Recording of a node, for a replay of what went wrong.
 *
 * <p>May use the core and {@code os}.
 */
@NullMarked
package flip.agent.dump;

import org.jspecify.annotations.NullMarked;
