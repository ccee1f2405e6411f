package flip.systems.status;

import flip.membership.protocol.ServerId;
import java.util.Optional;
import java.util.stream.Stream;

/** What the new owner of a group waits for before it acquires the group. */
public sealed interface TakeoverWait {
    /** A former owner has not released the group yet. */
    record Release(ServerId server) implements TakeoverWait {}

    /** A lost server has not been fenced yet. */
    record Fence() implements TakeoverWait {}

    /** A lost server still has time to release the group, by the system's own guard. */
    record Guard(ServerId server) implements TakeoverWait {}

    /** Returns the first thing that an owner which lacks the group has to wait for, if there is any. */
    static Optional<TakeoverWait> of(NodeStatus.SystemStatus system, NodeStatus.GroupStatus group) {
        return Stream.concat(group.releasing().stream(), group.blockedBy().stream())
                .findFirst()
                .<TakeoverWait>map(Release::new)
                .or(() -> system.awaitsFence() ? Optional.of(new Fence()) : Optional.empty())
                .or(() -> group.guardedFor().map(Guard::new));
    }
}
