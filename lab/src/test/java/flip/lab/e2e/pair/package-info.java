/** Clusters of two servers, with and without a witness. */
@NullMarked
package flip.lab.e2e.pair;

import org.jspecify.annotations.NullMarked;
