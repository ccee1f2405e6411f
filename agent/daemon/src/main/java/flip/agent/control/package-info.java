/** Implements the management API. Each subject has a package below this one. */
@NullMarked
package flip.agent.control;

import org.jspecify.annotations.NullMarked;
