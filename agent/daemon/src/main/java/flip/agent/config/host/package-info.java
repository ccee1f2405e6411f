/** What depends on this host: the default paths, and checks of its files, users, programs and networks. */
@NullMarked
package flip.agent.config.host;

import org.jspecify.annotations.NullMarked;
