/** The keys of the cluster, and their rotation. */
@NullMarked
package flip.agent.control.keys;

import org.jspecify.annotations.NullMarked;
