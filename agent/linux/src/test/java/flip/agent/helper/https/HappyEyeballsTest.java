package flip.agent.helper.https;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class HappyEyeballsTest {
    private static final InetAddress FIRST = InetAddresses.forString("127.0.0.1");
    private static final InetAddress SECOND = InetAddresses.forString("127.0.0.2");

    @Test
    void anAddressThatRefusesIsPassedOver() throws IOException {
        try (ServerSocket service = new ServerSocket(0, 1, SECOND);
                SocketChannel channel = HappyEyeballs.connect(List.of(FIRST, SECOND), service.getLocalPort())) {
            assertThat(channel.getRemoteAddress()).isEqualTo(service.getLocalSocketAddress());
            assertThat(channel.isBlocking()).isTrue();
        }
    }

    @Test
    @Timeout(20)
    void anAddressThatStaysSilentIsPassedOver() throws IOException {
        // Linux drops further connections once a backlog of 1 has two.
        try (ServerSocket full = new ServerSocket(0, 1, FIRST);
                Socket one = new Socket(FIRST, full.getLocalPort());
                Socket two = new Socket(FIRST, one.getPort());
                ServerSocket service = new ServerSocket(two.getPort(), 1, SECOND);
                SocketChannel channel = HappyEyeballs.connect(List.of(FIRST, SECOND), service.getLocalPort())) {
            assertThat(channel.getRemoteAddress()).isEqualTo(service.getLocalSocketAddress());
        }
    }

    @Test
    void ifAllRefuseThatIsTheReason() {
        assertThatThrownBy(() -> HappyEyeballs.connect(List.of(FIRST, SECOND), 1))
                .hasMessage("Connection refused");
    }
}
