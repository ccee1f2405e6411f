/**
 * Node, reconciler and holdings: what this server holds, and what it should hold. Pure, like the membership below.
 *
 * <p>May use {@code catalog}, {@code placement}, {@code flip.membership} and {@code flip.membership.protocol}.
 */
@NullMarked
package flip.systems;

import org.jspecify.annotations.NullMarked;
