package flip.agent.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class ListenAddressTest {
    @Test
    void anAddressIsItself() throws UnknownHostException {
        assertThat(ListenAddress.of("127.0.0.2").getHostAddress()).isEqualTo("127.0.0.2");
        assertThat(ListenAddress.of("::1").isLoopbackAddress()).isTrue();
        assertThat(ListenAddress.of("localhost").isLoopbackAddress()).isTrue();
    }
}
