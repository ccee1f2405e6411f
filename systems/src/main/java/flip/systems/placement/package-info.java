/**
 * Plans: who should hold what, as a pure function of a view.
 *
 * <p>May use {@code catalog}, {@code flip.membership.protocol} and {@code flip.membership.wire}.
 */
@NullMarked
package flip.systems.placement;

import org.jspecify.annotations.NullMarked;
