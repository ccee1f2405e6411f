/** Tools for child processes: the search for process trees, the lines of an output, and the way to start the helper. */
@NullMarked
package flip.agent.process;

import org.jspecify.annotations.NullMarked;
