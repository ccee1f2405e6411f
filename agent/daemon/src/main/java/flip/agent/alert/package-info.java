/** Runs the hook {@code alert} when the status calls for it, and remembers what the operator was last told. */
@NullMarked
package flip.agent.alert;

import org.jspecify.annotations.NullMarked;
