package flip.agent.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Connections of one source share its limits. */
class SourceTest {
    private static byte[] source(String address, int port) throws IOException {
        return InboundTransfers.source(TestPeer.address(address, port));
    }

    @Test
    void portsOfAHostAreOneSource() throws IOException {
        assertThat(source("192.0.2.1", 1)).isEqualTo(source("192.0.2.1", 2)).isNotEqualTo(source("192.0.2.2", 1));
    }

    @Test
    void addressesThatAHostCanChooseAreOneSource() throws IOException {
        assertThat(source("2001:db8:0:7::1", 1))
                .isEqualTo(source("2001:db8:0:7:ffff::2", 1))
                .isNotEqualTo(source("2001:db8:0:8::1", 1));
    }
}
