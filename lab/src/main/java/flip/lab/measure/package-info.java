/**
 * Everything that the bench and the fault matrix share: the programs that they measure, and the pages that they write.
 *
 * <p>May use the core and {@code e2e}.
 */
@NullMarked
package flip.lab.measure;

import org.jspecify.annotations.NullMarked;
