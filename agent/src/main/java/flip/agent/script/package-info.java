/**
 * Runs of scripts, with time limits, limited output, and an end for whole process trees.
 *
 * <p>May use the core, {@code os}, {@code config} and {@code disk}.
 */
@NullMarked
package flip.agent.script;

import org.jspecify.annotations.NullMarked;
