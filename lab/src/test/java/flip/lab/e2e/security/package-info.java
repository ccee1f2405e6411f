/** Agents under hostile packets, answers and floods. */
@NullMarked
package flip.lab.e2e.security;

import org.jspecify.annotations.NullMarked;
