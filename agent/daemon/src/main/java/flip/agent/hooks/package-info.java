/** Runs the user's programs that follow the plan: {@code change}, {@code notify}, {@code fence} and {@code check}. */
@NullMarked
package flip.agent.hooks;

import org.jspecify.annotations.NullMarked;
