/** Decides who should hold what, and reads that plan from a view. */
@NullMarked
package flip.systems.placement;

import org.jspecify.annotations.NullMarked;
