/** Serves the management API by HTTP, on a Unix socket and over TCP. {@code Routes} lists all operations. */
@NullMarked
package flip.agent.http;

import org.jspecify.annotations.NullMarked;
