package flip.lab.check;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingLong;

import flip.membership.protocol.Incarnation;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/** Incarnations that are over, as the chosen views show. */
final class EndedIncarnations {
    private record Disk(long clusterId, ServerId server, long identity) implements Comparable<Disk> {
        private static final Comparator<Disk> ORDER = comparingLong(Disk::clusterId)
                .thenComparing(comparing(Disk::server))
                .thenComparingLong(Disk::identity);

        @Override
        public int compareTo(Disk other) {
            return ORDER.compare(this, other);
        }
    }

    private final TreeMap<Disk, Long> last = new TreeMap<>();

    /** Takes in a chosen view. */
    void chosen(View view, Map<ServerId, ServerState> before) {
        view.serverStates().forEach((server, serverState) -> {
            boolean up = serverState.state() == ServerState.State.UP;
            long over = serverState.incarnation().number() - (up ? 1 : 0);
            end(view.clusterId(), server, serverState.identity(), over);
            ServerState former = before.get(server);
            if (former != null && former.identity() != serverState.identity()) {
                end(view.clusterId(), server, former.identity(), Long.MAX_VALUE);
            }
        });
    }

    private void end(long clusterId, ServerId server, long identity, long incarnation) {
        if (identity != 0) {
            last.merge(new Disk(clusterId, server, identity), incarnation, Math::max);
        }
    }

    /** Whether that incarnation is known to be over. */
    boolean isOver(long clusterId, ServerId server, Incarnation incarnation) {
        Long found = last.get(new Disk(clusterId, server, incarnation.identity()));
        return found != null && found >= incarnation.number();
    }
}
