/**
 * Simulator on the command line, on all processor cores.
 *
 * <p>May use the core, {@code sim} and {@code check}.
 */
@NullMarked
package flip.lab.run;

import org.jspecify.annotations.NullMarked;
