/** Checks of the model in docs/internals/model, by TLC. */
@NullMarked
package flip.lab.model;

import org.jspecify.annotations.NullMarked;
