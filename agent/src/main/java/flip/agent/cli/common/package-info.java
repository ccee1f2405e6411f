/**
 * Parts that all commands share: terminal, tables, and the client of the management socket.
 *
 * <p>May use the core, {@code os}, {@code api} and {@code config}.
 */
@NullMarked
package flip.agent.cli.common;

import org.jspecify.annotations.NullMarked;
