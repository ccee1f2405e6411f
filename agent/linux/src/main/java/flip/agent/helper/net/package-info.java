/** Adds, removes and announces addresses, for the driver, the watch and the agent. */
@NullMarked
package flip.agent.helper.net;

import org.jspecify.annotations.NullMarked;
