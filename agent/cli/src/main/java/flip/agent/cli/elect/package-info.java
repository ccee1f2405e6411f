/** {@code flip elect}: a client of the election socket, which needs neither root nor flip.json. */
@NullMarked
package flip.agent.cli.elect;

import org.jspecify.annotations.NullMarked;
