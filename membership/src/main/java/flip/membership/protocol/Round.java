package flip.membership.protocol;

/**
 * Attempt to change the view, to which a message of the agreement belongs. A round stays within one generation.
 *
 * @param clusterId id of the cluster; 0 while it is being formed
 * @param generation generation whose voters and quorum count; 0 while the cluster is being formed
 * @param ballot number of the round
 */
public record Round(long clusterId, long generation, Ballot ballot) {}
