/** The helper's connection to its agent: lines, the log and the lock. None of them waits for the agent. */
@NullMarked
package flip.agent.helper.io;

import org.jspecify.annotations.NullMarked;
