/** Questions about this host, and command lines for its shell, for the agent and for commands. */
@NullMarked
package flip.agent.host;

import org.jspecify.annotations.NullMarked;
