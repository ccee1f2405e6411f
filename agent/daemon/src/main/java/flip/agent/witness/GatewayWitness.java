package flip.agent.witness;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Multiset;
import com.google.common.primitives.Ints;
import flip.agent.config.value.WatchedAddresses;
import flip.agent.config.value.WatchedAddresses.Watched;
import flip.agent.helper.net.GatewayProbe;
import flip.agent.kernel.NativeKernel;
import flip.agent.os.IpAddress;
import flip.agent.os.Threads;
import flip.membership.protocol.ServerId;
import flip.membership.witness.WitnessAnswer;
import flip.membership.witness.WitnessRequest;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Asks a gateway that is the witness, and looks for another owner of the cluster's addresses. Thread-safe. */
public final class GatewayWitness {
    /** Most addresses in one probe. One answer is enough, and switches limit the rate of ARP. */
    static final int MAX_SAMPLE_SIZE = 8;

    /** Pings in one probe, so that a single lost packet does not cost the owner its lease. */
    private static final int PINGS = 3;

    /** The addresses of one system that one server should hold. */
    private record Share(String system, boolean isOfPeer) {}

    /** An address, with the number of those before it in its share. */
    private record Ranked(Watched address, Share share, int rank) {}

    private final ImmutableSet<Watched> addresses;
    private final ImmutableSet<InetAddress> moving;

    public GatewayWitness(ClusterSpec clusterSpec, ServerId self) {
        addresses = WatchedAddresses.of(clusterSpec.systems().values(), self);
        moving = addresses.stream().map(Watched::address).collect(ImmutableSet.toImmutableSet());
    }

    /** Data for which another host can answer. */
    public List<DatumName> data() {
        return addresses.stream().map(Watched::name).toList();
    }

    /**
     * Probes, and blocks for about the request's timeout at most. A failure to ask is an {@link WitnessAnswer.Unknown}.
     *
     * @param isOfPeer tells whether the other server should hold a datum
     * @param answers gets one answer, before the slow closing of the sockets
     */
    public void ask(WitnessRequest.Probe request, Predicate<DatumName> isOfPeer, Consumer<WitnessAnswer> answers) {
        IpAddress gateway = withZone(IpAddress.parse(request.gateway()).orElseThrow());
        List<GatewayProbe.Target> targets = request.checksAddresses() ? sample(isOfPeer) : List.of();
        CompletableFuture<Boolean> ping = request.pings()
                ? Threads.supplyAsync(() -> answersPing(gateway, request.timeout()))
                : CompletableFuture.completedFuture(false);
        try (GatewayProbe probe = new GatewayProbe(NativeKernel.load())) {
            GatewayProbe.Result result = probe.ask(gateway, moving, targets, request.timeout());
            answers.accept(new WitnessAnswer.Probed(
                    request.id(),
                    result.gatewayAnswers(),
                    result.isAddressInUse(),
                    ping.exceptionally(noThread -> false).join()));
        } catch (IOException e) {
            answers.accept(new WitnessAnswer.Unknown(request.id(), String.valueOf(e.getMessage())));
        }
    }

    /** Pings through the kernel's IP stack, so that the packets meet the same firewall as those of a client. */
    private static boolean answersPing(IpAddress gateway, Duration timeout) {
        int millis = Math.max(1, Ints.saturatedCast(timeout.toMillis() / PINGS));
        for (int sent = 0; sent < PINGS; sent++) {
            try {
                if (scoped(gateway).isReachable(millis)) {
                    return true;
                }
            } catch (IOException e) {
                return false; // A firewall that drops outgoing packets makes the send itself fail.
            }
        }
        return false;
    }

    private static InetAddress scoped(IpAddress gateway) throws IOException {
        NetworkInterface link = gateway.zone().isEmpty() ? null : NetworkInterface.getByName(gateway.zone());
        return link == null
                ? gateway.inetAddress()
                : Inet6Address.getByAddress(null, gateway.inetAddress().getAddress(), link.getIndex());
    }

    /** Each link has a route to fe80::/64. A gateway there is on the link of the first address. */
    private IpAddress withZone(IpAddress gateway) {
        InetAddress address = gateway.inetAddress();
        return addresses.stream()
                .filter(it -> address instanceof Inet6Address && address.isLinkLocalAddress())
                .findFirst()
                .map(it -> new IpAddress(address, it.interfaceName()))
                .orElse(gateway);
    }

    /**
     * Takes addresses from each share in turn, those of the peer first. The own shares count too, because a peer with
     * the casting vote takes them.
     */
    List<GatewayProbe.Target> sample(Predicate<DatumName> isOfPeer) {
        Multiset<Share> seen = HashMultiset.create();
        List<Ranked> ranked = new ArrayList<>();
        for (Watched address : addresses) {
            Share share = new Share(address.name().system(), isOfPeer.test(address.name()));
            ranked.add(new Ranked(address, share, seen.add(share, 1)));
        }
        return ranked.stream()
                .sorted(Comparator.comparingInt(Ranked::rank)
                        .thenComparing(it -> !it.share().isOfPeer()))
                .limit(MAX_SAMPLE_SIZE)
                .map(Ranked::address)
                .map(it -> new GatewayProbe.Target(it.interfaceName(), it.address(), !it.ours()))
                .toList();
    }
}
