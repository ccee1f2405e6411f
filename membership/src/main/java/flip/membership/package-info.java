/**
 * Membership of a cluster. The package is pure: it has no clock, thread, socket, file or log. Start with
 * {@link flip.membership.Membership}, which connects these parts:
 *
 * <ul>
 *   <li>Failure detection: {@code Prober}, {@code Probe}, {@code Members} and {@code PauseDetector}.
 *   <li>Agreement: {@code Proposer}, {@code Acceptor} and {@code Learner}, with {@code DueChanges}, {@code VotePolicy}
 *       and {@code ViewBuilder}.
 *   <li>Messages: {@code MessageReceiver}, {@code MessageDispatcher} and {@code MessageBuilder}.
 *   <li>Configuration and recovery: {@code ConfigExchange}, {@code RecoveryProtocol} and {@code ClusterSwitch}.
 *   <li>Leases and the witness, which have the packages {@code lease} and {@code witness}.
 * </ul>
 *
 * <p>The first four share the mutable state of {@code LocalServer}. They stay in one package so that this state can
 * remain package-private.
 *
 * <p>The comments use these terms, which docs/internals/terms.md explains further:
 *
 * <ul>
 *   <li><em>Data</em> are the addresses and jobs that servers hold, and a <em>group</em> of them moves together. The
 *       <em>plan</em> says who should hold each group in a view.
 *   <li>A server has <em>settled</em> an epoch when it holds nothing that the plan of that epoch does not give it.
 *   <li>The <em>start sweep</em> releases whatever an earlier run of the agent may have left behind.
 *   <li>G, L and g are the durations {@code gossip_interval}, {@code ping_timeout} and {@code guard}. N is the number
 *       of votes, and Q the quorum.
 *   <li>Numbers such as R5, W3 and I10 refer to the rules and invariants in docs/internals.
 * </ul>
 *
 * <p>May use {@code protocol}, {@code wire}, {@code lease} and {@code witness}.
 */
@NullMarked
package flip.membership;

import org.jspecify.annotations.NullMarked;
