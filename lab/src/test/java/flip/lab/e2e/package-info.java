/**
 * Tests of the laboratory itself. The end-to-end tests, with real agents, scripts and addresses, are in a package for
 * each feature below this one, and what they build on is in {@code fixture}.
 */
@NullMarked
package flip.lab.e2e;

import org.jspecify.annotations.NullMarked;
