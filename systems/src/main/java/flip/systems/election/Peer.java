package flip.systems.election;

/**
 * Process at the other end of a connection. It is shown to operators, and its user has a share of the limits.
 *
 * @param user name or number of its user, of at most {@link #MAX_USER_BYTES} bytes; empty if unknown
 * @param pid its process id; 0 if unknown
 */
public record Peer(String user, long pid) {
    public static final int MAX_USER_BYTES = 32;
    public static final Peer UNKNOWN = new Peer("", 0);

    public Peer {
        if (!ElectionLimits.fits(user, MAX_USER_BYTES) || pid < 0) {
            throw new IllegalArgumentException("no peer has the user " + user + " and the pid " + pid);
        }
    }
}
