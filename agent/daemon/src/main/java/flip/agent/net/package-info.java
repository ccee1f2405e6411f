/** The network: sealed datagrams, sealed frames over TCP for long payloads, and the addresses of the other servers. */
@NullMarked
package flip.agent.net;

import org.jspecify.annotations.NullMarked;
