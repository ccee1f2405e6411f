/** Health checks and role checks, and the moves that they cause. */
@NullMarked
package flip.lab.e2e.health;

import org.jspecify.annotations.NullMarked;
