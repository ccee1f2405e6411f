/** Tests of the twin. */
@NullMarked
package flip.lab.faults.twin;

import org.jspecify.annotations.NullMarked;
