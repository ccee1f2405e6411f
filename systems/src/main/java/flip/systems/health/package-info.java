/** Decides how fit this server is for each system: from its health checks, its host, and the probes on its links. */
@NullMarked
package flip.systems.health;

import org.jspecify.annotations.NullMarked;
