package flip.systems.health;

import flip.membership.protocol.Moment;
import java.time.Duration;

/** Role of this server for one system that follows a path. */
final class LockFollower {
    /** Least time between two claims. Each costs a view, and a program may win in a loop. */
    private static final Duration MIN_CLAIM_INTERVAL = Duration.ofSeconds(2);

    /** Time that the elector has to report the lock of a path that is newly followed. */
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(2);

    enum Role {
        /** The server had the data before they followed this path, and may have the lock. */
        UNKNOWN,
        STANDBY,
        LEADER
    }

    private final String path;
    private final Moment reportDueAt;
    private Role role = Role.UNKNOWN;
    private Moment nextClaimAt = Moment.NEVER;
    private Moment wakeAt = Moment.FOREVER;

    LockFollower(Moment now, String path) {
        this.path = path;
        reportDueAt = now.plus(REPORT_TIMEOUT);
    }

    /**
     * Decides the role.
     *
     * @param isOwner whether the plan gives this server data of the system
     */
    void update(Moment now, boolean hasLock, boolean isOwner) {
        wakeAt = Moment.FOREVER;
        if (hasLock) {
            claim(now);
        } else if (role == Role.UNKNOWN && isOwner && reportDueAt.isAfter(now)) {
            wakeAt = reportDueAt;
        } else {
            role = Role.STANDBY;
        }
    }

    private void claim(Moment now) {
        if (role == Role.LEADER) {
            return;
        }
        if (nextClaimAt.isAfter(now)) {
            wakeAt = nextClaimAt;
        } else {
            role = Role.LEADER;
            nextClaimAt = now.plus(MIN_CLAIM_INTERVAL);
        }
    }

    String path() {
        return path;
    }

    Role role() {
        return role;
    }

    /** Moment at which {@link #update} is due. */
    Moment wakeAt() {
        return wakeAt;
    }
}
