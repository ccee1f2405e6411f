/**
 * End-to-end laboratory: real launchers and scripts on servers in network namespaces. It can cause faults, and watches
 * every address, also with a client.
 *
 * <p>May use the core.
 */
@NullMarked
package flip.lab.e2e;

import org.jspecify.annotations.NullMarked;
