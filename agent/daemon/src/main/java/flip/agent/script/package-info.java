/** Runs of scripts, with time limits, limited output, and an end for whole process trees. */
@NullMarked
package flip.agent.script;

import org.jspecify.annotations.NullMarked;
