/**
 * The entry point. It wires the other packages together, and ends the process.
 *
 * <p>May use every package of the agent, and the core. No other package may use it.
 */
@NullMarked
package flip.agent;

import org.jspecify.annotations.NullMarked;
