package flip.agent.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionFactory;

/** Endpoint on loopback with its own event loop, which keeps all that it receives. */
final class TestPeer implements AutoCloseable {
    /** One payload, and the thread on which it was received. */
    @SuppressWarnings("ArrayRecordComponent")
    record Received(InetSocketAddress from, byte[] payload, String thread) {}

    private static final String THREAD = "net-test";
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    final List<Received> received = new CopyOnWriteArrayList<>();
    private final EventLoopGroup group;
    private final SealedEndpoint endpoint;
    private final InetSocketAddress at;
    private final AtomicInteger mostInATurn = new AtomicInteger();
    private int inTurn;

    private TestPeer(InetSocketAddress at, KeyRing keys, Duration transferTimeout) throws PortBindException {
        this.at = at;
        group = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory(THREAD, true), NioIoHandler.newFactory());
        try {
            endpoint =
                    SealedEndpoint.bind(group, at, keys, (from, way, payload) -> keep(from, payload), transferTimeout);
        } catch (PortBindException e) {
            shutDown();
            throw e;
        }
    }

    private void keep(InetSocketAddress from, byte[] payload) {
        if (inTurn++ == 0) {
            group.execute(() -> inTurn = 0);
        }
        mostInATurn.accumulateAndGet(inTurn, Math::max);
        received.add(new Received(from, payload, Thread.currentThread().getName()));
    }

    /** Most payloads that came before the event loop ran its timers and tasks. */
    int mostInATurn() {
        return mostInATurn.get();
    }

    static TestPeer bind(String host, String key) throws IOException {
        return bind(host, KeyRing.of(key), SealedEndpoint.TRANSFER_TIMEOUT);
    }

    static TestPeer bind(String host, KeyRing keys, Duration transferTimeout) throws IOException {
        return new TestPeer(freePort(host), keys, transferTimeout);
    }

    static InetSocketAddress address(String literal, int port) throws IOException {
        return new InetSocketAddress(InetAddress.getByName(literal), port);
    }

    static InetSocketAddress freePort(String host) throws IOException {
        return address(host, FreePort.at(InetAddress.getByName(host)));
    }

    InetSocketAddress at() {
        return at;
    }

    SealedEndpoint endpoint() {
        return endpoint;
    }

    /** Sends on the event loop, and waits until the payload was handed over. */
    void send(InetSocketAddress to, byte[] payload) throws Exception {
        group.submit(() -> endpoint.send(List.of(to), payload, true)).get(20, TimeUnit.SECONDS);
    }

    void sendToUnlisted(InetSocketAddress to, byte[] payload) throws Exception {
        group.submit(() -> endpoint.send(List.of(to), payload, false)).get(20, TimeUnit.SECONDS);
    }

    /** Sends to all addresses before the event loop does anything else. */
    void sendToAll(List<InetSocketAddress> all, byte[] payload) throws Exception {
        group.submit(() -> all.forEach(to -> endpoint.send(List.of(to), payload, true)))
                .get(20, TimeUnit.SECONDS);
    }

    /** Does something while the event loop reads nothing. */
    void whileBusy(Callable<?> action) throws Exception {
        group.submit(action).get(20, TimeUnit.SECONDS);
    }

    byte[] sealed(byte[] payload) throws Exception {
        return group.submit(() -> endpoint.sealedDatagram(payload)).get(20, TimeUnit.SECONDS);
    }

    void renewSalt() throws Exception {
        group.submit(endpoint::renewSalt).get(20, TimeUnit.SECONDS);
    }

    long count(NetworkEvent event) {
        return endpoint.counters().getOrDefault(event, 0L);
    }

    /** Waits with a long limit and short pauses. */
    static ConditionFactory patiently() {
        return await().atMost(TIMEOUT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5));
    }

    void awaitReceived(int number) {
        patiently().until(() -> received.size() >= number);
    }

    void awaitCount(NetworkEvent event, long number) {
        patiently()
                .untilAsserted(() -> assertThat(count(event))
                        .as("%s of %s", event, endpoint.counters())
                        .isGreaterThanOrEqualTo(number));
    }

    /** Checks that all earlier packets were processed, and that the port is still open. */
    void awaitStillListening(TestPeer friend) throws Exception {
        int before = received.size();
        friend.send(at, new byte[] {42});
        awaitReceived(before + 1);
    }

    @Override
    public void close() {
        endpoint.close();
        shutDown();
    }

    private void shutDown() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(10_000);
    }
}
