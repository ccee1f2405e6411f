/** The rules about several values together. They see only typed values and positions, and ask nothing of the host. */
@NullMarked
package flip.agent.config.rules;

import org.jspecify.annotations.NullMarked;
