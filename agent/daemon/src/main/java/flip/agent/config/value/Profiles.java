package flip.agent.config.value;

import com.google.common.collect.ImmutableMap;
import flip.membership.protocol.Timing;
import java.time.Duration;

/** The timings that the setting {@code profile} can name. */
public final class Profiles {
    private static final Duration MATURE = Duration.ofSeconds(5);
    private static final int PING_PER_INTERVAL = 3;

    public static final Timing LAN = profile(250, 1000, 375);

    /** The profile for servers that a backup may pause. It is as tolerant as keepalived with {@code advert_int 1}. */
    public static final Timing VM = profile(500, 3000, 375);

    public static final ImmutableMap<String, Timing> BY_NAME =
            ImmutableMap.of("lan", LAN, "fast", profile(100, 250, 60), "vm", VM, "wan", profile(5000, 15000, 3000));

    private Profiles() {}

    private static Timing profile(long interval, long timeout, long guard) {
        return new Timing(
                Duration.ofMillis(interval),
                Duration.ofMillis(timeout),
                Duration.ofMillis(guard),
                MATURE,
                PING_PER_INTERVAL);
    }
}
