/**
 * Leader election through the flip agent of this host. Start at {@link flip.client.Election}.
 *
 * <p>May use only the JDK.
 */
@NullMarked
package flip.client;

import org.jspecify.annotations.NullMarked;
