/** {@code flip release}: releases what an agent has left on its server, without a running agent. */
@NullMarked
package flip.agent.cli.release;

import org.jspecify.annotations.NullMarked;
