package flip.agent.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PortBindExceptionTest {
    @Test
    void aUdpPortInUseIsNamed() throws Exception {
        InetSocketAddress at = TestPeer.freePort("127.0.0.1");
        try (DatagramSocket other = new DatagramSocket(at)) {
            assertThat(other.isBound()).isTrue();

            assertThat(refusal(at))
                    .startsWith("cannot listen on udp 127.0.0.1:" + at.getPort() + ": the port is in use")
                    .contains("another `port`");
        }
    }

    @Test
    void aTcpPortInUseIsNamedAndTheUdpPortIsReleased() throws Exception {
        InetSocketAddress at = TestPeer.freePort("127.0.0.1");
        try (ServerSocket other = new ServerSocket(at.getPort(), 1, at.getAddress())) {
            assertThat(other.isBound()).isTrue();

            assertThat(refusal(at)).startsWith("cannot listen on tcp 127.0.0.1:" + at.getPort() + ": the port");
        }

        try (DatagramSocket free = new DatagramSocket(at)) {
            assertThat(free.isBound()).isTrue();
        }
    }

    @Test
    void anAddressOfAnotherHostIsNamed() {
        assertThat(refusal(new InetSocketAddress("192.0.2.7", 2200)))
                .startsWith("cannot listen on udp 192.0.2.7:2200: 192.0.2.7 is not an address of")
                .contains("set `ip`");
    }

    @Test
    void anIpv6AddressIsWrittenInBrackets() {
        assertThat(refusal(new InetSocketAddress("2001:db8::7", 2200)))
                .startsWith("cannot listen on udp [2001:db8:0:0:0:0:0:7]:2200: ");
    }

    @Test
    void aNameWithoutAddressIsNamed() {
        assertThat(refusal(InetSocketAddress.createUnresolved("flip1.invalid", 2200)))
                .startsWith("cannot listen on udp flip1.invalid:2200: this name has no address");
    }

    @Test
    void aPrivilegedPortSaysWhatItNeeds() {
        PortBindException refused = PortBindException.of(
                "udp",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 22),
                new BindException("Permission denied"));

        assertThat(refused.getMessage())
                .contains("127.0.0.1:22")
                .contains("Permission denied")
                .contains("CAP_NET_BIND_SERVICE");
    }

    /** Returns the message, and checks that it is one line. */
    private static String refusal(InetSocketAddress at) {
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("bind-test", true), NioIoHandler.newFactory());
        try {
            PortBindException refused = catchThrowableOfType(
                    PortBindException.class,
                    () -> SealedEndpoint.bind(group, at, KeyRing.of("secret"), (from, way, bytes) -> {}));
            assertThat(refused).isNotNull();
            assertThat(refused.getMessage()).doesNotContain("\n");
            return String.valueOf(refused.getMessage());
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(10_000);
        }
    }
}
