/**
 * Checkers of the invariants, one class for each.
 *
 * <p>May use the core.
 */
@NullMarked
package flip.lab.check;

import org.jspecify.annotations.NullMarked;
