/** {@code flip status} and {@code flip plan}: where the addresses and jobs are, and where they would go. */
@NullMarked
package flip.agent.cli.status;

import org.jspecify.annotations.NullMarked;
