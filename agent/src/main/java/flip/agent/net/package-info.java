/**
 * The network: sealed datagrams, sealed frames over TCP for long payloads, and the addresses of the other servers.
 *
 * <p>May use the core and {@code os}.
 */
@NullMarked
package flip.agent.net;

import org.jspecify.annotations.NullMarked;
