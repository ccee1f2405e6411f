/** Watches the virtual addresses: which are on this host, and which another host claims. */
@NullMarked
package flip.agent.host;

import org.jspecify.annotations.NullMarked;
