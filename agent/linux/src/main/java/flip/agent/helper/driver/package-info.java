/** The address driver: its protocol, what it holds, and its kernel leases. */
@NullMarked
package flip.agent.helper.driver;

import org.jspecify.annotations.NullMarked;
