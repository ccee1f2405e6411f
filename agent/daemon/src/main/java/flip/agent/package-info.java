/** The entry point. It wires the other packages together, and ends the process. */
@NullMarked
package flip.agent;

import org.jspecify.annotations.NullMarked;
