/** {@code flip agent}: the arguments that start an agent, and the generated cluster of {@code --dev}. */
@NullMarked
package flip.agent.cli.agent;

import org.jspecify.annotations.NullMarked;
