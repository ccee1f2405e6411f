/** Compiles cores with a mistake, for the controls of all modules. Never shipped. */
@NullMarked
package flip.mutant;

import org.jspecify.annotations.NullMarked;
