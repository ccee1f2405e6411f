/** Parts that all commands share: terminal, tables, and the client of the management socket. */
@NullMarked
package flip.agent.cli.common;

import org.jspecify.annotations.NullMarked;
