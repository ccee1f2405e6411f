package flip.membership;

import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Roster;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.Timing;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Configuration files for tests. */
final class Files {
    private Files() {}

    /** Makes a configuration with a majority quorum. Servers whose names begin with n do not vote. */
    static ClusterConfig of(long version, Timing timing, String... ids) {
        Roster roster = roster(ids);
        return of(version, timing, roster.voters().size() / 2 + 1, roster);
    }

    static ClusterConfig of(long version, Timing timing, int quorum, String... ids) {
        return of(version, timing, quorum, roster(ids));
    }

    private static ClusterConfig of(long version, Timing timing, int quorum, Roster roster) {
        return new ClusterConfig(version, version + 6, quorum, roster, timing, "v" + version);
    }

    /** Returns the configuration with another version and digest. */
    static ClusterConfig differing(ClusterConfig other, long version, long digest) {
        return new ClusterConfig(
                version, digest, other.quorum(), other.roster(), other.timing(), "v" + version + " " + digest);
    }

    /** Short text for a configuration in a test. */
    static String word(ServerState.State state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    private static Roster roster(String... ids) {
        List<Server> servers = new ArrayList<>();
        for (String id : ids) {
            boolean voter = !id.startsWith("n");
            servers.add(new Server(new ServerId(id), "10.0.0.1", 2200, Server.LAST, voter));
        }
        return Roster.of(servers);
    }

    /** Ids of the servers with these names. */
    static ImmutableSortedSet<ServerId> ids(String... names) {
        ImmutableSortedSet.Builder<ServerId> ids = ImmutableSortedSet.naturalOrder();
        for (String name : names) {
            ids.add(new ServerId(name));
        }
        return ids.build();
    }
}
