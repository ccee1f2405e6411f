/**
 * Asks the witness of a pair, which is a store or a gateway, tests it before it is used, and describes its state. What
 * the answers mean is decided in the core, in {@code flip.membership.witness}.
 */
@NullMarked
package flip.agent.witness;

import org.jspecify.annotations.NullMarked;
