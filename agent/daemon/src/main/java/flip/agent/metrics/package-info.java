/** Metrics for Prometheus. They derive from the status and the events, and never ask the node. */
@NullMarked
package flip.agent.metrics;

import org.jspecify.annotations.NullMarked;
