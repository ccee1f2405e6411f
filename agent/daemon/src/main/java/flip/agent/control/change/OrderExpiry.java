package flip.agent.control.change;

import com.google.common.collect.Comparators;
import flip.agent.api.CommandException;
import flip.agent.config.edit.ConfigDifferences;
import flip.agent.os.HostBoot;
import flip.agent.runtime.ClusterAccess;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.Order;
import flip.systems.command.OrderTimers;
import flip.systems.command.RebootDrain;
import flip.systems.placement.DocumentDraft;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes the end of orders whose time is over. {@link OrderTimers} and {@link RebootDrain} decide when. Not
 * thread-safe.
 */
public final class OrderExpiry {
    private static final Logger log = LoggerFactory.getLogger("flip.orders");

    /** Pause between two checks of this server's turn to reboot. */
    private static final Duration REBOOT_POLL_PERIOD = Duration.ofSeconds(1);

    private final ServerId self;
    private final ClusterAccess cluster;
    private final RebootDrain rebootDrain;
    private final ProposalSubmitter proposals;
    private final OrderTimers orderTimers = new OrderTimers();

    public OrderExpiry(ServerId self, ClusterAccess cluster, ProposalSubmitter proposals) {
        this.cluster = cluster;
        rebootDrain = new RebootDrain(self, HostBoot.id());
        this.self = self;
        this.proposals = proposals;
    }

    /** Ends the orders whose time is over. Returns the delay until the next check; empty if none is needed. */
    public Optional<Duration> endOrders(Agreed agreed) {
        Optional<OrderTimers.Due> due = orderTimers.check(
                self,
                agreed.view(),
                agreed.clusterSpec().revision().orders(),
                System.currentTimeMillis(),
                System.nanoTime());
        due.map(OrderTimers.Due::expired).filter(it -> !it.isEmpty()).ifPresent(it -> proposeRemoval(agreed, it));
        Optional<Duration> delay = due.map(OrderTimers.Due::nextCheck);
        if (agreed.clusterSpec().revision().rebootOf(self).isEmpty()) {
            return delay;
        }
        endReboot(agreed);
        return Optional.of(Comparators.min(delay.orElse(REBOOT_POLL_PERIOD), REBOOT_POLL_PERIOD));
    }

    private void endReboot(Agreed agreed) {
        RebootDrain.State state = rebootDrain.check(
                new Moment(System.nanoTime()), agreed.clusterSpec(), agreed.view(), cluster.workingVoters());
        List<Order> turn =
                agreed.clusterSpec().revision().rebootOf(self).stream().toList();
        if (state == RebootDrain.State.REBOOTED) {
            proposeRemoval(agreed, turn, self + " is back from its reboot");
        } else if (state == RebootDrain.State.OVERDUE && !HostBoot.isShuttingDown()) {
            proposeRemoval(agreed, turn, self + " has not rebooted, and is back in service");
        }
    }

    private void proposeRemoval(Agreed agreed, List<Order> expired) {
        String summary = (expired.stream().allMatch(it -> OrderTimers.isAbandoned(it, agreed.view()))
                        ? "ended, because the agent that ran the command is gone: "
                        : "expired: ")
                + ConfigDifferences.sentence(expired.stream()
                        .map(it -> it.sentence(agreed.clusterSpec().systems().values()))
                        .toList());
        proposeRemoval(agreed, expired, summary);
    }

    private void proposeRemoval(Agreed agreed, List<Order> expired, String summary) {
        try {
            proposals.requireAgreeable(agreed.clusterSpec());
            proposals.propose(
                    agreed,
                    new DocumentDraft(agreed.clusterSpec(), agreed.view())
                            .removeIf(expired::contains)
                            .build("the agent of " + self, summary));
        } catch (CommandException e) {
            log.debug("an order is ended later: {}", e.getMessage());
        }
    }
}
