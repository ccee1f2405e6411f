/**
 * Clusters in virtual time, each grown from one seed.
 *
 * <p>May use the core and {@code check}.
 */
@NullMarked
package flip.lab.sim;

import org.jspecify.annotations.NullMarked;
