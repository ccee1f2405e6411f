/**
 * Metrics for Prometheus. They derive from the status and the events, and never ask the node.
 *
 * <p>May use the core, {@code os}, {@code api} and {@code net}.
 */
@NullMarked
package flip.agent.metrics;

import org.jspecify.annotations.NullMarked;
