/**
 * The address driver: its protocol, what it holds, and its kernel leases.
 *
 * <p>May use the core, {@code os}, {@code kernel} and {@code helper.io}.
 */
@NullMarked
package flip.agent.helper.driver;

import org.jspecify.annotations.NullMarked;
