/**
 * Runs the node on its event loop. Adapters carry the node's calls to network, disk, scripts and drivers.
 *
 * <p>May use the core, {@code os}, {@code api}, {@code helper.jobs}, {@code telemetry}, {@code address},
 * {@code config}, {@code disk}, {@code driver}, {@code dump}, {@code election}, {@code health}, {@code hooks},
 * {@code net}, {@code plugins} and {@code script}.
 */
@NullMarked
package flip.agent.runtime;

import org.jspecify.annotations.NullMarked;
