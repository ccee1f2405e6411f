/** The way of every change, whoever asks for it: the checks of all hosts, the proposal, and the expiry of orders. */
@NullMarked
package flip.agent.control.change;

import org.jspecify.annotations.NullMarked;
