/**
 * Bytes of messages and of the persistent state.
 *
 * <p>May use {@code protocol}.
 */
@NullMarked
package flip.membership.wire;

import org.jspecify.annotations.NullMarked;
