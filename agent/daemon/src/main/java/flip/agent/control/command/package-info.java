/** The commands of operators, from their checks to the wait for the servers. */
@NullMarked
package flip.agent.control.command;

import org.jspecify.annotations.NullMarked;
