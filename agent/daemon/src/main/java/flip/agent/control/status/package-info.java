/** Makes the status and its problems from a snapshot of the node. */
@NullMarked
package flip.agent.control.status;

import org.jspecify.annotations.NullMarked;
