/** The shell scripts that add, remove and announce an address, without an agent. */
@NullMarked
package flip.lab.e2e.scripts;

import org.jspecify.annotations.NullMarked;
