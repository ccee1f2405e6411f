package flip.agent.config.read;

import com.google.common.collect.Comparators;
import flip.agent.config.value.Profiles;
import flip.membership.protocol.Roster;
import flip.membership.protocol.Timing;
import java.time.Duration;
import java.util.Optional;

/** Reads the timings of the protocol: a profile, and single values that replace parts of it. */
final class TimingReader {
    private static final Duration MIN_GUARD = Duration.ofMillis(50);
    private static final Duration MIN_INTERVAL = Duration.ofMillis(10);

    private TimingReader() {}

    /** Reads the timings. Empty, with a problem, when they are unsafe or useless. */
    static Optional<Timing> read(JsonFields file) {
        Timing profile = file.choice("profile", Profiles.BY_NAME).orElse(Profiles.LAN);
        Optional<Duration> interval = file.duration("gossip_interval", Duration.ZERO);
        Optional<Duration> written = file.duration("ping_timeout", Duration.ZERO);
        return read(file, profile, interval.orElseGet(() -> intervalFor(written, profile)), written);
    }

    /** A shorter lease than that of the profile needs more pings, in the same proportion. */
    private static Duration intervalFor(Optional<Duration> timeout, Timing profile) {
        return timeout.filter(it -> it.compareTo(profile.pingTimeout()) < 0)
                .map(it -> profile.gossipInterval().toMillis()
                        * it.toMillis()
                        / profile.pingTimeout().toMillis())
                .map(millis -> Comparators.max(Duration.ofMillis(millis), MIN_INTERVAL))
                .orElse(profile.gossipInterval());
    }

    private static Optional<Timing> read(
            JsonFields file, Timing profile, Duration interval, Optional<Duration> written) {
        // A lease must outlast the pause between two pings, and a late answer.
        Optional<Duration> timeout = written.or(() -> Optional.of(interval.plus(interval.dividedBy(2)))
                .filter(it -> it.compareTo(profile.pingTimeout()) > 0));
        Duration shortestGuard = file.has("ping_timeout") ? MIN_GUARD : profile.guard();
        Duration guard = file.duration("guard", Duration.ZERO)
                .orElseGet(() -> timeout.map(it -> Comparators.max(it.dividedBy(4), shortestGuard))
                        .orElse(profile.guard()));
        Duration mature = file.duration("mature", Duration.ZERO).orElse(profile.mature());
        int pings = file.integer("ping_per_interval", 0, Roster.MAX_SERVERS)
                .orElse((long) profile.pingPerInterval())
                .intValue();
        return checked(interval, timeout.orElse(profile.pingTimeout()), guard, mature, pings, file);
    }

    private static Optional<Timing> checked(
            Duration interval, Duration timeout, Duration guard, Duration mature, int pings, JsonFields file) {
        try {
            return Optional.of(new Timing(interval, timeout, guard, mature, pings));
        } catch (Timing.InvalidSettingException e) {
            String remedy = e.key().equals("guard") ? "Leave it out for a quarter of ping_timeout." : "";
            file.refuse(e.key(), String.valueOf(e.getMessage()), remedy);
        }
        // Sets a valid value, to find further errors.
        if (interval.compareTo(MIN_INTERVAL) < 0) {
            checked(MIN_INTERVAL, timeout, guard, mature, pings, file);
        } else if (timeout.compareTo(interval) <= 0) {
            checked(interval, interval.plusMillis(1), guard, mature, pings, file);
        }
        return Optional.empty();
    }
}
