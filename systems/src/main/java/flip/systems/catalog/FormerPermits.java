package flip.systems.catalog;

import java.time.Duration;

/**
 * A document's record of permits that are longer than its {@code max_ttl} (docs/internals/elections.md).
 *
 * @param maxTtl higher {@code max_ttl} of an earlier document, whose permits may still be valid; zero if there is none
 * @param clusterId id of the last cluster whose coordinator has seen all longer permits end; 0 for none. A recovered
 *     cluster has a new id, so it assumes the longest possible permits until then
 */
public record FormerPermits(Duration maxTtl, long clusterId) {
    /** Record of a first document, which has no former permits. */
    public static final FormerPermits NONE = new FormerPermits(Duration.ZERO, 0);
}
