/**
 * Elections among programs: who has the lock of a path. Start with {@link flip.systems.election.Elector}.
 *
 * <p>May use {@code flip.membership.protocol} and {@code flip.membership.wire}.
 */
@NullMarked
package flip.systems.election;

import org.jspecify.annotations.NullMarked;
