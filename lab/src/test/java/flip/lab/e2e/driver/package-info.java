/** The helper process that holds and watches addresses, mostly spoken to as an agent would. */
@NullMarked
package flip.lab.e2e.driver;

import org.jspecify.annotations.NullMarked;
