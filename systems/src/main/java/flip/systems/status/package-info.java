/** Finds out what the status shows. No view or plan depends on it. */
@NullMarked
package flip.systems.status;

import org.jspecify.annotations.NullMarked;
