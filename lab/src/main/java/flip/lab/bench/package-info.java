/**
 * Benchmarks of flip and keepalived, written as tables.
 *
 * <p>May use the core, {@code measure} and {@code e2e}.
 */
@NullMarked
package flip.lab.bench;

import org.jspecify.annotations.NullMarked;
