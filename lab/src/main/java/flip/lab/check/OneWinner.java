package flip.lab.check;

import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import java.util.LinkedHashMap;
import java.util.Map;

/** I19: with a store as witness, a generation has at most one winner. */
final class OneWinner implements Invariant {
    private record Generation(long clusterId, long number) {}

    private final Map<Generation, ServerId> winners = new LinkedHashMap<>();

    @Override
    public void durable(ServerId server, PersistentState state) {
        if (state.witness().outcome().hasWon()) {
            View view = state.knownView();
            ServerId first = winners.computeIfAbsent(new Generation(view.clusterId(), view.generation()), it -> server);
            if (!first.equals(server)) {
                throw new Violation("I19", first + " and " + server + " have won generation " + view.generation());
            }
        }
    }
}
