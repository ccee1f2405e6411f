package flip.systems.health;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The versions of flip that the other servers run. They only inform the status.
 *
 * <p>A server is asked until it has answered. The answer holds for one incarnation, because an upgrade begins a new
 * one. So a cluster at rest sends nothing.
 */
public final class PeerVersions {
    private record Told(Incarnation incarnation, String version) {}

    private final String ownVersion;
    private final Map<ServerId, Told> told = new TreeMap<>();

    public PeerVersions(String ownVersion) {
        this.ownVersion = ownVersion;
    }

    /**
     * Forgets what former incarnations have told, and returns the servers that must get the {@link #question}.
     *
     * @param running the other servers that run, with their present incarnations
     */
    public ImmutableList<ServerId> toAsk(Map<ServerId, Incarnation> running) {
        told.entrySet().removeIf(it -> !it.getValue().incarnation().equals(running.get(it.getKey())));
        return running.keySet().stream().filter(it -> !told.containsKey(it)).collect(ImmutableList.toImmutableList());
    }

    public Message.VersionReport question() {
        return new Message.VersionReport(ownVersion, true);
    }

    /** Takes the report of another server, and returns the answer that it wants. */
    public Optional<Message.VersionReport> received(
            ServerId from, Incarnation incarnation, Message.VersionReport report) {
        told.put(from, new Told(incarnation, report.version()));
        return report.wantsAnswer() ? Optional.of(new Message.VersionReport(ownVersion, false)) : Optional.empty();
    }

    /** Returns the version of each server that has told it. */
    public ImmutableSortedMap<ServerId, String> known() {
        ImmutableSortedMap.Builder<ServerId, String> versions = ImmutableSortedMap.naturalOrder();
        told.forEach((server, it) -> versions.put(server, it.version()));
        return versions.buildOrThrow();
    }
}
