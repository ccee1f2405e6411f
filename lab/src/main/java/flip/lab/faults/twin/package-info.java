/**
 * The twin: one pair of files runs under keepalived and, imported, under flip. Both get the same faults.
 * {@code StepRunner} observes a step, {@code Judge} compares the two programs, and {@code Excuse} names what it finds.
 *
 * <p>May use {@code faults}, {@code measure}, {@code e2e} and {@code check}.
 */
@NullMarked
package flip.lab.faults.twin;

import org.jspecify.annotations.NullMarked;
