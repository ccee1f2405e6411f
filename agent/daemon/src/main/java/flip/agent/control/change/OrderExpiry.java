package flip.agent.control.change;

import flip.agent.api.CommandException;
import flip.agent.config.ConfigDifferences;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.Constraint;
import flip.systems.command.ConstraintTimers;
import flip.systems.placement.DocumentDraft;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Proposes the end of orders whose time is over. {@link ConstraintTimers} decides when. Not thread-safe. */
public final class OrderExpiry {
    private static final Logger log = LoggerFactory.getLogger("flip.orders");

    private final ServerId self;
    private final ProposalSubmitter proposals;
    private final ConstraintTimers constraintTimers = new ConstraintTimers();

    public OrderExpiry(ServerId self, ProposalSubmitter proposals) {
        this.self = self;
        this.proposals = proposals;
    }

    /** Ends the orders whose time is over. Returns the pause until the next look for that. */
    public Optional<Duration> endOrders(Agreed agreed) {
        Optional<ConstraintTimers.Due> due = constraintTimers.check(
                self,
                agreed.view(),
                agreed.clusterSpec().revision().constraints(),
                System.currentTimeMillis(),
                System.nanoTime());
        due.map(ConstraintTimers.Due::expired).filter(it -> !it.isEmpty()).ifPresent(it -> proposeRemoval(agreed, it));
        return due.map(ConstraintTimers.Due::nextCheck);
    }

    private void proposeRemoval(Agreed agreed, List<Constraint> over) {
        String summary = (over.stream().allMatch(it -> ConstraintTimers.isAbandoned(it, agreed.view()))
                        ? "a command has lost its agent, which ends: "
                        : "the time is over for: ")
                + ConfigDifferences.sentence(over.stream()
                        .map(it -> it.sentence(agreed.clusterSpec().systems().values()))
                        .toList());
        try {
            proposals.requireAgreeable(agreed.clusterSpec());
            proposals.propose(
                    agreed,
                    new DocumentDraft(agreed.clusterSpec(), agreed.view())
                            .removeIf(over::contains)
                            .build("the agent of " + self, summary));
        } catch (CommandException e) {
            log.debug("an order is ended later: {}", e.getMessage());
        }
    }
}
