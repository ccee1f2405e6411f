package flip.lab.sim;

import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Message;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Addresses that a process knows, as a real agent does: from its file, from each configuration in force since its
 * start, and from the messages that it received. Messages to other servers are lost.
 */
final class AddressBook implements ClusterSpecReader {
    private final ClusterSpecReader reader;

    /** All configurations that this process has read. */
    private final List<ClusterConfig> configurations = new ArrayList<>();

    private final Set<ServerId> known = new TreeSet<>();

    /** View whose configuration has not been found here yet. */
    private Optional<View> awaited = Optional.empty();

    /** Creates the address book of a process that begins with that file. */
    AddressBook(ClusterSpecReader reader, String file) {
        this.reader = reader;
        take(read(file).configuration());
    }

    @Override
    public ClusterSpec read(String text) {
        ClusterSpec clusterSpec = reader.read(text);
        if (!configurations.contains(clusterSpec.configuration())) {
            configurations.add(clusterSpec.configuration());
        }
        return clusterSpec;
    }

    /** The view puts its configuration in force, as soon as that has been read. */
    void installed(View now) {
        awaited = Optional.of(now);
    }

    private Optional<ClusterConfig> inForce(View view) {
        return configurations.stream()
                .filter(it -> it.configVersion().equals(view.configVersion()))
                .findFirst();
    }

    private void take(ClusterConfig configuration) {
        awaited = Optional.empty();
        configuration.roster().servers().stream().map(Server::id).forEach(known::add);
    }

    /** A message came in. */
    void heard(Message message) {
        if (!(message.body() instanceof Message.LastWill)) {
            known.add(message.header().sender()); // A driver has another port.
        }
    }

    boolean has(ServerId server) {
        awaited.flatMap(this::inForce).ifPresent(this::take);
        return known.contains(server);
    }
}
