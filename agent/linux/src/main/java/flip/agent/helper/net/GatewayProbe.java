package flip.agent.helper.net;

import flip.agent.address.VirtualMac;
import flip.agent.kernel.AddressKey;
import flip.agent.kernel.DirectRoute;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.Link;
import flip.agent.kernel.Rtnetlink;
import flip.agent.os.IpAddress;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Asks once whether a gateway answers, and whether another host has one of some addresses. Needs CAP_NET_RAW. Not
 * thread-safe.
 *
 * <p>The questions are ARP requests and neighbour solicitations (RFC 4861, section 7.2.2). None is sent from an address
 * that moves, so no cache and no address watch takes one for a claim. Only answers count, and never the kernel's table
 * of neighbours.
 */
public final class GatewayProbe implements AutoCloseable {
    /** Rounds are counted and not timed, so that a thread that was paused still sends all of them. */
    private static final int ROUNDS = 3;

    /**
     * An address to ask for.
     *
     * @param isOptional whether this host may lack the interface
     */
    public record Target(String interfaceName, InetAddress address, boolean isOptional) {}

    /**
     * What has answered.
     *
     * @param isAddressInUse whether another host has answered for a target
     */
    public record Result(boolean gatewayAnswers, boolean isAddressInUse) {}

    private final Kernel kernel;
    private final Rtnetlink rtnetlink;
    private final Announcer announcer;

    /** By the index of the interface. */
    private final Map<Integer, ClaimListener> listeners = new HashMap<>();

    private boolean gatewayAnswers;
    private boolean isAddressInUse;

    public GatewayProbe(Kernel kernel) {
        this.kernel = kernel;
        rtnetlink = new Rtnetlink(kernel);
        announcer = new Announcer(kernel);
    }

    /**
     * Asks, and returns as soon as the result is certain. Silence takes the whole timeout.
     *
     * @param moving all addresses of the cluster
     * @param targets those on an interface without ARP are left out: no host can answer there. So are those without a
     *     carrier, unless nothing else is left
     * @throws IOException if a question cannot be asked, so that silence would prove nothing
     */
    public Result ask(IpAddress gateway, Set<InetAddress> moving, List<Target> targets, Duration timeout)
            throws IOException {
        return ask(gateway.inetAddress(), routeTo(gateway), moving, targets, timeout);
    }

    /**
     * Asks only for a gateway, by a way that the kernel's routes need not have, and returns whether it answers.
     *
     * @throws IOException if the question cannot be asked
     */
    public boolean answers(InetAddress gateway, DirectRoute route, Duration timeout) throws IOException {
        return ask(gateway, route, Set.of(), List.of(), timeout).gatewayAnswers();
    }

    private Result ask(
            InetAddress gateway, DirectRoute route, Set<InetAddress> moving, List<Target> targets, Duration timeout)
            throws IOException {
        AddressKey gatewayKey = listenFor(route.index(), gateway);
        Optional<InetAddress> source = route.source().filter(it -> it instanceof Inet4Address && !moving.contains(it));
        List<AddressKey> addresses = listenFor(targets);

        for (int round = 0; round < ROUNDS && !isCertain(addresses); round++) {
            if (!gatewayAnswers) {
                askGateway(gatewayKey, source);
            }
            if (!isAddressInUse) {
                for (AddressKey address : addresses) {
                    announcer.probe(address);
                }
            }
            awaitAnswers(gatewayKey, addresses, kernel.now().plus(timeout.dividedBy(ROUNDS)));
        }
        return new Result(gatewayAnswers, isAddressInUse);
    }

    private DirectRoute routeTo(IpAddress gateway) throws IOException {
        Optional<DirectRoute> route = gateway.zone().isEmpty()
                ? DirectRoute.to(rtnetlink.socket(), gateway.inetAddress())
                : Optional.of(new DirectRoute(indexOf(gateway.zone()), Optional.empty()));
        // The link of a virtual MAC leaves with its address.
        if (route.isEmpty()
                || VirtualMac.isLinkIndex(route.get().index())
                || !hasNeighbours(route.get().index())) {
            throw new IOException("the gateway " + gateway + " is on no Ethernet link of this host");
        }
        return route.get();
    }

