package flip.systems.election;

import com.google.common.base.Joiner;
import com.google.common.collect.ImmutableList;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.wire.Wire;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/**
 * Run of views with the same voters, and the same state and incarnation of each server. A term has one coordinator.
 * Views that only move data do not disturb it.
 *
 * <p>No incarnation comes up again (I11), so no term returns. A server that has skipped views therefore sees from the
 * newest one whether its term has ended.
 *
 * @param id digest of those facts; the same on all servers
 * @param members servers that are up: voters first, then by id. Empty for {@link #NONE}
 */
record Term(long id, ImmutableList<ServerId> members) {
    /** The term of a server that is not up. */
    static final Term NONE = new Term(0, ImmutableList.of());

    static Term of(View view) {
        StringBuilder facts = new StringBuilder(view.clusterId() + " " + view.generation());
        view.serverStates()
                .forEach((id, it) -> Joiner.on(' ')
                        .appendTo(facts, "", id, it.identity(), it.incarnation().number(), it.state()));
        Set<ServerId> voters = view.voters();
        return new Term(
                Wire.digest(facts.toString()),
                view.serverStates().keySet().stream()
                        .filter(view::isUp)
                        .sorted(Comparator.comparing((ServerId id) -> !voters.contains(id))
                                .thenComparing(ServerId::value))
                        .collect(ImmutableList.toImmutableList()));
    }

    Optional<ServerId> coordinator() {
        return members.isEmpty() ? Optional.empty() : Optional.of(members.get(0));
    }
}
