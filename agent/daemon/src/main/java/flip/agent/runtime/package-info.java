/** Runs the node on its event loop. Adapters carry the node's calls to network, disk, scripts and drivers. */
@NullMarked
package flip.agent.runtime;

import org.jspecify.annotations.NullMarked;
