/**
 * {@code flip elect}: a client of the election socket, which needs neither root nor flip.json.
 *
 * <p>May use {@code flip.client}, {@code os}, {@code cli.common}, {@code api}, {@code config}, {@code driver},
 * {@code kernel}, {@code helper.io} and {@code helper.jobs}.
 */
@NullMarked
package flip.agent.cli.elect;

import org.jspecify.annotations.NullMarked;
