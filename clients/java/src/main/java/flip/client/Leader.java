package flip.client;

/**
 * The candidate that has the lock of a path.
 *
 * @param id its label, which need not be unique
 * @param value what it tells the others, such as its address
 * @param server the name of its server in the cluster
 * @param token its fencing token; each later leader has a higher one
 */
public record Leader(String id, String value, String server, long token) {}
