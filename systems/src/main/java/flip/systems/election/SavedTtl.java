package flip.systems.election;

import java.time.Duration;

/**
 * All that elections keep on a server's disk.
 *
 * @param basis digest of the cluster, this server's identity and the removed servers. Under another basis, the ttl
 *     proves nothing
 * @param ttl no permit that this server answers for is longer
 */
public record SavedTtl(long basis, Duration ttl) {
    /** Stands in for a file that cannot be read. */
    public static final SavedTtl UNKNOWN = new SavedTtl(0, ElectionLimits.MAX_TTL);
}
