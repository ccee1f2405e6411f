package flip.systems.scripts;

import flip.membership.protocol.Moment;
import java.time.Duration;

/**
 * Decides when the agent pings its script helper, and when that counts as hung.
 *
 * <p>Killing a helper also kills the scripts that it is running, so it gets as much time as is safe. Only a release
 * that waits for it without a lease is urgent. Otherwise it may be silent for some seconds, and for as long as a script
 * that it has started is within its time limit.
 */
public final class HelperWatchdog {
    /** Longest silence while a release waits for the helper, and other servers are about to take over (I3). */
    private static final Duration URGENT_TIMEOUT = Duration.ofMillis(200);

    /**
     * More time for each item once the helper has begun to release. The forks of a thousand scripts can starve its main
     * thread, and the agent would have to begin them all again.
     */
    private static final Duration TIMEOUT_PER_ITEM = Duration.ofMillis(10);

    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(3);

    /** Longest silence of a new helper, which starts its first process before it answers. */
    private static final Duration SETUP_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration PING_PERIOD = Duration.ofSeconds(1);
    private static final Duration IDLE_PING_PERIOD = Duration.ofSeconds(5);

    private final ScriptRouter<?> router;
    private final Silence silence = new Silence();

    /** Whether the helper has started a script since the lease has ended. */
    private boolean isReleasing;

    public HelperWatchdog(ScriptRouter<?> router) {
        this.router = router;
    }

    /** Begins to watch a new process. */
    public void greeted(Moment now) {
        isReleasing = false;
        silence.end(PING_PERIOD, now);
    }

    /** Notes that the lease has a new end. */
    public void renewed(boolean isLeaseOver) {
        isReleasing &= isLeaseOver;
    }

    /** Notes that the helper has been given an order. */
    public void ordered(Moment now) {
        silence.pingSoon(now);
    }

    /** Notes what a report says about the release. It also is a sign of life, for {@link #heard}. */
    public void reported(ItemReport report, boolean isLeaseOver) {
        isReleasing |= isLeaseOver && (report instanceof ItemReport.Stopping || report instanceof ItemReport.Launched);
    }

    /** Notes a sign of life, which the router has already handled. */
    public void heard(Moment now) {
        Duration pause = router.hasItemsWithHelper() ? PING_PERIOD : IDLE_PING_PERIOD;
        silence.end(router.isWaitingForHelper() ? Silence.POLL : pause, now);
    }

    /** Counts a missed poll if one is due, and returns whether a ping should be sent now. */
    public boolean poll(Moment now) {
        return silence.poll(now);
    }

    public Moment nextPoll() {
        return silence.nextPoll();
    }

    public boolean isHung(Moment now, boolean isLeaseOver) {
        if (!router.isHelperReady()) {
            return silence.hasLasted(SETUP_TIMEOUT);
        }
        if (router.isWaitingForHelper() && isLeaseOver) {
            int items = isReleasing ? router.itemsWithHelper() : 0;
            return silence.hasLasted(URGENT_TIMEOUT.plus(TIMEOUT_PER_ITEM.multipliedBy(items)));
        }
        return silence.hasLasted(SILENCE_TIMEOUT) && !router.isHelperRunningInTime(now);
    }
}
