package flip.agent.host;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import java.net.InetAddress;
import java.net.NetworkInterface;

/**
 * Interface of an address, on which this server sends link probes.
 *
 * @param port UDP port of the probes, the lowest of any server
 * @param segment digest of the first datum there. Unlike the name, it is the same on all servers
 * @param systems those with an address there that this server may get
 * @param sources addresses of the interface that do not move, at most one for each version of IP
 * @param moving all addresses of the cluster
 */
public record ProbedInterface(
        NetworkInterface device,
        int port,
        long segment,
        ImmutableSortedSet<String> systems,
        ImmutableList<InetAddress> sources,
        ImmutableSet<InetAddress> moving) {}
