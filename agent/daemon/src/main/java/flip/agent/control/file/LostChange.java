package flip.agent.control.file;

import flip.agent.config.edit.ConfigDifferences;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.ConfigVersion;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Revision;
import java.util.Optional;

/**
 * Finds what a server has lost when both servers of a pair had the casting vote, and it gave way (W8).
 *
 * <p>A document has no history, so only its numbers tell. If the other server has made more changes, a loss may not
 * show.
 */
final class LostChange {
    private LostChange() {}

    /**
     * Describes the last change of a document that the one in force lacks; empty if none is known to be lost.
     *
     * @param former document of the server before it gave way
     */
    static Optional<String> find(ClusterSpec former, ClusterSpec inForce) {
        ClusterConfig was = former.configuration();
        ClusterConfig now = inForce.configuration();
        boolean isForked = isForked(was.configVersion(), now.configVersion()) || isForked(was.file(), now.file());
        Revision last = former.revision();
        boolean isSame = ConfigDifferences.paths(was.text(), now.text()).isEmpty()
                && last.orders().equals(inForce.revision().orders())
                && last.keyIds().equals(inForce.revision().keyIds());
        return isForked && !isSame ? Optional.of(last.sentence()) : Optional.empty();
    }

    /** Each change raises the number, so a successor never has a lower one, or the same with another text. */
    private static boolean isForked(ConfigVersion former, ConfigVersion now) {
        return former.version() >= now.version() && !former.equals(now);
    }
}
