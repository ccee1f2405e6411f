/** This server's configuration file: reloads, and its way into the cluster. */
@NullMarked
package flip.agent.control.file;

import org.jspecify.annotations.NullMarked;
