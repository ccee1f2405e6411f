/** The command that writes the configuration of a new cluster. */
@NullMarked
package flip.agent.cli.init;

import org.jspecify.annotations.NullMarked;
