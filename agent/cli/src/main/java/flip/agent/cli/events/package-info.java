/** {@code flip events} and {@code flip why}: what has happened, and why an address or job is where it is. */
@NullMarked
package flip.agent.cli.events;

import org.jspecify.annotations.NullMarked;
