package flip.agent.net;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Ports for agents that start later. */
class FreePortTest {
    /** An address of its own: this test binds every port, while other tests run beside it. */
    private static final InetAddress OWN = InetAddresses.forString("127.0.0.77");

    @Test
    void aPortThatEitherProtocolUsesIsLeftOut() throws IOException {
        try (ServerSocket tcp = new ServerSocket(FreePort.at(OWN), 1, OWN);
                DatagramSocket udp = new DatagramSocket(FreePort.at(OWN), OWN)) {
            List<Integer> all =
                    Stream.generate(() -> FreePort.at(OWN)).limit(10_000).toList();

            assertThat(all).doesNotContain(tcp.getLocalPort(), udp.getLocalPort());
            assertThat(all.subList(0, 1000)).doesNotHaveDuplicates();
        }
    }
}
