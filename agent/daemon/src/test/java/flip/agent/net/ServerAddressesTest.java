package flip.agent.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import com.google.common.util.concurrent.Uninterruptibles;
import flip.membership.protocol.Message;
import flip.membership.protocol.Roster;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Network addresses of the servers. */
class ServerAddressesTest {
    private static final ServerId A = new ServerId("a");
    private static final ServerId B = new ServerId("b");

    private static Roster roster(String a, String b, int port) {
        return Roster.of(List.of(new Server(A, a, port, Server.LAST, true), new Server(B, b, port, Server.LAST, true)));
    }

    private static InetSocketAddress at(String address, int port) {
        return new InetSocketAddress(InetAddresses.forString(address), port);
    }

    @Test
    void anAddressIsKnownAtOnce() {
        Roster roster = roster("10.0.0.1", "fd00::2", 7);
        try (ServerAddresses addresses = of(roster, InetAddresses.forString("10.0.0.9"))) {
            assertThat(addresses.of(A)).containsExactly(at("10.0.0.1", 7));
            assertThat(addresses.of(B)).containsExactly(at("fd00::2", 7));
            assertThat(addresses.of(new ServerId("c"))).isEmpty();
        }
    }

    @Test
    void aNameIsLookedUpInTheAddressFamilyOfThisServer() {
        Roster roster = roster("10.0.0.1", "localhost", 7);
        try (ServerAddresses addresses = of(roster, InetAddresses.forString("10.0.0.9"))) {
            await().untilAsserted(() -> assertThat(addresses.of(B)).containsExactly(at("127.0.0.1", 7)));
        }
    }

    @Test
    void anAddressThatThisServerCannotReachReplacesNoOther() {
        AtomicInteger lookUps = new AtomicInteger();
        try (ServerAddresses addresses =
                of(roster("10.0.0.1", "10.0.0.2", 7), InetAddresses.forString("0.0.0.0"), (host, preferIpv4) -> {
                    lookUps.incrementAndGet();
                    return InetAddresses.forString("fd00::2");
                })) {
            AtomicInteger port = new AtomicInteger(7);

            // A name is looked up again only after the former answer was taken in.
            await().until(() -> {
                addresses.use(roster("10.0.0.1", "name", port.incrementAndGet()), View.NONE);
                return lookUps.get() >= 2;
            });

            assertThat(addresses.of(B)).containsExactly(at("10.0.0.2", port.get()));
        }
    }

    @Test
    void aNameWithoutAnAddressDoesNotHoldUpOthers() {
        Roster roster = roster("10.0.0.1", "no-such-host.invalid", 7);
        try (ServerAddresses addresses = of(roster, InetAddresses.forString("10.0.0.9"))) {
            assertThat(addresses.of(A)).containsExactly(at("10.0.0.1", 7));
            assertThat(addresses.of(B)).isEmpty();

            addresses.use(roster("10.0.0.1", "localhost", 7), View.NONE);

            await().untilAsserted(() -> assertThat(addresses.of(B)).containsExactly(at("127.0.0.1", 7)));
            assertThat(addresses.of(A)).containsExactly(at("10.0.0.1", 7));
        }
    }

    /** A dead name server takes half a minute, and the other servers may be enough for a quorum. */
    @Test
    void aLookUpThatHangsDoesNotHoldUpOthers() {
        CountDownLatch answer = new CountDownLatch(1);
        ServerAddresses.Resolver resolver = (host, ipv4) -> {
            if (host.equals("slow")) {
                Uninterruptibles.awaitUninterruptibly(answer);
            }
            return InetAddresses.forString("10.0.0.2");
        };
        try (ServerAddresses addresses =
                of(roster("slow", "quick", 7), InetAddresses.forString("10.0.0.9"), resolver)) {
            await().untilAsserted(() -> assertThat(addresses.of(B)).containsExactly(at("10.0.0.2", 7)));
            assertThat(addresses.of(A)).isEmpty();

            answer.countDown();

            await().untilAsserted(() -> assertThat(addresses.of(A)).containsExactly(at("10.0.0.2", 7)));
        }
    }

    @Test
    void anotherConfigurationHasOtherAddresses() {
        Roster roster = roster("10.0.0.1", "10.0.0.2", 7);
        try (ServerAddresses addresses = of(roster, InetAddresses.forString("10.0.0.9"))) {
            addresses.use(roster("10.0.0.3", "10.0.0.2", 8), View.NONE);

            assertThat(addresses.of(A)).containsExactly(at("10.0.0.3", 8));
            assertThat(addresses.of(B)).containsExactly(at("10.0.0.2", 8));
        }
    }

