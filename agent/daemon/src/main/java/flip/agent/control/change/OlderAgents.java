package flip.agent.control.change;

import flip.agent.config.edit.ConfigDifferences;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.RefusedChangeException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Keeps a new feature out of the agreed document until all servers can read it. An older agent would release everything
 * that it holds, and one that is away now could not join again.
 */
final class OlderAgents {
    private OlderAgents() {}

    /**
     * Refuses a change unless this agent has heard each of the other servers announce the protocol level.
     *
     * @param condition completes "could not join", such as "with an authoritative role check"
     */
    static void requireNone(
            Collection<ServerId> servers,
            ServerId self,
            Map<ServerId, AgentVersion> versions,
            long level,
            String condition) {
        List<String> older = new ArrayList<>();
        List<String> unheard = new ArrayList<>();
        for (ServerId id : servers) {
            AgentVersion version = versions.getOrDefault(id, AgentVersion.UNKNOWN);
            if (!id.equals(self) && version.level() < level) {
                (version.equals(AgentVersion.UNKNOWN) ? unheard : older).add(id.value());
            }
        }
        if (!older.isEmpty()) {
            throw new RefusedChangeException(
                    "%s %s on an older version of flip, which cannot work %s: first finish the upgrade"
                            .formatted(ConfigDifferences.sentence(older), older.size() == 1 ? "is" : "are", condition));
        }
        if (!unheard.isEmpty()) {
            throw new RefusedChangeException(("since its start, this agent has not heard from %s, and an older version"
                            + " of flip there could not join %s. Start flip there, or run this"
                            + " command on a server whose agent has been running for longer")
                    .formatted(ConfigDifferences.sentence(unheard), condition));
        }
    }
}
