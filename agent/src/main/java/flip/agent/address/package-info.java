/**
 * Watches the virtual addresses: which are on this host, and which another host claims.
 *
 * <p>May use the core, {@code os}, {@code api}, {@code telemetry}, {@code driver}, {@code script} and {@code config}.
 */
@NullMarked
package flip.agent.address;

import org.jspecify.annotations.NullMarked;