    private List<AddressKey> listenFor(List<Target> targets) throws IOException {
        List<AddressKey> keys = new ArrayList<>();
        Optional<Link> dead = Optional.empty();
        for (Target target : targets) {
            if (target.isOptional() && rtnetlink.indexOf(target.interfaceName()).isEmpty()) {
                continue;
            }
            Link link = rtnetlink.link(indexOf(target.interfaceName()));
            if (!hasNeighbours(link.index())) {
                continue;
            }
            if (link.isRunning()) {
                keys.add(listenFor(link.index(), target.address()));
            } else {
                dead = Optional.of(link);
            }
        }
        // A direct cable loses its carrier when the peer loses power. A peer that lives answers on the other links,
        // once it has taken their addresses.
        if (keys.isEmpty() && dead.isPresent()) {
            throw noCarrier(dead.get());
        }
        return keys;
    }

    private static IOException noCarrier(Link link) {
        return new IOException("no carrier on interface " + link.name());
    }

    private AddressKey listenFor(int index, InetAddress address) throws IOException {
        Link link = rtnetlink.link(index);
        if (!link.isRunning()) {
            throw noCarrier(link);
        }
        AddressKey key = new AddressKey(index, address);
        listeners.computeIfAbsent(index, _ -> ClaimListener.ofAnswers(kernel)).listenFor(key);
        return key;
    }

    /** Prefers a plain request. A gateway that boots may take a probe for a conflict (RFC 5227, section 2.1.1). */
    private void askGateway(AddressKey gateway, Optional<InetAddress> source) throws IOException {
        if (source.isPresent()) {
            announcer.announceTo(new AddressKey(gateway.index(), source.get()), gateway.address(), "");
        } else {
            announcer.probe(gateway);
        }
    }

    private void awaitAnswers(AddressKey gateway, List<AddressKey> addresses, Moment deadline) throws IOException {
        List<Integer> descriptors = new ArrayList<>();
        listeners.values().forEach(it -> descriptors.addAll(it.descriptors()));
        boolean isLastReading = false;
        while (!isLastReading && !isCertain(addresses)) {
            kernel.poll(descriptors, List.of(), deadline);
            isLastReading = !kernel.now().isBefore(deadline);
            for (Map.Entry<Integer, ClaimListener> listener : listeners.entrySet()) {
                for (Claim claim : listener.getValue().receive()) {
                    AddressKey key = new AddressKey(listener.getKey(), claim.address());
                    gatewayAnswers |= key.equals(gateway);
                    isAddressInUse = isAddressInUse || (addresses.contains(key) && !isOwn(claim.mac()));
                }
            }
        }
    }

    private boolean isCertain(List<AddressKey> addresses) {
        return gatewayAnswers && (isAddressInUse || addresses.isEmpty());
    }

    /**
     * Returns whether a second card of this host has answered. A virtual MAC is never its own: a macvlan link does not
     * hear what its parent sends, so that answer comes from another owner.
     */
    private boolean isOwn(String mac) throws IOException {
        return rtnetlink.links().stream()
                .anyMatch(it -> !VirtualMac.isLinkIndex(it.index())
                        && (it.mac().equals(mac) || it.permanentMac().equals(mac)));
    }

    private boolean hasNeighbours(int index) throws IOException {
        Link link = rtnetlink.link(index);
        return link.type() == Ethernet.ARPHRD_ETHER && link.hasArp();
    }

    private int indexOf(String name) throws IOException {
        OptionalInt index = rtnetlink.indexOf(name);
        if (index.isEmpty()) {
            throw new IOException("this host has no interface " + name);
        }
        return index.getAsInt();
    }

    /** Closes the sockets. The kernel takes some 15 ms for each, so pass the result on first. */
    @Override
    public void close() {
        listeners.values().forEach(ClaimListener::close);
        announcer.close();
        rtnetlink.close();
    }
}
