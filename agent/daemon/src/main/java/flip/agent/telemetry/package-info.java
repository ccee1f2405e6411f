/** What the agent records for its operator: the log and the journal of events. */
@NullMarked
package flip.agent.telemetry;

import org.jspecify.annotations.NullMarked;
