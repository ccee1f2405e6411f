package flip.agent.runtime;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.Maps;
import flip.agent.config.value.WatchedAddresses;
import flip.agent.os.Threads;
import flip.membership.MemberStatus;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.Node;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.event.Event;
import flip.systems.placement.Plan;
import flip.systems.reconciler.HoldingState;
import flip.systems.status.AddressPings;
import flip.systems.status.PathTests;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the pings of {@link AddressPings}, and the messages of {@link PathTests}. Only on the event loop. */
final class ReachabilityAdapter implements NodeAdapter {
    /** Most addresses that are pinged. A turn through so many takes eight minutes. */
    private static final int MAX_ADDRESSES = 5000;

    private static final Logger log = LoggerFactory.getLogger(ReachabilityAdapter.class);

    private final ServerId self;
    private final Node node;
    private final NodeInput input;
    private final EventLoop loop;
    private final AgentClock clock;
    private final Function<ServerId, List<InetSocketAddress>> servers;
    private final AddressPings pings;
    private final PathTests paths;

    private Map<DatumName, InetAddress> addresses = Map.of();

    /** A cluster spec whose addresses are not listed yet. That takes time, so it waits until the node has acted. */
    private Optional<ClusterSpec> unlisted = Optional.empty();

    private Plan plan;
    private boolean stopped;

    ReachabilityAdapter(
            ServerId self,
            Node node,
            NodeInput input,
            EventLoop loop,
            AgentClock clock,
            Function<ServerId, List<InetSocketAddress>> servers) {
        this.servers = servers;
        this.self = self;
        this.node = node;
        this.input = input;
        this.loop = loop;
        this.clock = clock;
        pings = new AddressPings(self);
        paths = new PathTests(self);
        plan = node.plan();
    }

    @Override
    public void start() {
        repeat(pings::period, this::ping);
        repeat(() -> PathTests.TICK, this::testPath);
    }

    @Override
    public void use(ClusterSpec inForce) {
        unlisted = Optional.of(inForce);
    }

    @Override
    public void stop() {
        stopped = true;
    }

    /** Takes a report, and ignores those of other kinds. */
    void received(ServerId from, Message.Report report) {
        if (report instanceof Message.PingReport results) {
            pings.received(clock.now(), from, results);
        } else if (report instanceof Message.PathTest test) {
            send(from, paths.received(from, test));
        } else if (report instanceof Message.PathTestAnswer answer) {
            paths.answered(clock.now(), from, answer);
        }
    }

    /** Returns the version of flip on each other server that runs. */
    Map<ServerId, String> versions() {
        return Map.copyOf(Maps.transformValues(running(), it -> it.version().name()));
    }

    List<AddressPings.Silence> silences() {
        return pings.silences(clock.now());
    }

    ImmutableSetMultimap<ServerId, ServerId> brokenPaths() {
        return paths.broken();
    }

    private void repeat(Supplier<Duration> period, Runnable task) {
        Runnable once = () -> {
            if (!stopped) {
                task.run();
                repeat(period, task);
            }
        };
        Future<?> _ = loop.schedule(() -> input.execute(once), period.get().toNanos(), TimeUnit.NANOSECONDS);
    }

    private void ping() {
        Moment now = clock.now();
        if (unlisted.isPresent() || plan != node.plan()) {
            unlisted.ifPresent(this::listAddresses);
            unlisted = Optional.empty();
            plan = node.plan();
            pings.planned(now, plan, addresses.keySet());
        }
        pings.takeReport(now)
                .ifPresent(report -> input.submit(
                        new Event.SendReport(ImmutableList.copyOf(running().keySet()), report)));
        // An address that lingers here would be answered by this host itself.
        pings.nextPing(now)
                .filter(it -> node.stateOf(it) != HoldingState.LINGERING)
                .ifPresent(datum -> {
                    InetAddress address = Objects.requireNonNull(addresses.get(datum));
                    Optional<InetAddress> owner = pings.ownerIfAnswered(datum)
                            .flatMap(it -> servers.apply(it).stream().findFirst())
                            .map(InetSocketAddress::getAddress);
                    // Without a thread there is no result, and the last one stands.
                    Future<?> _ = Threads.supplyAsync(() -> ping(address, owner))
                            .thenAccept(
                                    outcome -> input.execute(() -> pings.pinged(now, datum, classify(datum, outcome))));
                });
    }

    private void listAddresses(ClusterSpec spec) {
        addresses = new LinkedHashMap<>();
        WatchedAddresses.all(spec, self).stream()
                .filter(it -> Objects.requireNonNull(
                                spec.systems().get(it.name().system()))
                        .supervision()
                        .verification()
                        .ping())
                .limit(MAX_ADDRESSES)
                .forEach(it -> addresses.put(it.name(), it.address()));
    }

    /** A server that answers no ping at its own address blocks them all, and may well serve its clients. */
    private static AddressPings.Outcome ping(InetAddress address, Optional<InetAddress> owner) {
        AddressPings.Outcome outcome = ping(address);
        return outcome == AddressPings.Outcome.MISSED
                        && owner.filter(it -> ping(it) != AddressPings.Outcome.ANSWERED)
                                .isPresent()
                ? AddressPings.Outcome.EXCUSED
                : outcome;
    }

    private static AddressPings.Outcome ping(InetAddress address) {
        try {
            return address.isReachable((int) AddressPings.TIMEOUT.toMillis())
                    ? AddressPings.Outcome.ANSWERED
                    : AddressPings.Outcome.MISSED;
        } catch (IOException e) {
            log.trace("no ping to {}: {}", address.getHostAddress(), e.toString());
            return AddressPings.Outcome.UNSENT;
        }
    }

    /** A missed ping counts only if the address should have answered it. */
    private AddressPings.Outcome classify(DatumName datum, AddressPings.Outcome outcome) {
        if (outcome != AddressPings.Outcome.MISSED) {
            return outcome;
        }
        if (!node.isConnected(datum.system())) {
            return AddressPings.Outcome.UNSENT;
        }
        boolean isHeld = node.leaseUntil().isAfter(clock.now())
                && !node.held(Set.of(datum)).isEmpty();
        return isHeld ? outcome : AddressPings.Outcome.EXCUSED;
    }

    private void testPath() {
        paths.nextTest(clock.now(), running().keySet())
                .ifPresent(to -> paths.test().forEach(test -> send(to, test)));
    }

    /** The other servers that run. One that long messages do not reach may be unable to come up. */
    private Map<ServerId, MemberStatus> running() {
        return Maps.filterEntries(
                node.members(),
                it -> !it.getKey().equals(self)
                        && (it.getValue().reached() || node.view().isUp(it.getKey())));
    }

    private void send(ServerId to, Message.Report report) {
        input.submit(new Event.SendReport(ImmutableList.of(to), report));
    }
}
