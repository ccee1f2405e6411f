/**
 * Fault matrix: real programs with real addresses, under every fault.
 *
 * <p>May use the core, {@code measure} and {@code e2e}.
 */
@NullMarked
package flip.lab.faults;

import org.jspecify.annotations.NullMarked;
