/** The command {@code flip import}. */
@NullMarked
package flip.agent.cli.migrate;

import org.jspecify.annotations.NullMarked;
