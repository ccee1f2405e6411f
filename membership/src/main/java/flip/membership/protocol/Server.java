package flip.membership.protocol;

import com.google.common.collect.ImmutableList;

/**
 * Configured machine that runs the agent.
 *
 * @param id name of the server
 * @param hosts address or host name under which the others reach it; or several addresses, one for each network path
 * @param port UDP and TCP port, 1 to 65535
 * @param priority order in which servers are given data, lower first; {@link #LAST} when none is configured
 * @param voter whether its vote counts towards the quorum
 */
public record Server(ServerId id, ImmutableList<String> hosts, int port, int priority, boolean voter) {
    /** Priority of a server for which none is configured. */
    public static final int LAST = Integer.MAX_VALUE;

    public Server {
        if (hosts.isEmpty()) {
            throw new IllegalArgumentException("server " + id + " needs an address");
        }
        if (port < 1 || port > 65535) {
            throw new IllegalArgumentException("the port of server " + id + " must be 1 to 65535, not " + port);
        }
    }

    /** Makes a server with one address or host name. */
    public Server(ServerId id, String host, int port, int priority, boolean voter) {
        this(id, ImmutableList.of(host), port, priority, voter);
    }

    /** Returns whether the server has several addresses. */
    public boolean isMultihomed() {
        return hosts.size() > 1;
    }
}
