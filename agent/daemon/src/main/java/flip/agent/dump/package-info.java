/** Recording of a node, for a replay of what went wrong. */
@NullMarked
package flip.agent.dump;

import org.jspecify.annotations.NullMarked;
