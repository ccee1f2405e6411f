/** Drivers: resident programs that hold data for the agent. Their line protocol and their supervision. */
@NullMarked
package flip.agent.driver;

import org.jspecify.annotations.NullMarked;
