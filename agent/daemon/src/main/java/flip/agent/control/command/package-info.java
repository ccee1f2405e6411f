/**
 * The commands of operators, from their checks to the wait for the servers. {@code Execution} has the sequence that
 * they share, and each family, such as {@code DrainCommands}, has its own plans, waits and warnings.
 */
@NullMarked
package flip.agent.control.command;

import org.jspecify.annotations.NullMarked;
