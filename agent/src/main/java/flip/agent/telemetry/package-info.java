/**
 * What the agent records for its operator: the log and the journal of events.
 *
 * <p>May use the core, {@code os}, {@code api} and {@code config}.
 */
@NullMarked
package flip.agent.telemetry;

import org.jspecify.annotations.NullMarked;
