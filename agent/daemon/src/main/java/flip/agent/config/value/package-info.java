/** The settings as typed values. The readers make them, and the rules and the rest of the agent use them. */
@NullMarked
package flip.agent.config.value;

import org.jspecify.annotations.NullMarked;
