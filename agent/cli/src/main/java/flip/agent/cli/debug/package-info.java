/** {@code flip debug}: fetches the recorded events of an agent, and replays them. */
@NullMarked
package flip.agent.cli.debug;

import org.jspecify.annotations.NullMarked;
