/**
 * Systems, their data and their resource agents, as configured, and the agreed document that has them.
 *
 * <p>May use {@code flip.membership.protocol} and {@code flip.membership.wire}.
 */
@NullMarked
package flip.systems.catalog;

import org.jspecify.annotations.NullMarked;
