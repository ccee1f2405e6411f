package flip.lab.e2e;

import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.Uninterruptibles;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;

/**
 * The test bed of the end-to-end tests: servers and a client in network namespaces on one network segment, together
 * with the instruments that observe them.
 *
 * <p>It observes from the outside, so that a test need not trust what flip reports about itself. The
 * {@link #timeline()} records which host had which address, according to the kernel's notifications, and
 * {@link #answers()} records which host answered a client that keeps calling every address. Creating the namespaces
 * requires root.
 */
public final class Laboratory implements AutoCloseable {
    private final Hosts hosts;
    private final AddressWatch watch;
    private final Responders responders;
    private final Client client;

    private Laboratory(Hosts hosts, AddressWatch watch, Responders responders, Client client) {
        this.hosts = hosts;
        this.watch = watch;
        this.responders = responders;
        this.client = client;
    }

    /** Builds the hosts and begins to watch; the client asks every address once a period. */
    public static Laboratory open(List<String> servers, List<String> addresses, Duration period) {
        List<InetAddress> literals = addresses.stream().map(Laboratory::literal).toList();
        Hosts hosts = Hosts.create(servers);
        try {
            AddressWatch watch = AddressWatch.open(hosts);
            Responders responders = Responders.open(hosts, literals);
            Client client = Client.open(hosts, literals, period);
            return new Laboratory(hosts, watch, responders, client);
        } catch (RuntimeException e) {
            hosts.close();
            throw e;
        }
    }

    private static InetAddress literal(String address) {
        try {
            return InetAddress.getByName(address);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(address + " is not an address", e);
        }
    }

    public Hosts hosts() {
        return hosts;
    }

    public Segment segment() {
        return hosts.segment();
    }

    public Host host(String name) {
        return hosts.server(name);
    }

    /** Record of which host had which address, and when. */
    public Timeline timeline() {
        return watch.timeline();
    }

    /** Record of which host answered the client, and when. */
    public ClientResponses answers() {
        responders.check();
        return client.answers();
    }

    /**
     * Stops all processes of a server for that long, and silences its port, as a hypervisor does for a snapshot.
     *
     * @param leftStopped processes that the caller lets go on
     */
    public void stall(String server, Duration length, List<Integer> leftStopped) {
        Host host = host(server);
        List<Integer> processes = host.namespace().processes();
        Stopwatch watch = Stopwatch.createStarted();
        processes.forEach(it -> Netns.signal(it, Daemon.STOP));
        try {
            segment().cut(List.of(host), hosts().others(host));
            Uninterruptibles.sleepUninterruptibly(length.minus(watch.elapsed()));
            segment().healCuts();
        } finally {
            processes.stream().filter(it -> !leftStopped.contains(it)).forEach(it -> Netns.signal(it, Daemon.CONTINUE));
        }
    }

    @Override
    public void close() {
        client.close();
        responders.close();
        watch.close();
        hosts.close();
    }
}
