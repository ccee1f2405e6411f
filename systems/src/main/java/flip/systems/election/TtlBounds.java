package flip.systems.election;

import java.time.Duration;

/**
 * What the agreed document says about the length of permits.
 *
 * @param maxTtl no candidate with a longer ttl gets a lock
 * @param longestPermit no valid permit is longer. It is above {@code maxTtl} after a lowering or a recovery, until a
 *     coordinator has seen all longer permits end
 */
public record TtlBounds(Duration maxTtl, Duration longestPermit) {
    boolean admits(Candidacy candidacy) {
        return candidacy.ttl().compareTo(maxTtl) <= 0;
    }
}
