/**
 * Membership of a cluster: probing, agreement, leases and recovery. The package is pure: it has no clock, thread,
 * socket, file or log.
 *
 * <p>May use {@code protocol} and {@code wire}.
 */
@NullMarked
package flip.membership;

import org.jspecify.annotations.NullMarked;