    /** Messages of the step in which the server is removed have to reach it. */
    @Test
    void aRemovedServerIsReachedAtItsFormerAddress() {
        Roster roster = roster("10.0.0.1", "10.0.0.2", 7);
        try (ServerAddresses addresses = of(roster, InetAddresses.forString("10.0.0.9"))) {
            addresses.use(alone("10.0.0.1"), View.NONE);

            assertThat(addresses.of(A)).containsExactly(at("10.0.0.1", 7));
            assertThat(addresses.of(B)).containsExactly(at("10.0.0.2", 7));

            addresses.use(roster("10.0.0.1", "10.0.0.3", 7), View.NONE);

            assertThat(addresses.of(B)).containsExactly(at("10.0.0.3", 7));
        }
    }

    @Test
    void anUnlistedServerIsAnsweredWhereItsMessageCameFrom() {
        Message ping = ping(B);
        try (ServerAddresses addresses = of(alone("10.0.0.1"), InetAddresses.forString("10.0.0.9"))) {
            assertThat(addresses.of(B)).isEmpty();

            addresses.received(at("10.0.0.4", 8), ping);

            assertThat(addresses.of(B)).containsExactly(at("10.0.0.4", 8));
        }
    }

    @Test
    void aListedServerIsReachedAtItsConfiguredAddress() {
        Roster roster = roster("10.0.0.1", "no-such-host.invalid", 7);
        try (ServerAddresses addresses = of(roster, InetAddresses.forString("10.0.0.9"))) {
            addresses.received(at("10.0.0.4", 8), ping(A));
            addresses.received(at("10.0.0.4", 8), ping(B));

            assertThat(addresses.of(A)).containsExactly(at("10.0.0.1", 7));
            assertThat(addresses.of(B)).isEmpty();
        }
    }

    private static Roster alone(String a) {
        return Roster.of(List.of(new Server(A, a, 7, Server.LAST, true)));
    }

    private static Message ping(ServerId sender) {
        return UnlistedAddressesTest.message(sender, 1, 0, new Message.Ping());
    }

    @Test
    void aLateLookUpDoesNotOverwriteANewerConfiguration() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        CountDownLatch answer = new CountDownLatch(1);
        CompletableFuture<List<InetSocketAddress>> seen = new CompletableFuture<>();
        CompletableFuture<ServerAddresses> made = new CompletableFuture<>();
        ServerAddresses.Resolver resolver = (host, ipv4) -> {
            if (host.equals("slow")) {
                asked.countDown();
                Uninterruptibles.awaitUninterruptibly(answer);
            } else if (host.equals("next")) {
                seen.complete(made.join().of(A));
            }
            return InetAddresses.forString("10.0.0.2");
        };
        try (ServerAddresses addresses =
                of(roster("10.0.0.1", "slow", 7), InetAddresses.forString("10.0.0.9"), resolver)) {
            made.complete(addresses);
            asked.await();

            addresses.use(roster("10.0.0.3", "next", 8), View.NONE);
            answer.countDown();

            assertThat(seen.get(30, TimeUnit.SECONDS)).containsExactly(at("10.0.0.3", 8));
        }
    }

    @Test
    void theLastKnownAddressCountsWhileALookUpFails() {
        ServerAddresses.Resolver dead = (host, preferIpv4) -> {
            throw new UnknownHostException(host);
        };
        Map<String, InetAddress> known = Map.of("b.example", InetAddresses.forString("10.0.0.2"));

        try (ServerAddresses addresses = new ServerAddresses(
                roster("10.0.0.1", "b.example", 7),
                InetAddresses.forString("0.0.0.0"),
                Optional.empty(),
                Optional.empty(),
                known,
                dead)) {
            assertThat(addresses.of(B)).containsExactly(at("10.0.0.2", 7));
        }
    }

    static ServerAddresses of(Roster roster, InetAddress own) {
        return of(roster, own, ServerAddresses::lookUp);
    }

    static ServerAddresses of(Roster roster, InetAddress own, ServerAddresses.Resolver resolver) {
        return new ServerAddresses(roster, own, Optional.empty(), Optional.empty(), Map.of(), resolver);
    }
}
