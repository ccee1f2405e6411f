/**
 * Adds, removes and announces addresses, for the driver, the watch and the agent.
 *
 * <p>May use the core, {@code os}, {@code kernel}, {@code helper.io} and {@code config.address}.
 */
@NullMarked
package flip.agent.helper.net;

import org.jspecify.annotations.NullMarked;
