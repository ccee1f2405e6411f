/** Describes in sentences what a configuration guarantees. */
@NullMarked
package flip.agent.config.guarantees;

import org.jspecify.annotations.NullMarked;
