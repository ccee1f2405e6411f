/**
 * Values of the protocol: messages, views, ballots and the agreed configuration.
 *
 * <p>May use no other package of flip.
 */
@NullMarked
package flip.membership.protocol;

import org.jspecify.annotations.NullMarked;
