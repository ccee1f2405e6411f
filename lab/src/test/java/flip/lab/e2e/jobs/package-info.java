/** Jobs and scripts that run beside an address. */
@NullMarked
package flip.lab.e2e.jobs;

import org.jspecify.annotations.NullMarked;
