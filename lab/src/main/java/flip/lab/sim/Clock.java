package flip.lab.sim;

import flip.membership.protocol.Moment;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Clock of one host, with its own origin and rate. It goes on while the host is suspended, but not while a virtual
 * machine is paused.
 */
final class Clock {
    /** Most by which the rate of a clock differs from virtual time. */
    static final double MAX_DRIFT = 0.004;

    private static final long FARTHEST_NANOS = 1_000_000_000_000_000L;

    private long sinceNanos;
    private long shownNanos;
    private double rate;
    private boolean still;
    private boolean asleep;
    private long asleepSinceNanos;
    private long shownAsleepNanos;

    /** Actions that wait until the host is awake. */
    private final List<Runnable> waiting = new ArrayList<>();

    Clock(long atNanos, RandomGenerator random) {
        boot(atNanos, random);
    }

    /** The host boots, so its clock begins at another value. */
    final void boot(long atNanos, RandomGenerator random) {
        sinceNanos = atNanos;
        shownNanos = random.nextLong(-FARTHEST_NANOS, FARTHEST_NANOS);
        rate = anyRate(random);
        still = false;
        asleep = false;
        waiting.clear();
    }

    /** Random rate of a clock. */
    static double anyRate(RandomGenerator random) {
        return 1 + MAX_DRIFT * (2 * random.nextDouble() - 1);
    }

    /** Changes the rate of the clock. */
    void drift(long atNanos, double newRate) {
        advance(atNanos);
        rate = newRate;
    }

    /** The host falls asleep: nothing on it goes on. */
    void sleep(long atNanos, Sleep kind) {
        advance(atNanos);
        asleep = true;
        asleepSinceNanos = atNanos;
        shownAsleepNanos = shownNanos;
        still = kind == Sleep.PAUSED;
    }

    /** The host wakes up. Returns how long it slept. */
    long wake(long atNanos) {
        long pausedFor = still ? atNanos - asleepSinceNanos : 0;
        advance(atNanos);
        asleep = false;
        still = false;
        return pausedFor + shownNanos - shownAsleepNanos;
    }

    boolean isAsleep() {
        return asleep;
    }

    /** Does that now, or when the host wakes up. */
    void whenAwake(Runnable act) {
        if (asleep) {
            waiting.add(act);
        } else {
            act.run();
        }
    }

    /** Does everything that waited, in order. */
    void doWhatWaits() {
        List<Runnable> due = List.copyOf(waiting);
        waiting.clear();
        due.forEach(Runnable::run);
    }

    /** Time that the clock shows at that virtual time. */
    Moment at(long atNanos) {
        long passed = still ? 0 : Math.round((atNanos - sinceNanos) * rate);
        return new Moment(shownNanos + passed);
    }

    /** Virtual time at which the clock will show that, if it runs on. */
    long whenNanos(Moment shown) {
        double ahead = (shown.nanos() - shownNanos) / rate;
        return ahead > Long.MAX_VALUE / 4.0 ? Long.MAX_VALUE : sinceNanos + (long) Math.ceil(ahead);
    }

    private void advance(long atNanos) {
        shownNanos = at(atNanos).nanos();
        sinceNanos = atNanos;
    }
}
