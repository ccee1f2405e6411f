/** Questions about this host, for the agent and for commands. */
@NullMarked
package flip.agent.host;

import org.jspecify.annotations.NullMarked;
